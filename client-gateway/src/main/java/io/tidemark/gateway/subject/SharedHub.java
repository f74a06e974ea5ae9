package io.tidemark.gateway.subject;

import io.tidemark.gateway.subject.interest.Leaf;
import io.tidemark.gateway.subject.interest.Links;
import io.tidemark.gateway.subject.interest.Links.Delivery;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.MessageTrace;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A hub to which several nodes of this cluster connect one account. Each message goes to the hub once: over this node's
 * connection, or else through another node's. The connection with the lowest rank is the primary. It receives the
 * messages for the cluster as a whole, and for the nodes that have no connection. Any thread.
 */
final class SharedHub implements Leaf {
    /** A node announces its connection to the other nodes as interest in this subject, with the rank as the count. */
    static final String CONNECTED = "$LDS.connected";

    private final String account;
    private final String origin;
    private final Supplier<Links> links;
    private final Deliveries.Loss losses;

    /** The ranks of the connections, by node. */
    private final Map<String, Integer> ranks = new ConcurrentHashMap<>();

    private volatile List<String> nodesByRank = List.of();
    private volatile @Nullable Leaf own;

    SharedHub(String account, String origin, Supplier<Links> links, Deliveries.Loss losses) {
        this.losses = losses;
        this.account = account;
        this.origin = origin;
        this.links = links;
    }

    /** Records a node's connection. A rank of 0 removes it. */
    synchronized void rank(String node, int rank) {
        if (rank == 0) {
            ranks.remove(node);
        } else {
            ranks.put(node, rank);
        }
        nodesByRank = ranks.entrySet().stream()
                .sorted(Map.Entry.<String, Integer>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** This node's connection; null if it has none. */
    @Nullable
    Leaf own() {
        return own;
    }

    void own(@Nullable Leaf connection) {
        own = connection;
    }

    boolean isConnected(String node) {
        return ranks.containsKey(node);
    }

    int connections() {
        return ranks.size();
    }

    boolean isPrimaryHere() {
        return nodesByRank.indexOf(links.get().node()) == 0;
    }

    /** Whether the subscribers of that other node receive the hub's messages through this node. */
    boolean forwardsTo(String node) {
        return !isConnected(node) && isPrimaryHere();
    }

    @Override
    public String origin() {
        return origin;
    }

    @Override
    public MessageTrace.Connection connection() {
        Leaf connection = own;
        return connection == null ? Leaf.super.connection() : connection.connection();
    }

    @Override
    public boolean deliver(String to, Message message, List<String> queues) {
        Leaf connection = own;
        if (connection != null) {
            return connection.deliver(to, message, queues);
        }
        Delivery relayed = Delivery.forHub(origin, account, to, queues, message);
        for (String node : nodesByRank) {
            if (links.get().send(node, relayed)) {
                return true;
            }
        }
        losses.add(account, to, "no node that is connected to the hub can be reached");
        return false;
    }

    @Override
    public boolean hasRoom() {
        Leaf connection = own;
        return connection != null
                ? connection.hasRoom()
                : nodesByRank.stream().limit(1).allMatch(links.get()::hasRoomForConsumers);
    }
}
