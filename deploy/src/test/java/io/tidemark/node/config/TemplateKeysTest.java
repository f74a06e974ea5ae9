package io.tidemark.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.node.config.syntax.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TemplateKeysTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"max_age: 30m", "max_age: '30m'", "MAX_AGE: 1800s"})
    void aDurationMeansWhatIsWritten(String setting) throws IOException {
        assertThat(read(setting).templates().all().get(0).config().limits().maxAgeNanos())
                .isEqualTo(TimeUnit.MINUTES.toNanos(30));
    }

    @ParameterizedTest
    @ValueSource(strings = {"max_age: 60", "max_age: 3600000000000"})
    void aDurationWithoutAUnitIsRefused(String setting) {
        assertThatThrownBy(() -> read(setting))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("max_age");
    }

    private NodeConfig read(String setting) throws IOException {
        Path file = Files.writeString(
                directory.resolve("t.conf"),
                "jetstream { templates: [{ name: T, config: { subjects: 't.*', " + setting + " } }] }");
        return NodeConfig.read(
                CommandLine.parse(new String[] {"-c", file.toString()}), Map.of(), NodeConfig.Defaults.ORIGINAL);
    }
}
