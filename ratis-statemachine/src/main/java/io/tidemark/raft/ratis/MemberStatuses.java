package io.tidemark.raft.ratis;

import io.tidemark.raft.GroupStatus;
import io.tidemark.raft.Leadership;
import io.tidemark.raft.Leadership.Role;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer.Division;

/** How far a group's members are, as one of them sees it. */
final class MemberStatuses {
    private static final long CURRENT_LAG_MAX = 16;
    private static final long OFFLINE_AFTER_NANOS = TimeUnit.SECONDS.toNanos(3);

    private MemberStatuses() {}

    static List<GroupStatus.Member> of(Division current, Leadership now, PeerId viewer) {
        // Followers stand in the same order in the role's info and among the match indices: both list the appenders.
        Map<String, Long> matched = new HashMap<>();
        Map<String, Long> active = new HashMap<>();
        long[] matches = current.getInfo().isLeader() ? current.getInfo().getFollowerMatchIndices() : new long[0];
        int place = 0;
        for (ServerRpcProto follower :
                current.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList()) {
            String id = follower.getId().getId().toStringUtf8();
            active.put(id, TimeUnit.MILLISECONDS.toNanos(follower.getLastRpcElapsedTimeMs()));
            if (place < matches.length) {
                matched.put(id, matches[place++]);
            }
        }
        boolean leads = now.role() == Role.LEADER || now.role() == Role.ELECTED;
        long commit = current.getRaftLog().getLastCommittedIndex();
        List<GroupStatus.Member> members = new ArrayList<>();
        for (RaftPeerRole role : List.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)) {
            for (RaftPeer peer : current.getRaftConf().getCurrentPeers(role)) {
                String id = peer.getId().toString();
                boolean self = id.equals(viewer.toString());
                Peer member = RatisCalls.peer(peer, role);
                if (!leads) {
                    boolean reached = self || member.id().equals(now.leader());
                    members.add(new GroupStatus.Member(member, reached, false, 0, -1));
                    continue;
                }
                long lag = self ? 0 : Math.max(0, commit - matched.getOrDefault(id, -1L));
                long silentNanos = self ? 0 : active.getOrDefault(id, Long.MAX_VALUE);
                boolean offline = silentNanos > OFFLINE_AFTER_NANOS;
                members.add(
                        new GroupStatus.Member(member, !offline && lag <= CURRENT_LAG_MAX, offline, lag, silentNanos));
            }
        }
        return members;
    }
}
