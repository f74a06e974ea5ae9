package io.tidemark.node.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.node.config.CommandLine;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.config.syntax.ConfigException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LoggerContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogsTest {
    private static final String PREFIX = "\\[\\d+] \\d{4}/\\d\\d/\\d\\d \\d\\d:\\d\\d:\\d\\d\\.\\d{6} ";

    @TempDir
    Path directory;

    @AfterEach
    void restoreTheDefaultLogConfiguration() {
        LoggerContext.getContext(false).reconfigure();
    }

    @Test
    void linesHaveTheFormatOfNatsServer() throws IOException {
        Path file = directory.resolve("node.log");
        Logs.configure(toFile(file));

        LogManager.getLogger("test").info("a {} b", 1);
        LogManager.getLogger("test").error("failed", new IllegalStateException("why"));
        LogManager.getLogger("test").debug("not asked for");

        assertThat(Files.readString(file))
                .matches("(?s)" + PREFIX + "\\[INF] a 1 b\n" + PREFIX + "\\[ERR] failed\n"
                        + "java.lang.IllegalStateException: why\n\tat .*\n")
                .doesNotContain("not asked for");
    }

    @Test
    void textFromAClientCannotForgeALogEntry() throws IOException {
        Path file = directory.resolve("node.log");
        Logs.configure(toFile(file));

        LogManager.getLogger("test").info("says {}", "a\r\n[1] [INF] Server is ready");

        assertThat(Files.readString(file)).endsWith("says a?\n\t[1] [INF] Server is ready\n");
    }

    @Test
    void aLogFileThatWasMovedAwayIsRecreated() throws IOException {
        Path file = directory.resolve("node.log");
        Path old = directory.resolve("node.log.1");
        Logs.configure(toFile(file));
        LogManager.getLogger("test").info("before");
        Files.move(file, old);

        Logs.configure(toFile(file));
        LogManager.getLogger("test").info("after");

        assertThat(Files.readString(old)).contains("before").doesNotContain("after");
        assertThat(Files.readString(file)).contains("after").doesNotContain("before");
    }

    @Test
    void aFileThatCannotBeWrittenIsRefused() {
        Path missing = directory.resolve("missing").resolve("node.log");

        assertThatThrownBy(() -> Logs.configure(toFile(missing)))
                .isInstanceOf(ConfigException.class)
                .hasMessage("error opening file: open " + missing + ": no such file or directory");
    }

    @Test
    void anOutOfMemoryErrorInALibraryWarningIsReported() throws IOException, InterruptedException {
        Path file = directory.resolve("node.log");
        Logs.configure(toFile(file));
        OutOfMemoryError lack = new OutOfMemoryError("direct memory");
        List<Throwable> reported = new ArrayList<>();
        Thread loop = new Thread(() -> {
            LogManager.getLogger("io.netty.Loop").warn("unheard", new IllegalStateException(lack));
            LogManager.getLogger("io.netty.Loop").error("of a library", new IllegalStateException());
            LogManager.getLogger("test").error("of ours", lack);
        });
        loop.setUncaughtExceptionHandler((thread, error) -> reported.add(error));

        loop.start();
        loop.join();

        assertThat(reported).containsExactly(lack, lack);
        assertThat(Files.readString(file))
                .containsOnlyOnce("of a library")
                .contains("of ours")
                .doesNotContain("unheard");
    }

    private void configure(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("t.conf"), text);
        Logs.configure(NodeConfig.read(CommandLine.parse("-c", file.toString()), Map.of(), NodeConfig.Defaults.ORIGINAL)
                .logging());
    }

    @Test
    void rotationKeepsTheNewestLinesAndForeignFiles() throws IOException {
        Path file = directory.resolve("node.log");
        Path foreign = Files.createFile(directory.resolve("node.log.1"));
        configure("logfile_size_limit: 2KB, logfile_max_num: 3, log_file: '" + file + "'");

        for (int i = 0; i < 11; i++) {
            LogManager.getLogger("test").info("line {} {}", i, "x".repeat(1024));
        }

        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files.filter(each -> each.toString().contains("node.log.2"))
                            .sorted()
                            .toList())
                    .satisfiesExactly(
                            older -> assertThat(older).content().contains("line 6", "line 7"),
                            newer -> assertThat(newer).content().contains("line 8", "line 9"));
        }
        assertThat(file).content().matches("(?s)" + PREFIX + "\\[INF] Rotated log, .*line 10 x+\n");
        assertThat(foreign).exists();
    }

    @Test
    void aLinkIsNotRotated() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), directory.resolve("node.log"));
        configure("logfile_size_limit: 1, log_file: '" + link + "'");

        LogManager.getLogger("test").info("long enough");

        assertThat(link).isSymbolicLink();
    }

    @Test
    void syslogRecordsHaveTheFormatOfNatsServer() throws IOException {
        try (DatagramSocket daemon = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            daemon.setSoTimeout(30_000);
            configure("remote_syslog: 'udp://127.0.0.1:" + daemon.getLocalPort() + "'");

            LogManager.getLogger("test").warn("careful");

            String record = "";
            while (!record.contains("careful")) {
                DatagramPacket packet = new DatagramPacket(new byte[1000], 1000);
                daemon.receive(packet);
                record = new String(packet.getData(), 0, packet.getLength(), UTF_8);
            }
            assertThat(record).matches("<4>[-\\d]{10}T[:\\d]{8}(Z|[-+:\\d]{6}) \\S+ nats-server\\[\\d+]: careful\n");
        }
    }

    @Test
    void aStalledSyslogBlocksNobodyAndIsDialledAgain() throws IOException {
        try (ServerSocket daemon = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            daemon.setSoTimeout(30_000);
            configure("remote_syslog: 'tcp://127.0.0.1:" + daemon.getLocalPort() + "'");

            for (int i = 0; i < 15_000; i++) {
                LogManager.getLogger("test").info("x".repeat(2000));
            }
            daemon.accept().close();

            daemon.setSoTimeout(100);
            Callable<Socket> redialled = () -> {
                LogManager.getLogger("test").info("more");
                return daemon.accept();
            };
            try (Socket again = await().atMost(Duration.ofSeconds(30))
                    .ignoreException(SocketTimeoutException.class)
                    .until(redialled, Objects::nonNull)) {
                again.setSoTimeout(30_000);
                BufferedReader records = new BufferedReader(new InputStreamReader(again.getInputStream(), UTF_8));
                assertThat(records.readLine()).contains("nats-server[");
            }
        }
    }

    /** Runs in a separate process, in which no logger has been created yet. */
    public static void main(String[] file) {
        Logs.configure(toFile(Path.of(file[0])));
        System.gc();
        LogManager.getLogger("test").info("still here");
    }

    @Test
    void theConfigurationSurvivesAGarbageCollectionBeforeTheFirstLogger() throws IOException, InterruptedException {
        Path file = directory.resolve("node.log");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process program = new ProcessBuilder(
                        java, "-cp", System.getProperty("java.class.path"), LogsTest.class.getName(), file.toString())
                .inheritIO()
                .start();

        assertThat(program.waitFor()).isZero();

        assertThat(file).content().endsWith("[INF] still here\n");
    }

    private static NodeConfig.Logging toFile(Path file) {
        return new NodeConfig.Logging(false, false, true, false, file);
    }
}
