package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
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

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        max_payload: 2MB, max_pending: 1MB | cannot be higher than max_pending
        no_auth_user: nobody | users/nkeys are not defined
        default_js_domain { A: hub } | cannot find local account "A"
        default_js_domain { $SYS: hub } | is the system account
        default_js_domain { $G: "*" } | has the invalid domain
        default_js_domain { A: hub }, accounts { A { jetstream: on } } | has JetStream enabled
        port: 70000 | invalid port
        host: "[" | can't listen on [
        port: 5000, http: "127.0.0.1:5000" | two listeners use port 5000
        port: 6000, server_name: a, jetstream: on, cluster { name: c, port: 5000 } | two listeners use port 6000
        client_advertise: "a:b" | has no valid port
        tls { cert_file: "FILE", key_file: "FILE" } | bad.conf
        cluster { tls { cert_file: "FILE.pem", key_file: "FILE" } } | bad.conf.pem
        operator: "FILE" | error parsing operator JWT
        jetstream { store_dir: "FILE/data" } | isn't a writable directory
        log_file: "FILE.d/log" | log_file: can't write
        pid_file: "FILE/pid" | pid_file: can't write
        remote_syslog: "unix://FILE.socket" | syslog: can't write
        """)
    void aConfigurationThatCannotStartIsNotValid(String text, String message) throws IOException {
        Path file = directory.resolve("bad.conf");
        Files.writeString(file, text.replace("FILE", file.toString()));

        assertThat(run("-t", "-c", file.toString())).isEqualTo(1);

        assertThat(err.toString(StandardCharsets.UTF_8)).contains(message);
    }

    @Test
    void aCheckWritesNothingAndPassesWhileThePortIsInUse() throws IOException {
        try (ServerSocket running = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Path file = Files.writeString(
                    directory.resolve("ok.conf"),
                    "port: %d, log_file: '%2$s/log', jetstream { store_dir: '%2$s/a/b' }"
                            .formatted(running.getLocalPort(), directory));

            assertThat(run("-t", "-c", file.toString())).isZero();

            assertThat(directory.toFile().list()).containsExactly("ok.conf");
        }
    }
}
