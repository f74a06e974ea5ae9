package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.node.config.CommandLine;
import io.tidemark.node.process.FatalErrors;
import io.tidemark.node.process.HeapReserve;
import io.tidemark.node.process.MemoryWatch;
import io.tidemark.storage.runtime.MemoryErrors;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryWatchTest {
    private static final String NO_THREAD = "unable to create native thread: possibly out of memory";
    private static final String ANYBODY = "{\"name\":\"test\"}";

    private final List<Integer> ended = new CopyOnWriteArrayList<>();
    private final MemoryWatch memory = new MemoryWatch(ended::add);

    @TempDir
    Path directory;

    private static Node start(String... flags) {
        List<String> all = new ArrayList<>(List.of("-a", "127.0.0.1", "-p", "-1"));
        all.addAll(List.of(flags));
        CommandLine line = CommandLine.parse(all.toArray(new String[0]));
        Node node = new Node(Main.read(line), () -> Main.read(line));
        node.start();
        return node;
    }

    private CompletableFuture<Integer> watch(Node node) {
        return CompletableFuture.supplyAsync(
                () -> new Lifecycle(node, new AtomicBoolean()).awaitEnd(memory), task -> new Thread(task).start());
    }

    private void lackThreads() {
        await().atMost(Program.TIMEOUT).until(() -> memory.handle(new OutOfMemoryError(NO_THREAD)));
    }

    @Test
    void aNodeThatRunsOutOfThreadsRestartsWithAllAckedMessages() throws IOException {
        Node node = start("-js", "-sd", directory.toString());
        try (RawClient client = new RawClient(node.clientPort(), ANYBODY)) {
            client.request("$JS.API.STREAM.CREATE.S", "{\"name\":\"S\",\"subjects\":[\"s\"]}");
            assertThat(client.request("s", "kept")).contains("\"seq\":1");
        }
        CompletableFuture<Integer> status = watch(node);

        lackThreads();

        assertThat(status).succeedsWithin(Program.TIMEOUT).isEqualTo(Lifecycle.START_AGAIN);
        assertThat(ended).isEmpty();
        try (Node again = start("-js", "-sd", directory.toString());
                RawClient client = new RawClient(again.clientPort(), ANYBODY)) {
            assertThat(client.request("s", "more")).contains("\"seq\":2");
        }
    }

    @Test
    void anAbandonedNodeIsAliveAndReportsTheCauseUntilItRestarts() {
        Node node = start("-m", "-1");
        List<String> answers = new ArrayList<>();

        node.abandon("no memory", () -> {
            answers.add(health(node, ""));
            answers.add(health(node, "?js-enabled-only=true"));
        });

        assertThat(answers.get(0)).startsWith("503").contains("no memory");
        assertThat(answers.get(1)).startsWith("200");
    }

    private static String health(Node node, String query) {
        URI page = URI.create("http://127.0.0.1:" + node.monitorPort() + "/healthz" + query);
        HttpResponse<String> answer = HttpClient.newHttpClient()
                .sendAsync(HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.ofString())
                .join();
        return answer.statusCode() + " " + answer.body();
    }

    @Test
    void theFourthShortageInARowHaltsTheProcess() {
        for (int i = 0; i < 3; i++) {
            memory.recover(start()::abandon, NO_THREAD, () -> false);
        }
        assertThat(ended).isEmpty();

        try (Node node = start()) {
            memory.recover(node::abandon, NO_THREAD, () -> false);
        }

        assertThat(ended).containsExactly(FatalErrors.EXIT_STATUS);
    }

    @Test
    void errorsThatARestartCannotFixAreNotHandled() {
        assertThat(memory.handle(new OutOfMemoryError(NO_THREAD)))
                .as("during a start")
                .isFalse();
        OutOfMemoryError inInitializer = new OutOfMemoryError(NO_THREAD);
        inInitializer.setStackTrace(new StackTraceElement[] {new StackTraceElement("C", "<clinit>", "C.java", 1)});
        CompletableFuture.runAsync(() -> memory.await(new CompletableFuture<>()), task -> new Thread(task).start());
        lackThreads();

        assertThat(memory.handle(inInitializer)).isFalse();
        assertThat(memory.handle(new OutOfMemoryError("Java heap space"))).isFalse();
        assertThat(memory.handle(new OutOfMemoryError("failed to allocate 8 byte(s) of direct memory")))
                .isTrue();
    }

    @Test
    void aSchedulerReportsOutOfMemoryErrors() {
        CompletableFuture<Throwable> reported = new CompletableFuture<>();
        OutOfMemoryError lack = new OutOfMemoryError(NO_THREAD);
        ScheduledExecutorService timer = MemoryErrors.reportingScheduler(Thread::new);

        timer.execute(() -> {
            Thread.currentThread().setUncaughtExceptionHandler((thread, error) -> reported.complete(error));
            throw new IllegalStateException(lack);
        });

        assertThat(reported).succeedsWithin(Program.TIMEOUT).isSameAs(lack);
        timer.shutdown();
    }

    /** Allocates until the heap reserve is used up. The JVM exits if an allocation fails first. */
    static final class Hoarder {
        public static void main(String[] arguments) {
            HeapReserve reserve = new HeapReserve();
            List<byte[]> hoard = new ArrayList<>();
            while (!reserve.isUsedUp()) {
                hoard.add(new byte[16 << 10]);
            }
            System.out.print((hoard.size() << 4) >> 10);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"-XX:+UseG1GC", "-XX:+UseZGC"})
    void aFullHeapIsNoticedBeforeAnAllocationFails(String collector) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        collector,
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Hoarder.class.getName())
                .start();

        String megabytes = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(Program.end(process)).as(megabytes).isZero();
        assertThat(Integer.parseInt(megabytes)).isGreaterThan(90);
    }
}
