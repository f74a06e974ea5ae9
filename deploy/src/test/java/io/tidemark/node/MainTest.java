package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Command lines that exit without starting a server. The exit status and messages match nats-server's. */
class MainTest {
    @TempDir
    Path directory;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private int run(String... arguments) {
        return Main.run(
                arguments,
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-h", "--help", "help", "--help_tls"})
    void helpGoesToStandardOutput(String asked) {
        assertThat(run(asked)).isZero();

        assertThat(out.toString(StandardCharsets.UTF_8)).contains("-c, --config", "--tlscert");
        assertThat(err.size()).isZero();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "-x | flag provided but not defined: -x",
                "--p | flag needs an argument: -p",
                "-p=x | invalid value \"x\" for flag -p: parse error",
                "-T=x | invalid boolean value \"x\" for -T: parse error",
            })
    void anInvalidFlagIsReportedBeforeTheUsage(String flag, String message) {
        assertThat(run(flag)).isZero();

        assertThat(err.toString(StandardCharsets.UTF_8)).isEqualTo(message + System.lineSeparator());
        assertThat(out.toString(StandardCharsets.UTF_8)).startsWith("\nUsage: nats-server [options]\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "-t | must specify [-c, --config] option to check configuration file syntax",
                "-c,no.conf | open no.conf: no such file or directory",
                "word | unrecognized command: \"word\"",
                "--routes,nats://127.0.0.1:1 | solicited routes require cluster capabilities, e.g. --cluster",
                "--cluster,nats://127.0.0.1:x | --cluster: could not parse address string \"127.0.0.1:x\"",
                "-a,127.0.0.1,-l,/no/such/log | error opening file: open /no/such/log: no such file or directory",
                "-r,nowhere | --remote_syslog: remote_syslog must be udp://HOST:PORT, tcp://HOST:PORT or unix:///PATH",
            })
    void theProgramExitsOnAConfigurationError(String line, String message) {
        assertThat(run(line.split(","))).isEqualTo(1);

        assertThat(err.toString(StandardCharsets.UTF_8).strip()).isEqualTo("nats-server: " + message);
        assertThat(out.size()).isZero();
    }

    @Test
    void aConfigurationIsCheckedWithoutAServer() throws IOException {
        Path file = Files.writeString(directory.resolve("ok.conf"), "port: -1\nhost: 127.0.0.1\n");

        assertThat(run("-t", "-c", file.toString())).isZero();

        assertThat(err.toString(StandardCharsets.UTF_8))
                .isEqualTo("nats-server: configuration file " + file
                        + " is valid (sha256:8c85475bf866f685b218bc48028d7d05d09949c10fa920189f70d0a8534a2d65)\n");
    }
}
