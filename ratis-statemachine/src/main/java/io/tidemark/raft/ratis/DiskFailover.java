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
 * Has another member lead a group while this node's disk hangs or is full: a majority can store without it. One that is full
 * itself declines. One thread at a time.
 */
final class DiskFailover {
    private static final Logger LOG = LoggerFactory.getLogger(DiskFailover.class);

    private final GroupId id;
    private final String name;
    private final RatisHost host;
    private final DiskStallDetector stall = new DiskStallDetector();

    /** When the others are asked again whether they have room: one that agrees may still lose its election. */
    private Backoff search = new Backoff();

    DiskFailover(GroupId id, String name, RatisHost host) {
        this.id = id;
        this.name = name;
        this.host = host;
    }

    /** @param division that leads, with an open log */
    void look(Division division, long nowNanos) {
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
            letStand(division, List.of(successor));
        } else if (isSearchDue && !followers.isEmpty()) {
            LOG.info("this node's disk is full, another one may lead group={} name={}", id, name);
            letStand(division, DiskStallDetector.foremostFirst(followers));
        }
    }

    /** The first one that agrees. */
    private void letStand(Division division, List<DiskStallDetector.Follower> candidates) {
        host.slow().execute(() -> {
            for (DiskStallDetector.Follower candidate : candidates) {
                TermIndex last = division.getRaftLog().getTermIndex(candidate.matchIndex());
                if (last != null && host.calls().letStand(id, candidate.peer(), last)) {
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
        for (int i = 0; i < matches.length; i++) { // Both list the appenders, in one order.
            PeerId peer = PeerId.parse(known.get(i).getId().getId().toStringUtf8());
            if (voters.contains(peer)) {
                followers.add(new DiskStallDetector.Follower(peer, matches[i]));
            }
        }
        return followers;
    }
}
