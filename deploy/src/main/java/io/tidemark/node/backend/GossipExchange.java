package io.tidemark.node.backend;

import io.tidemark.gateway.route.RouteService;
import io.tidemark.gateway.route.Routes;
import io.tidemark.gateway.session.limit.AccountConnections;
import io.tidemark.meta.bootstrap.Announcement;
import io.tidemark.storage.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the latest {@link NodeGossip} of each linked node. A node sends its own gossip whenever that gossip or its
 * links change, and receives the other nodes' gossip in response. Any thread.
 */
public final class GossipExchange {
    private static final Logger LOG = LoggerFactory.getLogger(GossipExchange.class);

    /** Changes within this delay are sent as one message. */
    private static final Executor SOON = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);

    private static final Duration ANSWERED_WITHIN = Duration.ofMinutes(1);

    /** How long a connecting client waits for the other nodes to refresh their connection counts. */
    private static final Duration RECOUNTED_WITHIN = Duration.ofSeconds(1);

    private final String node;
    private final String serverId;
    private final Routes routes;
    private final AccountConnections connections;
    private final Runnable onChange;
    private final AtomicBoolean isDue = new AtomicBoolean();
    /** Completed when the responses to the next gossip message have been processed. */
    private final AtomicReference<CompletableFuture<Void>> nextAnswers =
            new AtomicReference<>(new CompletableFuture<>());

    private final Map<String, NodeGossip> others = new ConcurrentHashMap<>();
    private volatile String webSocket = "";
    private volatile String leafNodes = "";
    private volatile boolean isLeaving;
    private long lastNumber;
    private List<Set<?>> links = List.of();

    /** {@code onChange} is called when the links or the other nodes' gossip have changed. */
    GossipExchange(String node, String serverId, Routes routes, AccountConnections connections, Runnable onChange) {
        this.node = node;
        this.serverId = serverId;
        this.routes = routes;
        this.connections = connections;
        this.onChange = onChange;
    }

    /** Call before the route listener opens. */
    void start() {
        routes.serve(RouteService.Kind.GOSSIP, theirs -> {
            take(List.of(theirs));
            return CompletableFuture.completedFuture(own());
        });
        routes.watch(() -> {
            take(List.of());
            if (haveLinksChanged()) {
                sendSoon();
            }
        });
        connections.watch(this::sendSoon);
        connections.recountBy(this::recount);
    }

    private CompletableFuture<Void> recount() {
        CompletableFuture<Void> answered =
                Objects.requireNonNull(nextAnswers.get()).copy();
        sendSoon();
        return answered.completeOnTimeout(null, RECOUNTED_WITHIN.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Needed because the routes also notify their watchers of every failed dial. */
    private synchronized boolean haveLinksChanged() {
        List<Set<?>> before = links;
        links = List.of(Set.copyOf(routes.connected()), Set.copyOf(routes.present()));
        return !links.equals(before);
    }

    /** Sets this node's {@link NodeGossip#webSocket} and {@link NodeGossip#leafNodes}. */
    void listenersAt(String webSocketAddress, String leafAddress) {
        webSocket = webSocketAddress;
        leafNodes = leafAddress;
        sendSoon();
    }

    /** Tells the other nodes to stop counting this node's clients, which are about to reconnect to them. */
    void leave() {
        isLeaving = true;
        send();
    }

    /** Empty if no gossip has arrived from that node yet. */
    public Optional<String> serverId(String other) {
        return Optional.ofNullable(others.get(other)).map(NodeGossip::serverId);
    }

    /** host:port of the other nodes' WebSocket listeners. */
    List<String> webSocketUrls() {
        return urls(NodeGossip::webSocket);
    }

    /** host:port of the leaf node listeners that the other nodes advertise. */
    List<String> leafUrls() {
        return urls(NodeGossip::leafNodes);
    }

    private List<String> urls(Function<NodeGossip, String> listener) {
        List<String> urls = new ArrayList<>();
        for (Announcement other : routes.present()) {
            NodeGossip said = others.get(other.id().node());
            if (said != null && !listener.apply(said).isEmpty()) {
                urls.add(NodeAddresses.onHostOf(other.routeAddress(), listener.apply(said)));
            }
        }
        return urls;
    }

    private synchronized Bytes own() {
        return new NodeGossip(
                        node,
                        serverId,
                        ++lastNumber,
                        webSocket,
                        leafNodes,
                        isLeaving ? Map.of() : connections.limitedHere())
                .encode();
    }

    private void sendSoon() {
        if (!isLeaving && isDue.compareAndSet(false, true)) {
            SOON.execute(this::send);
        }
    }

    private void send() {
        isDue.set(false);
        CompletableFuture<Void> answered = nextAnswers.getAndSet(new CompletableFuture<>());
        routes.askAll(RouteService.Kind.GOSSIP, own(), ANSWERED_WITHIN)
                .thenAccept(this::take)
                .exceptionally(failure -> {
                    LOG.error("can't process the other nodes' gossip", failure);
                    return null;
                })
                .thenRun(() -> answered.complete(null));
    }

    /** Records the received gossip, and discards that of nodes that are no longer linked. */
    private void take(List<Bytes> arrived) {
        synchronized (this) {
            arrived.stream().map(NodeGossip::decode).forEach(one -> others.merge(one.node(), one, NodeGossip::orNewer));
            others.keySet().retainAll(routes.connected());
            Map<String, Long> sums = new HashMap<>();
            others.values()
                    .forEach(one ->
                            one.connections().forEach((account, count) -> sums.merge(account, count, Long::sum)));
            connections.elsewhere(sums);
        }
        onChange.run();
    }
}
