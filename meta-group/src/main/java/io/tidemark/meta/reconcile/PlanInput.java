package io.tidemark.meta.reconcile;

import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.leader.PlacementPolicy;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.GroupStatus;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The input for a reconciliation plan.
 *
 * @param upToDate whether the image has caught up with the leader's at least once since this node started. Only then is
 *     a group that isn't on disk created, because an older image may show a stream that has since been deleted,
 *     destroyed and forgotten
 * @param running the stream groups that run on this node
 * @param onDisk the groups for which this node holds data, except the meta group
 * @param damaged those of them that can't run
 * @param led the groups that this node leads and that have no membership change in progress, with their members
 * @param whole the led groups that were split off for one stream and whose initial members have all started
 * @param live names of the reachable nodes, including this one
 * @param leaving names of the nodes that are shutting down, and so get no new replicas
 */
record PlanInput(
        MetaImage image,
        boolean upToDate,
        PeerId self,
        Set<GroupId> running,
        Set<GroupId> onDisk,
        Set<GroupId> damaged,
        Map<GroupId, List<Peer>> led,
        Set<GroupId> whole,
        Set<String> live,
        Set<String> leaving,
        PlacementPolicy policy,
        MetaMembers meta) {

    /**
     * The meta group as this node sees it.
     *
     * @param leads whether this node is its leader; if not, the members are irrelevant
     * @param absent the members that haven't answered the leader for a long time
     */
    record MetaMembers(GroupId id, boolean leads, List<Peer> members, Set<PeerId> absent) {
        /** Longer than a restart takes. */
        private static final long ABSENT_AFTER_NANOS = TimeUnit.SECONDS.toNanos(30);

        static MetaMembers of(GroupId id, boolean leads, List<GroupStatus.Member> members) {
            return new MetaMembers(
                    id,
                    leads,
                    members.stream().map(GroupStatus.Member::peer).toList(),
                    members.stream()
                            .filter(member -> member.activeNanos() > ABSENT_AFTER_NANOS)
                            .map(member -> member.peer().id())
                            .collect(Collectors.toSet()));
        }
    }

    /** The nodes that may get new replicas. */
    Set<String> staying() {
        return live.stream().filter(node -> !leaving.contains(node)).collect(Collectors.toSet());
    }
}
