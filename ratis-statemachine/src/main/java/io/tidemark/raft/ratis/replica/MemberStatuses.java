package io.tidemark.raft.ratis.replica;

import io.tidemark.raft.GroupStatus;
import io.tidemark.raft.Leadership;
import io.tidemark.raft.Leadership.Role;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer.Division;

/** Computes the replication status of a group's members, as seen by the local member. Thread-safe. */
public final class MemberStatuses {
    private static final long CURRENT_LAG_MAX = 16;
    private static final long OFFLINE_AFTER_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** A follower that lacks committed entries and accepts none for this long isn't current, however small its lag. */
    private static final long STALLED_AFTER_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A lagging follower's match index, and since when it has been unchanged. */
    private record Waiting(long matchIndex, long sinceNanos) {}

    private final Map<String, Waiting> waiting = new ConcurrentHashMap<>();

    /** @param isWell whether the local member has a leader and accepts its entries */
    public List<GroupStatus.Member> of(Division current, Leadership now, PeerId viewer, boolean isWell) {
        // The role info and the match indexes list the followers in the same order, that of the appenders.
        Map<String, Long> matched = new HashMap<>();
        Map<String, Long> active = new HashMap<>();
        long[] matches = Objects.requireNonNullElse(current.getInfo().getFollowerMatchIndices(), new long[0]);
        long[] nexts = Objects.requireNonNullElse(current.getInfo().getFollowerNextIndices(), new long[0]);
        int place = 0;
        for (ServerRpcProto follower :
                current.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList()) {
            String id = follower.getId().getId().toStringUtf8();
            active.put(id, TimeUnit.MILLISECONDS.toNanos(follower.getLastRpcElapsedTimeMs()));
            if (place < Math.min(matches.length, nexts.length)) {
                // Ratis never lowers a match index, even if the follower has lost entries.
                matched.put(id, Math.min(matches[place], nexts[place] - 1));
            }
            place++;
        }
        waiting.keySet().retainAll(matched.keySet());
        boolean leads = now.role() == Role.LEADER || now.role() == Role.ELECTED;
        long commit = current.getRaftLog().getLastCommittedIndex();
        List<GroupStatus.Member> members = new ArrayList<>();
        for (RaftPeerRole role : List.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)) {
            for (RaftPeer peer : current.getRaftConf().getCurrentPeers(role)) {
                String id = peer.getId().toString();
                boolean self = id.equals(viewer.toString());
                Peer member = RatisCalls.peer(peer, role);
                if (!leads) {
                    boolean reached = isWell
                            && now.leader() != null
                            && (self || member.id().equals(now.leader()));
                    members.add(new GroupStatus.Member(member, reached, false, 0, -1));
                    continue;
                }
                long match = self ? commit : matched.getOrDefault(id, -1L);
                long lag = Math.max(0, commit - match);
                long silentNanos = self ? 0 : active.getOrDefault(id, Long.MAX_VALUE);
                boolean offline = silentNanos > OFFLINE_AFTER_NANOS;
                boolean isCurrent =
                        !isStalled(id, match, lag) && !offline && lag <= CURRENT_LAG_MAX && (self || match >= 0);
                members.add(new GroupStatus.Member(member, isCurrent, offline, lag, silentNanos));
            }
        }
        return members;
    }

    private boolean isStalled(String id, long match, long lag) {
        if (lag == 0) {
            waiting.remove(id);
            return false;
        }
        long nowNanos = System.nanoTime();
        Waiting since = waiting.merge(
                id, new Waiting(match, nowNanos), (known, fresh) -> known.matchIndex == match ? known : fresh);
        return nowNanos - since.sinceNanos > STALLED_AFTER_NANOS;
    }
}
