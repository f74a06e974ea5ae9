package io.tidemark.gateway.listener;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReloadingSslContextTest {
    @Test
    void changedFilesAreReadOnceAndUnusableOnesDoNoHarm(@TempDir Path directory) throws Exception {
        Path file = Files.createFile(directory.resolve("node.pem"));
        TlsSettings settings = new TlsSettings(
                List.of(new TlsSettings.Identity(file, file)),
                null,
                true,
                false,
                Set.of(),
                Duration.ZERO,
                null,
                List.of(),
                TlsSettings.Version.TLS_1_2);
        SSLContext usable = SSLContext.getDefault();
        AtomicInteger readings = new AtomicInteger();
        SSLContext context = ReloadingSslContext.of(settings, () -> {
            if (readings.incrementAndGet() > 1) {
                throw new TlsException("half written", null);
            }
            return usable;
        });

        assertThat(file.toFile().setLastModified(1000)).isTrue();

        assertThat(context.createSSLEngine()).isNotNull();
        assertThat(context.createSSLEngine()).isNotNull();
        assertThat(readings).hasValue(2);
    }
}
