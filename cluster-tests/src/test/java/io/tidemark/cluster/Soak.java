package io.tidemark.cluster;

import io.nats.client.Connection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * A soak test with real clients on three nodes: queue groups are redeployed, nodes restart in turn, and some clients
 * don't read what they requested. Every message is accounted for. See {@code cluster-tests/soak}.
 */
@SuppressWarnings("try") // A connection's close may be interrupted.
final class Soak {
    private static final int MESSAGES = 20_000;

    private Soak() {}

    /** Arguments: the duration in minutes, and a directory for the nodes' data. */
    public static void main(String[] arguments) throws Exception {
        long endAtNanos = System.nanoTime()
                + Duration.ofMinutes(Long.parseLong(arguments[0])).toNanos();
        Path directory = Files.createDirectories(Path.of(arguments[1]));
        List<String> problems = new ArrayList<>();
        int rounds = 0;
        try (TestCluster cluster = TestCluster.three(directory);
                SlowConsumers burdens = new SlowConsumers(cluster);
                StoredOrders orders = new StoredOrders(cluster)) {
            if (Boolean.getBoolean("soak.ownNetwork")) {
                SlowLinks.between(cluster.nodes());
            }
            do {
                problems.addAll(deploy(cluster, rounds));
                TestNode restarted =
                        cluster.nodes().get(rounds % cluster.nodes().size());
                problems.addAll(new CoreMessages(cluster)
                        .during(
                                cluster.otherThan(restarted.name()),
                                () -> orders.during(() -> restart(cluster, restarted))));
                burdens.renew();
                rounds++;
            } while (System.nanoTime() - endAtNanos < 0);
        }
        problems.forEach(System.out::println);
        System.out.println(rounds + " rounds, " + problems.size() + " problems");
        if (!problems.isEmpty()) {
            throw new AssertionError("messages are missing");
        }
    }

    /**
     * Publishes from each node while the members of a queue group are replaced; each message must reach exactly one
     * member.
     */
    private static List<String> deploy(TestCluster cluster, int round) throws Exception {
        String subject = "deploy." + round;
        ExecutorService publishers =
                Executors.newFixedThreadPool(cluster.nodes().size());
        try (RollingWorkers workers = new RollingWorkers(cluster, subject)) {
            List<Future<?>> publishing = new ArrayList<>();
            for (int i = 0; i < cluster.nodes().size(); i++) {
                int first = i * MESSAGES;
                TestNode node = cluster.nodes().get(i);
                publishing.add(publishers.submit(() -> publish(cluster, node, subject, first)));
            }
            int replaced = 0;
            while (publishing.stream().anyMatch(each -> !each.isDone())) {
                workers.replaceOldest();
                replaced++;
            }
            for (Future<?> each : publishing) {
                each.get();
            }
            List<String> problems = workers.check(MESSAGES * cluster.nodes().size());
            System.out.printf(
                    "round %d: %d messages, %d workers replaced, %s%n",
                    round, MESSAGES * cluster.nodes().size(), replaced, problems.isEmpty() ? "all there" : problems);
            return problems;
        } finally {
            publishers.shutdown();
        }
    }

    private static Void publish(TestCluster cluster, TestNode node, String subject, int first) throws Exception {
        try (Connection connection = cluster.connect(node)) {
            for (int i = first; i < first + MESSAGES; i++) {
                connection.publish(subject, Integer.toString(i).getBytes(java.nio.charset.StandardCharsets.US_ASCII));
                if (i % 100 == 0) {
                    connection.flush(TestCluster.TIMEOUT);
                }
            }
            connection.flush(TestCluster.TIMEOUT);
        }
        return null;
    }

    /** Restarts the node as an orchestrator would. */
    private static void restart(TestCluster cluster, TestNode node) {
        node.signal("TERM");
        cluster.until(node.name() + " has ended", () -> !node.isAlive());
        node.start();
        cluster.awaitHealthy(node);
        System.out.println("restarted " + node.name());
    }
}
