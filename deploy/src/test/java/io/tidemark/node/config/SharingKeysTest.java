package io.tidemark.node.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.node.config.syntax.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SharingKeysTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "stream: a, latency: m",
                "service: a, latency: a",
                "service: a, latency: 'm.*'",
                "service: a, latency: m, response: stream",
                "service: a, latency: {sampling: 5}",
                "service: a, latency: {sampling: 0, subject: m}",
                "service: a, latency: {sampling: '101%', subject: m}",
                "service: a, latency: {sampling: often, subject: m}"
            })
    void unusableLatencyTrackingIsRefused(String export, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("t.conf"), "accounts { A { exports: [{" + export + "}] } }");
        CommandLine line = CommandLine.parse(new String[] {"-c", file.toString()});

        assertThatThrownBy(() -> NodeConfig.read(line, Map.of(), NodeConfig.Defaults.ORIGINAL))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("latency");
    }
}
