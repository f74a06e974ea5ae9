package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the launched program handles signals and writes its files as nats-server does. */
class ProgramTest {
    @TempDir
    Path directory;

    private Path config;
    private Path log;
    private Path output;
    private Program program;

    @BeforeEach
    void layOutTheDistribution() throws IOException {
        program = new Program(directory.resolve("home"));
        config = directory.resolve("node.conf");
        log = directory.resolve("node.log");
        output = directory.resolve("output");
        Files.createDirectory(directory.resolve("ports"));
        Files.writeString(config, """
            listen: "127.0.0.1:-1"
            http: "127.0.0.1:-1"
            lame_duck_grace_period: "25s"
            lame_duck_duration: "30s"
            """);
    }

    @AfterEach
    void endWhatRuns() {
        program.close();
    }

    private String[] flags() {
        return new String[] {
            "-c", config.toString(), "-l", log.toString(), "-P", pidFile().toString(), "--ports_file_dir", ports()
        };
    }

    private Path pidFile() {
        return directory.resolve("pid");
    }

    private String ports() {
        return directory.resolve("ports").toString();
    }

    private Path portsFile(Process server) {
        return directory.resolve("ports").resolve("nats-server_" + server.pid() + ".ports");
    }

    private static RawClient connect(Path portsFile) throws IOException {
        String port = Files.readString(portsFile).replaceAll("(?s).*\"nats\":\\[\"nats://[^:]*:([0-9]+).*", "$1");
        return new RawClient(Integer.parseInt(port), "{\"protocol\":1}");
    }

    @Test
    void aRunningServerReopensItsLogReadsItsConfigurationAndShowsItsThreads() throws Exception {
        Process server = program.startInBackground(output, "nats-server", flags());
        Program.awaitText(log, "Server is ready");

        assertThat(pidFile()).hasContent(Long.toString(server.pid()));
        assertThat(Files.readString(portsFile(server)))
                .matches("\\{\"nats\":\\[\"nats://127.0.0.1:\\d+\"],\"monitoring\":\\[\"http://127.0.0.1:\\d+\"]}");

        Path rotated = Files.move(log, directory.resolve("node.log.1"));
        Program.signal(server, "USR1");
        assertThat(Program.awaitText(log, "File log re-opened")).doesNotContain("Server is ready");
        assertThat(rotated).content().endsWith("Trapped \"user defined signal 1\" signal\n");

        Files.writeString(config, Files.readString(config) + "max_payload: 1000\ndebug: true\ntrace: true\n");
        Program.signal(server, "HUP");
        assertThat(Program.awaitText(log, "Reloaded server configuration"))
                .contains("Trapped \"hangup\" signal", "Reloaded: max_payload = 1000");

        Program.signal(server, "QUIT");
        Program.awaitText(output, "Full thread dump");
        try (RawClient client = connect(portsFile(server))) {
            client.send("PING\r\n");
            assertThat(client.awaitLine("PONG")).isEqualTo("PONG");
        }
        assertThat(Program.awaitText(log, "<<- [PING]")).contains("[TRC]", "[DBG]", "Client connection created");
    }

    @ParameterizedTest
    @CsvSource({"INT, interrupt", "TERM, terminated"})
    void aSignalStopsTheServerEvenIfAScriptStartedItInTheBackground(String signal, String name) throws Exception {
        Process server = program.startInBackground(output, "nats-server", flags());
        Program.awaitText(log, "Server is ready");

        Program.signal(server, signal);

        assertThat(Program.end(server)).isZero();
        assertThat(log).content().contains("Trapped \"" + name + "\" signal", "Initiating Shutdown...");
        assertThat(log).content().endsWith("Server Exiting..\n");
        assertThat(portsFile(server)).doesNotExist();
        assertThat(pidFile()).exists();
    }

    @Test
    void lameDuckModeNotifiesClientsIgnoresSigtermAndExitsOnceTheyAreGone() throws Exception {
        Process server = program.start(output, "nats-server", flags());
        Program.awaitText(log, "Server is ready");

        try (RawClient client = connect(portsFile(server))) {
            Program.signal(server, "USR2");
            Program.signal(server, "TERM");
            while (!client.awaitLine("INFO").contains("\"ldm\":true")) {
                // The first INFO is the greeting.
            }
            Program.awaitText(log, "Entering lame duck mode");
            assertThat(client.request("$SYS.REQ.USER.INFO", "")).contains("$G");
        }

        assertThat(Program.end(server)).isZero();
        assertThat(log).content().doesNotContain("terminated");
    }

    @Test
    void theLauncherFindsTheServerThatASignalIsFor() throws Exception {
        String name = program.alias("signalled");
        assertThat(program.run(name, "--signal", "reload"))
                .isEqualTo(new Program.Ended(1, name + ": no " + name + " processes running\n"));
        Process server = program.start(output, name, flags());
        Program.awaitText(log, "Server is ready");

        assertThat(program.run(name, "--signal", "reload")).isEqualTo(new Program.Ended(0, ""));
        Program.awaitText(log, "Reloaded server configuration");
        assertThat(program.run(name, "-sl=reopen=" + server.pid())).isEqualTo(new Program.Ended(0, ""));
        Program.awaitText(log, "File log re-opened");
        assertThat(program.run(name, "--signal=stop=" + pidFile())).isEqualTo(new Program.Ended(0, ""));

        await().atMost(Program.TIMEOUT).until(() -> !server.isAlive());
        assertThat(log).content().doesNotContain("Exiting");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--version | 0 | 'nats-server: v2.15.1\nTidemark 1.2.3 (abc)'",
                "--signal=foo | 1 | nats-server: unknown signal \"foo\"",
                "--signal=reload=no.pid | 1 | nats-server: invalid pid: no.pid",
                "--signal=ldm=99999999 | 1 | 'nats-server: \nsignal \"ldm\" 99999999: no such process'",
            })
    void theLauncherHandlesVersionAndSignalFlagsItself(String flag, int status, String text) throws Exception {
        assertThat(program.run("nats-server", flag)).isEqualTo(new Program.Ended(status, text + "\n"));
    }

    @Test
    void jvmOptionsApplyToTheJavaVersionsThatTheirLinesName() throws Exception {
        int java = Runtime.version().feature();
        Files.writeString(
                program.jvmOptions(),
                "\ufeff# saved on Windows\r\n\r\n  -XshowSettings:properties\r\n%d-%d:-Dthis=1\r\n17-:-Dopen=2\n%d-:-Dlater=3\n9-16:-Dearlier=4"
                        .formatted(java, java, java + 1));

        assertThat(program.run("nats-server", "--version").output())
                .contains("this = 1\n", "open = 2\n")
                .doesNotContain("later = ", "earlier = ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Xmx2g", "17-:Xmx1g", "-Xmx1g # heap", "-Dname=\"a b\""})
    void anInvalidJvmOptionIsRejectedWithItsLineNumber(String line) throws Exception {
        Files.writeString(program.jvmOptions(), "-Xss1m \n" + line + "\n");

        Program.Ended ended = program.run("nats-server", "--version");

        assertThat(ended.status()).isEqualTo(1);
        assertThat(ended.output()).contains("jvm.options:2: not a JVM option: " + line);
    }

    @Test
    void aServerThatCannotStartExits() throws Exception {
        Program.Ended ended = program.run("nats-server", "-a", "127.0.0.1", "-p", "70000");

        assertThat(ended.status()).isEqualTo(1);
        assertThat(ended.output())
                .endsWith("[FTL] Error listening on port: 127.0.0.1:70000, \"listen tcp: address 70000: invalid"
                        + " port\"\n");
    }
}
