package io.tidemark.raft.ratis.transport;

import io.tidemark.raft.GroupId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.PatchedDivision;

/**
 * Starts elections without waiting for the timeout when a leader's connection closes, as it does when the leader's
 * process dies. The followers campaign one after another. If the leader is in fact alive, the members that still hear
 * from it reject the pre-vote, so the term doesn't change.
 */
final class EarlyElections {

    /** Time for the other followers to notice that their connections have closed. */
    private static final long FIRST_MILLIS = 20;
    /** Time for one candidate's election. */
    private static final long TURN_MILLIS = 150;

    private EarlyElections() {}

    /** Any thread. */
    static void without(RaftPeerId leader, LocalMembers localMembers) {
        after(
                0,
                localMembers,
                () -> localMembers.server().getGroupIds().forEach(group -> doubt(leader, group, localMembers)));
    }

    private static void doubt(RaftPeerId leader, RaftGroupId group, LocalMembers localMembers) {
        PatchedDivision division = localMembers.division(new GroupId(group.getUuid()));
        if (division != null && division.doubt(leader) && localMembers.votes().mayTakeOver()) {
            after(FIRST_MILLIS + TURN_MILLIS * turn(division, leader), localMembers, division::campaignIfInDoubt);
        }
    }

    /** The order differs per group, so that leadership is spread over the nodes. */
    private static int turn(RaftServer.Division division, RaftPeerId leader) {
        List<String> left = division.getRaftConf().getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .filter(voter -> !voter.equals(leader))
                .map(RaftPeerId::toString)
                .sorted()
                .toList();
        long place = left.indexOf(division.getId().toString());
        return Math.floorMod(
                place + division.getMemberId().getGroupId().getUuid().hashCode(), Math.max(1, left.size()));
    }

    private static void after(long millis, LocalMembers localMembers, Runnable task) {
        CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, localMembers.blockingExecutor())
                .execute(task);
    }
}
