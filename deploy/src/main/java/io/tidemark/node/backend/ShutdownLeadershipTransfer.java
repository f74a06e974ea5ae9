package io.tidemark.node.backend;

import io.tidemark.raft.GroupHost;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.GroupStatus;
import io.tidemark.raft.PeerId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers the leadership of this node's groups before shutdown, so that they needn't wait for an election timeout.
 */
final class ShutdownLeadershipTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(ShutdownLeadershipTransfer.class);

    /** The timeout for all groups together. Groups that haven't been transferred by then hold an election. */
    private static final long BOUND_SECONDS = 5;

    /** The other nodes, in the order in which their current links came up. */
    private final Set<String> bySeniority = new LinkedHashSet<>();

    /** Updates the set of linked nodes. */
    synchronized void linked(Set<String> nodes) {
        bySeniority.retainAll(nodes);
        bySeniority.addAll(nodes);
    }

    /** Returns once every group that this node leads has a new leader, if it has an eligible member. */
    void of(GroupHost host) {
        List<CompletableFuture<Void>> transfers = new ArrayList<>();
        for (GroupId id : host.onDisk()) {
            successor(host, id).ifPresent(peer -> transfers.add(handOver(host, id, peer)));
        }
        CompletableFuture.allOf(transfers.toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, BOUND_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    private Optional<PeerId> successor(GroupHost host, GroupId id) {
        return host.find(id)
                .filter(group -> group.leadership().isLeader())
                .flatMap(group -> successor(group.status(), host.self()));
    }

    /**
     * Prefers the node that has been linked longest: a node that has just started has the log, but may need seconds to
     * apply it.
     */
    synchronized Optional<PeerId> successor(GroupStatus group, PeerId leader) {
        return bySeniority.stream()
                .flatMap(node -> group.successor(leader, peer -> peer.node().equals(node)).stream())
                .findFirst()
                .or(() -> group.successor(leader, any -> true));
    }

    private static CompletableFuture<Void> handOver(GroupHost host, GroupId id, PeerId successor) {
        return host.transferLeadership(id, successor).exceptionally(failure -> {
            LOG.warn("leadership wasn't handed over group={} to={}: {}", id, successor, failure.toString());
            return null;
        });
    }
}
