package io.tidemark.gateway.route;

import io.tidemark.meta.bootstrap.Announcement;
import io.tidemark.meta.bootstrap.Announcement.Standing;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.recovery.Fence;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decides which nodes may link to this one. Any thread. */
final class LinkPolicy {
    private final String clusterName;
    private final LinkTable links;
    private volatile Function<Announcement, Optional<String>> admission = theirs -> Optional.empty();

    private volatile Supplier<Fence.State> fence = () -> Fence.State.NONE;

    LinkPolicy(String clusterName, LinkTable links) {
        this.clusterName = clusterName;
        this.links = links;
    }

    /** Sets an additional check, which may return a reason to refuse a node. */
    void admission(Function<Announcement, Optional<String>> refusalReason) {
        admission = refusalReason;
    }

    void fence(Supplier<Fence.State> current) {
        fence = current;
    }

    Fence.State fence() {
        return fence.get();
    }

    /** Whether the node belongs to this cluster and was declared lost. */
    boolean isFenced(Announcement theirs) {
        Announcement mine = links.mine();
        return mine != null
                && !theirs.clusterId().isEmpty()
                && theirs.clusterId().equals(mine.clusterId())
                && fence.get().excludes(theirs.id()::equals, theirs.generation());
    }

    /** Returns the reason to refuse the node; null to accept it. */
    @Nullable
    String refusalReason(String theirClusterName, Announcement theirs) {
        if (!theirClusterName.equals(clusterName)) {
            return "cluster name " + theirClusterName + " isn't " + clusterName;
        }
        if (isFenced(theirs)) {
            return "node " + theirs.id().node() + " was declared lost, and the cluster has continued without it";
        }
        Announcement mine = links.mine();
        if (mine != null && !theirs.levels().overlaps(mine.levels())) {
            return "node " + theirs.id().node() + " speaks " + theirs.levels() + ", node "
                    + mine.id().node() + " " + mine.levels() + ": stop all nodes, and start the new build on each";
        }
        if (mine != null
                && mine.standing() == Standing.MEMBER
                && theirs.standing() == Standing.MEMBER
                && !mayBeOne(mine, theirs)) {
            return "cluster " + theirs.clusterId() + " isn't " + mine.clusterId();
        }
        return links.isNameTaken(theirs, LinkMaintainer::isAlive)
                ? nameTaken(theirs.id())
                : admission.apply(theirs).orElse(null);
    }

    private static String nameTaken(PeerId id) {
        return "a node " + id.node()
                + " runs already, and this isn't its process. Give this one another server_name and a"
                + " store directory of its own, or stop the other first";
    }

    /** False if the two nodes belong to different clusters. */
    static boolean mayBeOne(Announcement one, Announcement other) {
        return one.clusterId().isEmpty()
                || other.clusterId().isEmpty()
                || one.clusterId().equals(other.clusterId());
    }
}
