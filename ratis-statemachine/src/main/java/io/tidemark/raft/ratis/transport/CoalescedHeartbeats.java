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
 * Combines the heartbeats of many groups into one frame. For an up-to-date follower a heartbeat only shows that the
 * leader is alive, and separate heartbeats for hundreds of idle groups would overload small machines enough to cause
 * elections. Owned by the link's event loop.
 */
final class CoalescedHeartbeats {
    private final PeerLink link;

    CoalescedHeartbeats(PeerLink link) {
        this.link = link;
    }

    /** If any heartbeat is due, sends one coalesced heartbeat for all groups whose next heartbeat it can replace. */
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
            link.send(
                    Frames.encode(
                            FrameKind.COALESCED_HEARTBEAT,
                            coalescedHeartbeat.build().toByteArray()),
                    new Response(joined));
        }
    }

    private static boolean isDue(Collection<FollowerAppender> appenders, long nowNanos) {
        boolean[] due = {false};
        for (FollowerAppender appender : appenders) {
            appender.guarded(() -> due[0] |= appender.isCoalescedHeartbeatDue(nowNanos));
        }
        return due[0];
    }

    /** Handles the response to one coalesced heartbeat. */
    private static final class Response implements PeerLink.Answer {
        private final List<FollowerAppender> joined;
        private final Timestamp sentAt = Timestamp.currentTime();

        Response(List<FollowerAppender> joined) {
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
