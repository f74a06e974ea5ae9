package io.tidemark.gateway.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.Fuzz;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An uploaded backup is either read or cleanly refused, whether its compression or its content is corrupt. */
class BackupFuzzTest {
    /** A frame may declare a block of 4 MB. */
    private static final long MAX_BYTES = 6 << 20;

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"nats-server-2.15.s2", "nats-server-2.11.s2"})
    void damagedCompressionIsReadOrRefused(String resource) throws IOException {
        Fuzz.damage(1, List.of(BackupReaderTest.resource(resource)), MAX_BYTES, input -> {
            try {
                decompressed(input);
            } catch (IOException refused) {
                assertThat(refused).isInstanceOfAny(BackupException.class, EOFException.class);
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"nats-server-2.15.s2", "nats-server-2.11.s2"})
    void damagedContentIsReadOrRefused(String resource) throws IOException {
        Fuzz.damage(2, List.of(decompressed(BackupReaderTest.resource(resource))), MAX_BYTES, input -> {
            Path file = compressed(input);
            try {
                BackupReader reader = BackupReader.open(file, "S", 0, new RestoreMemory(1 << 30));
                reader.check();
                reader.messages(message -> assertThat(message.sequence()).isPositive());
            } catch (IOException refused) {
                assertThat(refused.getMessage()).isNotBlank();
            }
        });
    }

    private static byte[] decompressed(byte[] input) throws IOException {
        try (InputStream in =
                new S2Input(new ByteArrayInputStream(input), new ReaderMemory(new RestoreMemory(1 << 30)))) {
            return in.readAllBytes();
        }
    }

    private Path compressed(byte[] content) {
        Path file = directory.resolve("backup");
        try {
            // Overwriting a file flushes it to disk; creating a new one doesn't.
            Files.deleteIfExists(file);
            try (OutputStream out = new SnappyOutput(Files.newOutputStream(file))) {
                out.write(content);
            }
            return file;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
