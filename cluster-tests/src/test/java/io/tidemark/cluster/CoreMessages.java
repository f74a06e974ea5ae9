package io.tidemark.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/**
 * Counts core messages while a node restarts: every message confirmed by a flush must reach a subscriber on another
 * node exactly once.
 */
@SuppressWarnings("try") // A connection's close may be interrupted.
final class CoreMessages {
    private static final String SUBJECT = "counted";
    private static final int AT_ONCE = 20;

    private final TestCluster cluster;
    private final Set<String> confirmed = ConcurrentHashMap.newKeySet();
    private final Map<String, Integer> received = new ConcurrentHashMap<>();
    private volatile boolean isOver;

    CoreMessages(TestCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Publishes through all nodes while {@code trouble} runs. Returns the problems that {@code trouble} reports, and
     * those found in the deliveries.
     */
    List<String> during(TestNode staying, Callable<List<String>> trouble) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (Connection reader = cluster.connect(staying)) {
            reader.createDispatcher(message -> received.merge(new String(message.getData(), UTF_8), 1, Integer::sum))
                    .subscribe(SUBJECT);
            List<Future<Void>> publishers = new ArrayList<>();
            for (TestNode node : cluster.nodes()) {
                Connection connection = cluster.connect(node);
                cluster.until("the reader is known at " + node.name(), () -> {
                    connection.publish(SUBJECT, node.name().getBytes(UTF_8));
                    return received.containsKey(node.name());
                });
                publishers.add(threads.submit(() -> publish(connection, node.name())));
            }
            List<String> problems = new ArrayList<>(trouble.call());
            isOver = true;
            for (Future<Void> publisher : publishers) {
                publisher.get();
            }
            problems.addAll(check());
            return problems;
        } finally {
            threads.shutdownNow();
        }
    }

    private Void publish(Connection connection, String node) throws InterruptedException {
        try (connection) {
            for (int first = 0; !isOver; first += AT_ONCE) {
                cluster.until(node + " is connected", () -> connection.getStatus() == Connection.Status.CONNECTED);
                List<String> batch = IntStream.range(first, first + AT_ONCE)
                        .mapToObj(number -> node + "." + number)
                        .toList();
                if (isConfirmed(connection, batch)) {
                    confirmed.addAll(batch);
                }
            }
        }
        return null;
    }

    /** A flush confirms only what was sent on the same connection. */
    private static boolean isConfirmed(Connection connection, List<String> batch) throws InterruptedException {
        String server = connection.getServerInfo().getServerId();
        try {
            batch.forEach(text -> connection.publish(SUBJECT, text.getBytes(UTF_8)));
            connection.flush(Duration.ofSeconds(5));
            return connection.getStatus() == Connection.Status.CONNECTED
                    && connection.getServerInfo().getServerId().equals(server);
        } catch (TimeoutException away) {
            return false;
        }
    }

    private List<String> check() {
        try {
            cluster.until("all core messages are there", () -> received.keySet().containsAll(confirmed));
        } catch (AssertionError missing) {
            System.out.println(missing.getMessage());
        }
        List<String> wrong = confirmed.stream()
                .filter(text -> received.getOrDefault(text, 0) != 1)
                .sorted()
                .toList();
        System.out.println(confirmed.size() + " core messages confirmed, " + wrong.size() + " lost or repeated");
        return wrong.isEmpty()
                ? List.of()
                : List.of(wrong.size() + " core messages lost or repeated, such as " + wrong.get(0));
    }
}
