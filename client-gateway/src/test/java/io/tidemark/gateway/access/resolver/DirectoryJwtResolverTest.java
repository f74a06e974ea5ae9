package io.tidemark.gateway.access.resolver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DirectoryJwtResolverTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"0, 0, A1 A2 A3 A4", "2, 0, A1 A4", "0, 150, A1 A2 A4"})
    void aCacheEvictsItsOldestJwtsButNoneThatIsInUse(int limit, int ttlSeconds, String left) throws IOException {
        DirectoryJwtResolver cache = new DirectoryJwtResolver(
                directory, new DirectoryJwtResolver.Bounds(limit, Duration.ofSeconds(ttlSeconds)));
        for (int minutes = 1; minutes <= 4; minutes++) {
            Path file = Files.writeString(directory.resolve("A" + minutes + ".jwt"), "token");
            Files.setLastModifiedTime(file, FileTime.from(NOW.minus(Duration.ofMinutes(minutes))));
        }
        assertThat(cache.find("A4").join()).isPresent();

        cache.trim(NOW);

        assertThat(String.join(" ", cache.accounts())).isEqualTo(left);
    }
}
