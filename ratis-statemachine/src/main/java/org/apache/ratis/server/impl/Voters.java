package org.apache.ratis.server.impl;

import java.util.Arrays;
import java.util.List;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Those whose logs count, but for the leader.
 *
 * @param leader of one term
 * @param configuration that they come from: it never changes, another one takes its place
 */
record Voters(LeaderStateImpl leader, RaftConfigurationImpl configuration, List<FollowerInfo> others) {
    static @Nullable Voters of(LeaderStateImpl leader, RaftConfigurationImpl configuration, RaftPeerId self) {
        List<FollowerInfo> others = leader.getLogAppenders()
                .map(LogAppender::getFollower)
                .filter(follower -> configuration.containsInConf(follower.getId()))
                .toList();
        boolean isComplete = configuration.containsInConf(self)
                && others.size() + 1 == configuration.getCurrentPeers().size();
        return isComplete ? new Voters(leader, configuration, others) : null;
    }

    boolean doWithout(FollowerInfo follower, long index) {
        int holding = 1;
        for (FollowerInfo other : others) {
            holding += !other.equals(follower) && other.getMatchIndex() >= index ? 1 : 0;
        }
        return 2 * holding > others.size() + 1 && others.contains(follower);
    }

    boolean mayCommit(RaftLog log) {
        return majority(log.getFlushIndex()) > log.getLastCommittedIndex();
    }

    /** The last entry that more than half of all voters have written. */
    long majority(long ownIndex) {
        long[] indices = new long[others.size() + 1];
        indices[others.size()] = ownIndex;
        for (int i = 0; i < others.size(); i++) {
            indices[i] = others.get(i).getMatchIndex();
        }
        Arrays.sort(indices);
        return indices[(indices.length - 1) / 2];
    }
}
