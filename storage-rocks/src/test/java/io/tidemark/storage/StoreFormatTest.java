package io.tidemark.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreFormatTest {
    @TempDir
    private Path directory;

    private String text() throws IOException {
        return Files.readString(directory.resolve("format"));
    }

    @Test
    void directoryWithoutAFormatGetsTheCurrentFormat() throws IOException {
        StoreFormat.enter(directory);
        assertThat(text()).isEqualTo("format=8\nlowest_reader=8\n");

        StoreFormat.enter(directory);
        assertThat(text()).isEqualTo("format=8\nlowest_reader=8\n");
    }

    @Test
    void olderFormatIsRaisedSoThatItsBuildsRefuseTheDirectory() throws IOException {
        Files.writeString(directory.resolve("format"), "format=6\nlowest_reader=6\n");

        StoreFormat.enter(directory);

        assertThat(text()).isEqualTo("format=8\nlowest_reader=8\n");
    }

    @Test
    void newerFormatIsRefusedWithBothNumbers() throws IOException {
        Files.writeString(directory.resolve("format"), "format=10\nlowest_reader=9\n");

        assertThatThrownBy(() -> StoreFormat.enter(directory))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("has format 10")
                .hasMessageContaining("format 9 and later")
                .hasMessageContaining("this build has format 8");
        assertThat(text()).startsWith("format=10");
    }

    @Test
    void newerFormatThatThisBuildCanReadIsLeftUnchanged() throws IOException {
        Files.writeString(directory.resolve("format"), "format=9\nlowest_reader=3\n");

        StoreFormat.enter(directory);

        assertThat(text()).startsWith("format=9");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "format=2", "format=two\nlowest_reader=2"})
    void unreadableFormatIsRefused(String text) throws IOException {
        Files.writeString(directory.resolve("format"), text);

        assertThatThrownBy(() -> StoreFormat.enter(directory))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("can't be understood");
    }
}
