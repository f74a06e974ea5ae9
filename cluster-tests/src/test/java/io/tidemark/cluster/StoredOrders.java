package io.tidemark.cluster;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamSubscription;
import io.nats.client.Message;
import io.nats.client.PublishOptions;
import io.nats.client.PullSubscribeOptions;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A workload on a stream of three replicas: messages are published until acked, and consumed, whatever happens to the
 * nodes.
 */
@SuppressWarnings("try") // A connection's close may be interrupted.
final class StoredOrders implements AutoCloseable {
    private static final String STREAM = "ORDERS";
    private static final String WORKER = "worker";
    private static final Duration PULL = Duration.ofSeconds(2);

    private final TestCluster cluster;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private int published;

    StoredOrders(TestCluster cluster) throws InterruptedException {
        this.cluster = cluster;
        try (Connection connection = cluster.connect(cluster.nodes().get(0))) {
            cluster.create(
                    connection,
                    StreamConfiguration.builder()
                            .name(STREAM)
                            .subjects("orders")
                            .replicas(3)
                            .build());
            cluster.create(
                    connection,
                    STREAM,
                    ConsumerConfiguration.builder()
                            .durable(WORKER)
                            .ackPolicy(AckPolicy.Explicit)
                            .ackWait(Duration.ofSeconds(10))
                            .build());
        }
    }

    /** Publishes and consumes through all nodes while {@code trouble} runs. Returns the problems found afterwards. */
    List<String> during(Runnable trouble) throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        Set<String> acked = ConcurrentHashMap.newKeySet();
        Set<String> worked = ConcurrentHashMap.newKeySet();
        List<Future<Void>> publishers = cluster.nodes().stream()
                .map(node -> threads.submit(publishing(node, isOver, acked)))
                .toList();
        AtomicBoolean isDone = new AtomicBoolean();
        List<Future<Void>> workers = cluster.nodes().stream()
                .map(node -> threads.submit(working(node, isDone, worked)))
                .toList();
        trouble.run();
        isOver.set(true);
        for (Future<Void> publisher : publishers) {
            publisher.get();
        }
        boolean isComplete = true;
        try {
            cluster.until("all orders are worked off", () -> worked.containsAll(acked));
        } catch (AssertionError missing) {
            System.out.println(missing.getMessage());
            isComplete = false;
        }
        isDone.set(true);
        for (Future<Void> worker : workers) {
            worker.get();
        }
        System.out.println(acked.size() + " orders acked, " + worked.size() + " worked off");
        long lost = acked.stream().filter(order -> !worked.contains(order)).count();
        return isComplete ? List.of() : List.of(lost + " orders were acked and never delivered");
    }

    private Callable<Void> publishing(TestNode node, AtomicBoolean isOver, Set<String> acked) {
        int round = published++;
        Connection connection = cluster.connect(node);
        return () -> {
            try (connection) {
                for (int i = 0; !isOver.get() && !threads.isShutdown(); i++) {
                    String order = node.name() + "." + round + "." + i;
                    if (publish(connection, order, isOver)) {
                        acked.add(order);
                    }
                }
            }
            return null;
        };
    }

    /** Retries until the message is acked; its id prevents duplicates. */
    private boolean publish(Connection connection, String order, AtomicBoolean isOver) {
        PublishOptions once = PublishOptions.builder().messageId(order).build();
        while (!isOver.get() && !threads.isShutdown()) {
            try {
                connection.jetStream().publish("orders", order.getBytes(StandardCharsets.US_ASCII), once);
                return true;
            } catch (IOException | JetStreamApiException | IllegalStateException again) {
                Thread.onSpinWait();
            }
        }
        return false;
    }

    private Callable<Void> working(TestNode node, AtomicBoolean isDone, Set<String> worked) {
        Connection connection = cluster.connect(node);
        return () -> {
            try (connection) {
                JetStreamSubscription subscription = cluster.answer(
                        "a worker is bound",
                        () -> connection.jetStream().subscribe(null, PullSubscribeOptions.bind(STREAM, WORKER)));
                while (!isDone.get() && !threads.isShutdown()) {
                    for (Message message : fetch(subscription)) {
                        worked.add(new String(message.getData(), StandardCharsets.US_ASCII));
                        message.ack();
                    }
                }
            }
            return null;
        };
    }

    /** Empty if the node is unavailable. */
    private static List<Message> fetch(JetStreamSubscription subscription) {
        try {
            return subscription.fetch(100, PULL);
        } catch (IllegalStateException away) {
            return List.of();
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
