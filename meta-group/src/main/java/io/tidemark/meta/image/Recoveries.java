package io.tidemark.meta.image;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The cluster's record of lost nodes, and of the groups that are being recovered without them.
 *
 * @param generation the number of the meta group's last recovery; 0 if it has had none
 * @param lost the stores that were declared lost
 */
public record Recoveries(long generation, Set<PeerId> lost, Map<GroupId, GroupRecovery> pending) {
    public static final Recoveries NONE = new Recoveries(0, Set.of(), Map.of());

    public Recoveries {
        lost = Collections.unmodifiableSet(new TreeSet<>(lost));
        TreeMap<GroupId, GroupRecovery> sorted = new TreeMap<>(Comparator.comparing(GroupId::toString));
        sorted.putAll(pending);
        pending = Collections.unmodifiableMap(sorted);
    }

    /** Whether a store of the node with this name was declared lost. */
    public boolean isLost(String node) {
        return lost.stream().anyMatch(peer -> peer.node().equals(node));
    }
}
