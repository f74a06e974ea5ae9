package io.tidemark.raft.ratis.transport;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.ratis.proto.Pulse;
import io.tidemark.raft.ratis.proto.PulseAnswer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.ratis.util.Timestamp;

/**
 * One frame in the place of many heartbeats: to a follower that lacks nothing they say only that the leader lives, and
 * hundreds of idle groups would otherwise keep small machines busy until elections begin. Owned by the link's event loop.
 */
final class CoalescedHeartbeats {
    private final PeerLink link;

    CoalescedHeartbeats(PeerLink link) {
        this.link = link;
    }

    /** Sends a pulse once a heartbeat is due, for all groups whose next one it spares. */
    void beat(Collection<FollowerAppender> appenders, long nowNanos) {
        if (!isDue(appenders, nowNanos)) {
            return;
        }
        List<FollowerAppender> joined = new ArrayList<>();
        Pulse.Builder coalescedHeartbeat =
                Pulse.newBuilder().setPeer(link.peer().toString());
        for (FollowerAppender appender : appenders) {
            appender.guarded(() -> {
                if (appender.joinsCoalescedHeartbeat()) {
                    var member = appender.getServer().getMemberId();
                    coalescedHeartbeat
                            .setLeader(member.getPeerId().toString())
                            .addGroups(
                                    Frames.bytes(new GroupId(member.getGroupId().getUuid())))
                            .addTerms(appender.leaderTerm);
                    appender.coalescedHeartbeatSent();
                    joined.add(appender);
                }
            });
        }
        if (!joined.isEmpty()) {
            link.send(Frames.encode(FrameKind.PULSE, coalescedHeartbeat.build().toByteArray()), new Answer(joined));
        }
    }

    private static boolean isDue(Collection<FollowerAppender> appenders, long nowNanos) {
        boolean[] due = {false};
        for (FollowerAppender appender : appenders) {
            appender.guarded(() -> due[0] |= appender.isCoalescedHeartbeatDue(nowNanos));
        }
        return due[0];
    }

    /** What becomes of one pulse. */
    private static final class Answer implements PeerLink.Answer {
        private final List<FollowerAppender> joined;
        private final Timestamp sentAt = Timestamp.currentTime();

        Answer(List<FollowerAppender> joined) {
            this.joined = joined;
        }

        @Override
        public void arrived(byte[] payload) throws IOException {
            PulseAnswer answer = PulseAnswer.parseFrom(payload);
            if (answer.getFollowedCount() != joined.size()) {
                throw new IOException(answer.getFollowedCount() + " answers for " + joined.size() + " groups");
            }
            for (int i = 0; i < joined.size(); i++) {
                joined.get(i).coalescedHeartbeatAnswered(sentAt, answer.getFollowed(i));
            }
        }

        @Override
        public void failed(String reason) {
            joined.forEach(FollowerAppender::coalescedHeartbeatLost);
        }
    }
}
