package io.tidemark.cluster;

import io.nats.client.Connection;
import io.nats.client.Message;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * A queue group under a rolling deployment: each member drains after its successor has subscribed. Counts every message
 * received.
 */
@SuppressWarnings("try") // A connection's close may be interrupted.
final class RollingWorkers implements AutoCloseable {
    private static final int MEMBERS = 3;

    private final TestCluster cluster;
    private final String subject;
    private final Deque<Connection> members = new ArrayDeque<>();
    private final Map<Integer, Integer> taken = new ConcurrentHashMap<>();
    private int started;

    RollingWorkers(TestCluster cluster, String subject) throws InterruptedException, TimeoutException {
        this.cluster = cluster;
        this.subject = subject;
        for (int i = 0; i < MEMBERS; i++) {
            start();
        }
        awaitKnown();
    }

    private void start() throws InterruptedException, TimeoutException {
        Connection connection =
                cluster.connect(cluster.nodes().get(started++ % cluster.nodes().size()));
        connection.createDispatcher(this::take).subscribe(subject, "workers");
        connection.flush(TestCluster.TIMEOUT);
        members.addLast(connection);
    }

    /** Waits until clients of every node reach a member. */
    private void awaitKnown() throws InterruptedException {
        for (TestNode node : cluster.nodes()) {
            try (Connection connection = cluster.connect(node)) {
                int before = taken.getOrDefault(-1, 0);
                cluster.until("the workers are known at " + node.name(), () -> {
                    connection.publish(subject, "-1".getBytes(StandardCharsets.US_ASCII));
                    return taken.getOrDefault(-1, 0) > before;
                });
            }
        }
    }

    private void take(Message message) {
        taken.merge(Integer.parseInt(new String(message.getData(), StandardCharsets.US_ASCII)), 1, Integer::sum);
    }

    void replaceOldest() throws InterruptedException, TimeoutException, ExecutionException {
        start();
        members.removeFirst().drain(TestCluster.TIMEOUT).get();
    }

    /** The problems with messages 0 to {@code count} (exclusive). Waits for messages still in flight. */
    List<String> check(int count) {
        try {
            cluster.until("all messages are there", () -> taken.size() > count);
        } catch (AssertionError missing) {
            System.out.println(missing.getMessage());
        }
        List<Integer> lost = new ArrayList<>();
        List<Integer> twice = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int times = taken.getOrDefault(i, 0);
            if (times != 1) {
                (times == 0 ? lost : twice).add(i);
            }
        }
        List<String> problems = new ArrayList<>();
        if (!lost.isEmpty()) {
            problems.add(subject + ": " + lost.size() + " messages lost, first " + lost.get(0));
        }
        if (!twice.isEmpty()) {
            problems.add(subject + ": " + twice.size() + " messages came twice, first " + twice.get(0));
        }
        return problems;
    }

    @Override
    public void close() throws InterruptedException {
        for (Connection member : members) {
            member.close();
        }
    }
}
