package io.tidemark.gateway.subject;

import io.tidemark.gateway.subject.Deliveries.DeliveryRequest;
import io.tidemark.gateway.subject.interest.Leaf;
import io.tidemark.gateway.subject.interest.Match;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.MessageTrace;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Connects one leaf node connection to the router. Owned by the connection's event loop.
 *
 * <p>A hub sends a copy of a message to each node of a cluster that has subscribers for it. Streams, services, imports
 * and mappings exist on all nodes, but must handle the message once. So the cluster subscribes to their subjects in a
 * queue group, the cluster queue, and only the copy that names this group reaches them.
 */
public final class LeafRouting {
    private static final long RANK_EPOCH_SECONDS =
            Instant.parse("2020-01-01T00:00:00Z").getEpochSecond();

    private final SubjectRouter router;
    private final Leaf connection;
    private final AccountSubjects account;

    /** Null unless the other side is a hub of this cluster. */
    private final @Nullable SharedHub hub;

    private final String clusterQueue;

    private LeafRouting(
            SubjectRouter router, Leaf connection, String account, @Nullable SharedHub hub, String clusterQueue) {
        this.router = router;
        this.connection = connection;
        this.account = router.account(account);
        this.hub = hub;
        this.clusterQueue = clusterQueue;
    }

    /**
     * Registers the connection. Returns empty if this node of a cluster is already connected to the same hub.
     *
     * @param clusterQueue a name that all nodes of this cluster use, and no other cluster
     */
    public static Optional<LeafRouting> open(
            SubjectRouter router, Leaf connection, String account, String clusterQueue) {
        if (!router.isClustered() || !connection.origin().startsWith(Leaf.HUB)) {
            return Optional.of(new LeafRouting(router, connection, account, null, ""));
        }
        // The oldest connection stays the primary, because a change of the primary may reorder messages.
        int rank = (int) Math.max(1, Instant.now().getEpochSecond() - RANK_EPOCH_SECONDS);
        return router.interest()
                .hubConnection(account, connection, rank)
                .map(hub -> new LeafRouting(router, connection, account, hub, clusterQueue));
    }

    /** The interest to send to the other side. An isolated one isn't told of other leaf nodes' interest. */
    public InterestView localInterest(boolean isIsolated, boolean hasStore) {
        return new InterestView(
                router, account, new InterestView.Peer(connection.origin(), isIsolated, hub, clusterQueue), hasStore);
    }

    /** Records the other side's interest. A count of 0 removes it. */
    public void remoteInterest(String subject, String queue, int count) {
        if (!subject.equals(SharedHub.CONNECTED)) {
            router.leafInterest(hub == null ? connection : hub, account.name(), subject, queue, count);
        }
    }

    /** Routes a message that was published on the other side, for the plain subscribers and these queue groups. */
    public void publish(RouteCache cache, Message message, List<String> queues, Publisher publisher) {
        String subject = router.mapped(cache, message.subject());
        if (subject.equals(message.subject()) && !account.mappings().matches(subject)) {
            router.publish(
                    cache, request(subject, message, queues, publisher.trace()), publisher, isForCluster(queues));
        } else if (isForCluster(queues)) {
            // The other side knows neither the nodes nor the queue groups that subscribe to the mapped subject.
            router.publish(
                    cache, new Message(subject, message.reply(), message.headers(), message.payload()), publisher);
        }
    }

    /** Routes a consumer's delivery, which only subscribers receive. Returns false if none did. */
    public boolean deliver(RouteCache cache, String to, Message message, List<String> queues) {
        Match match = router.match(cache, to);
        boolean taken = router.deliveries().deliver(request(to, message, queues, null), match);
        // A consumer with a deliver group names no other group, so its messages come without the cluster queue.
        if (match.imports.length > 0 && (hub == null || !queues.isEmpty())) {
            taken |= router.subscribers().deliverToImporters(match, to, queues, message);
        }
        return taken;
    }

    private boolean isForCluster(List<String> queues) {
        return hub == null || queues.contains(clusterQueue);
    }

    private DeliveryRequest request(String to, Message message, List<String> queues, @Nullable MessageTrace trace) {
        return new DeliveryRequest(account.name(), to, message, queues, null, connection.origin(), trace, hub);
    }

    /** Lets another node's connection become the primary. Returns true if this one was the primary and has a successor. */
    public boolean stepDown() {
        if (hub == null) {
            return false;
        }
        boolean wasPrimary = hub.isPrimaryHere();
        router.interest().hubConnection(account.name(), connection, Integer.MAX_VALUE);
        return wasPrimary && !hub.isPrimaryHere();
    }

    /** Call after the other side's interest was removed. */
    public void close() {
        if (hub != null) {
            router.interest().hubConnection(account.name(), connection, 0);
        }
    }
}
