package io.tidemark.cluster;

import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.StreamConfiguration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A soak test with thousands of streams of three replicas on three nodes. It writes to some streams at a time while the
 * nodes are killed in turn; every acked message must be stored at the end. See {@code cluster-tests/soak}.
 */
@SuppressWarnings("try") // A connection's close may be interrupted.
final class ManyStreams implements AutoCloseable {
    private static final int WRITTEN_AT_A_TIME = 50;
    private static final int CREATED_AT_A_TIME = 16;
    private static final byte[] PAYLOAD = {'x'};

    private final TestCluster cluster;
    private final AtomicIntegerArray acked;
    private final ExecutorService threads = Executors.newFixedThreadPool(WRITTEN_AT_A_TIME);
    private final AtomicLong longestNanos = new AtomicLong();

    private ManyStreams(TestCluster cluster, int streams) {
        this.cluster = cluster;
        acked = new AtomicIntegerArray(streams);
    }

    /**
     * Arguments: the duration in minutes, a directory for the nodes' data, the number of streams and, optionally, the
     * number of consumers per stream.
     */
    public static void main(String[] arguments) throws Exception {
        Duration time = Duration.ofMinutes(Long.parseLong(arguments[0]));
        Path directory = Files.createDirectories(Path.of(arguments[1]));
        int streams = Integer.parseInt(arguments[2]);
        int consumers = arguments.length > 3 ? Integer.parseInt(arguments[3]) : 0;
        try (TestCluster cluster = TestCluster.three(directory);
                ManyStreams all = new ManyStreams(cluster, streams)) {
            timed("created " + streams + " streams with " + consumers + " consumers each", () -> all.create(consumers));
            for (TestNode node : cluster.nodes()) {
                System.out.printf(
                        "%s takes %d MB%n",
                        node.name(), cluster.monitor(node, "/varz").path("mem").longValue() >> 20);
            }
            long endAtNanos = System.nanoTime() + time.toNanos();
            int round = 0;
            do {
                TestNode struck = cluster.nodes().get(round % cluster.nodes().size());
                all.write(round * WRITTEN_AT_A_TIME, struck);
                round++;
            } while (System.nanoTime() - endAtNanos < 0);
            int lost = all.lost();
            System.out.println(round + " rounds, " + lost + " streams lack messages");
            if (lost > 0) {
                throw new AssertionError("messages are missing");
            }
        }
    }

    private void create(int consumers) throws Exception {
        List<Callable<Void>> creators = new ArrayList<>();
        for (int i = 0; i < CREATED_AT_A_TIME; i++) {
            int first = i;
            creators.add(() -> {
                try (Connection connection = cluster.connect(
                        cluster.nodes().get(first % cluster.nodes().size()))) {
                    for (int stream = first; stream < acked.length(); stream += CREATED_AT_A_TIME) {
                        create(connection, stream, consumers);
                    }
                }
                return null;
            });
        }
        all(creators);
    }

    private void create(Connection connection, int stream, int consumers) {
        cluster.create(
                connection,
                StreamConfiguration.builder()
                        .name(name(stream))
                        .subjects(subject(stream))
                        .replicas(3)
                        .build());
        for (int i = 0; i < consumers; i++) {
            cluster.create(
                    connection,
                    name(stream),
                    ConsumerConfiguration.builder()
                            .durable("c" + i)
                            .ackPolicy(AckPolicy.Explicit)
                            .build());
        }
    }

    /**
     * Publishes to the next streams, each from its own client on one of the other nodes, while {@code struck} is
     * killed.
     */
    private void write(int first, TestNode struck) throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        longestNanos.set(0);
        List<TestNode> others =
                cluster.nodes().stream().filter(node -> node != struck).toList();
        List<Future<Integer>> writers = new ArrayList<>();
        for (int i = 0; i < WRITTEN_AT_A_TIME; i++) {
            int stream = (first + i) % acked.length();
            TestNode near = others.get(i % others.size());
            writers.add(threads.submit(() -> write(stream, near, isOver)));
        }
        strike(struck);
        isOver.set(true);
        int written = 0;
        for (Future<Integer> writer : writers) {
            written += writer.get();
        }
        System.out.printf(
                "%d messages acked, the longest took %d ms%n",
                written, TimeUnit.NANOSECONDS.toMillis(longestNanos.get()));
    }

    private int write(int stream, TestNode near, AtomicBoolean isOver) throws Exception {
        int written = 0;
        try (Connection connection = cluster.connect(near)) {
            JetStream streams = TestCluster.jetStream(connection);
            while (!isOver.get()) {
                long begunNanos = System.nanoTime();
                streams.publish(subject(stream), PAYLOAD);
                longestNanos.accumulateAndGet(System.nanoTime() - begunNanos, Math::max);
                acked.incrementAndGet(stream);
                written++;
            }
        }
        return written;
    }

    private void strike(TestNode node) throws Exception {
        TimeUnit.SECONDS.sleep(5);
        node.kill();
        TimeUnit.SECONDS.sleep(5);
        timed("killed " + node.name() + "; started again", () -> {
            node.start();
            cluster.awaitHealthy(node);
        });
    }

    /** The number of streams whose message count differs from the number of acks. */
    private int lost() throws Exception {
        int lost = 0;
        try (Connection connection = cluster.connect(cluster.nodes().get(0))) {
            for (int i = 0; i < acked.length(); i++) {
                String name = name(i);
                long held = cluster.answer(
                                name + " is described",
                                () -> connection.jetStreamManagement().getStreamInfo(name))
                        .getStreamState()
                        .getMsgCount();
                if (held != acked.get(i)) {
                    System.out.println(name + " holds " + held + " of " + acked.get(i));
                    lost++;
                }
            }
        }
        return lost;
    }

    private void all(List<Callable<Void>> work) throws Exception {
        for (Future<Void> each : threads.invokeAll(work)) {
            each.get();
        }
    }

    /** A task that may throw. */
    private interface Work {
        void run() throws Exception;
    }

    private static void timed(String what, Work work) throws Exception {
        long begunNanos = System.nanoTime();
        work.run();
        System.out.printf("%s in %.1f s%n", what, (System.nanoTime() - begunNanos) / 1e9);
    }

    private static String name(int stream) {
        return "S" + stream;
    }

    private static String subject(int stream) {
        return "s." + stream;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
