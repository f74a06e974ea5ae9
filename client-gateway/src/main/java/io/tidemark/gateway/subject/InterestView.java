package io.tidemark.gateway.subject;

import io.tidemark.gateway.subject.interest.Interest;
import io.tidemark.gateway.subject.interest.Leaf;
import io.tidemark.gateway.subject.interest.LeafInterest;
import io.tidemark.gateway.subject.interest.RemoteInterest;
import io.tidemark.gateway.subject.interest.RemoteStreams;
import io.tidemark.gateway.subject.interest.ServiceInterest;
import io.tidemark.gateway.subject.interest.SubjectImport;
import io.tidemark.gateway.subject.interest.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An account's interest as propagated to one leaf node connection. {@link #count} may be called on any thread, the other
 * methods on the connection's event loop.
 */
public final class InterestView {
    private final SubjectRouter router;
    private final AccountSubjects account;
    private final Peer peer;
    private final boolean hasStore;
    private final List<Watch> importWatches = new ArrayList<>();

    private BiConsumer<String, String> changed = (subject, queue) -> {};
    private volatile List<ImportedSubscriptions> importers = List.of();

    /** Whether this connection receives the messages for streams, services, imports and mappings. */
    private volatile boolean isPrimary;

    /** A watcher's registration. Closing it throws no checked exception. */
    public interface Watch extends AutoCloseable {
        @Override
        void close();
    }

    /**
     * The other side of the connection.
     *
     * @param hub null unless it is a hub of this cluster
     * @param clusterQueue see {@link LeafRouting}; empty if {@code hub} is null
     */
    record Peer(String origin, boolean isIsolated, @Nullable SharedHub hub, String clusterQueue) {}

    InterestView(SubjectRouter router, AccountSubjects account, Peer peer, boolean hasStore) {
        this.router = router;
        this.account = account;
        this.peer = peer;
        this.hasStore = hasStore;
    }

    /**
     * The number of queue group members on exactly this subject. For an empty {@code queue}, 1 if there is any plain
     * interest.
     */
    public int count(String subject, String queue) {
        if (subject.equals(SharedHub.CONNECTED)) {
            return 0;
        }
        if (isPrimary && queue.equals(peer.clusterQueue) && isForCluster(subject)) {
            return 1;
        }
        int[] sum = {0};
        account.interest().anyAt(subject, interest -> {
            sum[0] += interest.queue().equals(queue) ? weight(subject, interest) : 0;
            return queue.isEmpty() && sum[0] > 0;
        });
        if (sum[0] == 0 && isPrimary && importers.stream().anyMatch(importer -> importer.exists(subject, queue))) {
            return 1;
        }
        return queue.isEmpty() ? Math.min(1, sum[0]) : sum[0];
    }

    private boolean isForCluster(String subject) {
        // Acks and flow control responses are announced for each stream. A node without a store doesn't know the
        // streams.
        boolean isAnnouncedByStream = hasStore && StreamSubjects.ALL_RESPONSES.contains(subject);
        return router.streams().isTaken(account.name(), subject)
                || account.mappings().sources().contains(subject)
                || account.interest()
                        .anyAt(
                                subject,
                                interest -> interest instanceof SubjectImport
                                        || interest instanceof RemoteStreams
                                        || interest instanceof ServiceInterest && !isAnnouncedByStream);
    }

    private int weight(String subject, Interest interest) {
        if (interest instanceof RemoteInterest remote) {
            boolean isServed = peer.hub == null || peer.hub.forwardsTo(remote.node());
            return isServed && isPropagated(subject, remote.leaf()) ? remote.count() : 0;
        } else if (interest instanceof LeafInterest behind) {
            return isPropagated(subject, behind.leaf().origin()) ? behind.count() : 0;
        }
        return interest instanceof Subscription ? 1 : 0;
    }

    /** Of one hub's interest, another hub learns only the subjects that detect loops. */
    private boolean isPropagated(String subject, String origin) {
        if (origin.isEmpty()) {
            return true;
        }
        boolean isBetweenHubs = origin.startsWith(Leaf.HUB) && peer.origin.startsWith(Leaf.HUB);
        return !Leaf.isSameCluster(origin, peer.origin)
                && !peer.isIsolated
                && (!isBetweenHubs || subject.startsWith(Leaf.LOOP_PREFIX));
    }

    /**
     * Reports changes, on any thread, until the watch is closed. Call once, and then call {@link #refresh}.
     *
     * @param onChange receives each subject and queue whose {@link #count} may have changed
     * @param onStale is called when {@link #refresh} is needed again
     */
    public Watch watch(BiConsumer<String, String> onChange, Runnable onStale) {
        changed = (subject, queue) -> {
            onChange.accept(subject, queue);
            if (queue.isEmpty() && peer.hub != null && isPrimary) {
                onChange.accept(subject, peer.clusterQueue);
            }
        };
        List<Watch> watches = List.of(
                account.watchAll(changed),
                account.watchTopology(onStale),
                router.streams().watch(account.name(), subject -> changed.accept(subject, "")));
        return () -> {
            watches.forEach(Watch::close);
            importWatches.forEach(Watch::close);
        };
    }

    /** True if another node's connection has become the primary since the last {@link #refresh}. */
    public boolean hasLostPrimary() {
        return isPrimary && peer.hub != null && !peer.hub.isPrimaryHere();
    }

    /** Follows the current imports, mappings and hub connections, and reports each subject that may have interest. */
    public void refresh() {
        isPrimary = peer.hub == null || peer.hub.isPrimaryHere();
        List<ImportedSubscriptions> found = new ArrayList<>();
        account.interest().each((subject, interest) -> {
            changed.accept(subject, interest.queue());
            if (interest instanceof SubjectImport imported && imported.answers() == null) {
                found.add(new ImportedSubscriptions(subject, imported.mapper(), router.account(imported.account())));
            }
        });
        importers = found;
        importWatches.forEach(Watch::close);
        importWatches.clear();
        for (ImportedSubscriptions importer : found) {
            importWatches.add(importer.watch(changed));
            importer.each(changed);
        }
        account.mappings().sources().forEach(subject -> changed.accept(subject, ""));
        router.streams().each(account.name(), subject -> changed.accept(subject, ""));
    }
}
