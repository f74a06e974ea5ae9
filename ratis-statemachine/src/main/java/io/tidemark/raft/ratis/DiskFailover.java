package io.tidemark.raft.ratis;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.ratis.disk.DiskStallDetector;
import io.tidemark.raft.ratis.replica.Backoff;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a group's leadership to another member while this node's disk is stalled or full, because a majority can store
 * entries without this node. A member whose own disk is full declines. Used by one thread at a time.
 */
final class DiskFailover {
    private static final Logger LOG = LoggerFactory.getLogger(DiskFailover.class);

    private final GroupId id;
    private final String name;
    private final RatisHost host;
    private final DiskStallDetector stall = new DiskStallDetector();

    /**
     * Paces repeated requests to the other members while the disk is full: a member that accepts may still lose its
     * election.
     */
    private Backoff search = new Backoff();

    DiskFailover(GroupId id, String name, RatisHost host) {
        this.id = id;
        this.name = name;
        this.host = host;
    }

    /** @param division must be the leader and have an open log */
    void check(Division division, long nowNanos) {
        long flushed = division.getRaftLog().getFlushIndex();
        boolean isBehind = flushed < division.getRaftLog().getNextIndex() - 1;
        if (!host.isDiskFull()) {
            search = new Backoff();
        }
        boolean isSearchDue = host.isDiskFull() && search.begin(nowNanos);
        List<DiskStallDetector.Follower> followers = isBehind || isSearchDue ? followers(division) : List.of();
        DiskStallDetector.Follower successor = stall.successor(flushed, followers, nowNanos);
        if (successor != null) {
            LOG.warn(
                    "this node's disk hangs, another one shall lead group={} name={} written={} successor={}",
                    id,
                    name,
                    flushed,
                    successor.peer());
            requestCampaign(division, List.of(successor));
        } else if (isSearchDue && !followers.isEmpty()) {
            LOG.info("this node's disk is full, another one may lead group={} name={}", id, name);
            requestCampaign(division, DiskStallDetector.foremostFirst(followers));
        }
    }

    /** Asks the candidates in order to start an election, until one accepts. */
    private void requestCampaign(Division division, List<DiskStallDetector.Follower> candidates) {
        host.slow().execute(() -> {
            for (DiskStallDetector.Follower candidate : candidates) {
                TermIndex last = division.getRaftLog().getTermIndex(candidate.matchIndex());
                if (last != null && host.calls().requestCampaign(id, candidate.peer(), last)) {
                    return;
                }
            }
        });
    }

    /** The other voters; empty while the members change. */
    private static List<DiskStallDetector.Follower> followers(Division current) {
        long[] matches = current.getInfo().getFollowerMatchIndices();
        Set<PeerId> voters = current.getRaftConf().getCurrentPeers(RaftPeerRole.FOLLOWER).stream()
                .map(peer -> PeerId.parse(peer.getId().toString()))
                .collect(Collectors.toSet());
        List<ServerRpcProto> known =
                current.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
        boolean isStable =
                current.getRaftConf().getPreviousPeers(RaftPeerRole.FOLLOWER).isEmpty();
        if (!isStable || matches == null || matches.length != known.size()) {
            return List.of();
        }
        List<DiskStallDetector.Follower> followers = new ArrayList<>();
        for (int i = 0; i < matches.length; i++) { // Both list the appenders in the same order.
            PeerId peer = PeerId.parse(known.get(i).getId().getId().toStringUtf8());
            if (voters.contains(peer)) {
                followers.add(new DiskStallDetector.Follower(peer, matches[i]));
            }
        }
        return followers;
    }
}
