package io.tidemark.raft.ratis.log;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RatisVersionTest {
    @Test
    void anotherVersionIsRefusedByName(@TempDir Path directory) throws IOException {
        Path folder = Files.createDirectories(directory.resolve("META-INF/maven/org.apache.ratis/ratis-server"));
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {directory.toUri().toURL()}, null)) {
            assertThatThrownBy(() -> RatisVersion.check(loader)).hasMessageContaining("an unknown version");

            Files.writeString(folder.resolve("pom.properties"), "version=3.3.1\n");

            assertThatThrownBy(() -> RatisVersion.check(loader)).hasMessageEndingWith("has found Ratis 3.3.1");
        }
    }
}
