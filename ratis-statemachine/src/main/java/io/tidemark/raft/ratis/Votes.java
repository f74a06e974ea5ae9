package io.tidemark.raft.ratis;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.ratis.transport.VoteKeeper;
import java.io.IOException;
import java.util.Map;

/**
 * What this node's disk permits in elections. Any thread.
 *
 * @param groups the members that run on this node; only read here
 */
record Votes(Map<GroupId, RatisGroup<?, ?, ?>> groups, GroupFiles files, Disk disk, DiskReserve reserve, Runs runs)
        implements VoteKeeper {
    @Override
    public void keep(GroupId group) throws IOException {
        disk.sync(files.log(group));
    }

    @Override
    public boolean mayTakeOver() {
        return !reserve.isFull();
    }

    @Override
    public void checkMayVote(GroupId id) throws IOException {
        RatisGroup<?, ?, ?> group = groups.get(id);
        if (group != null && (runs.mayLack(id) || group.hasLostLogEnd()) && !group.hasCaughtUp()) {
            throw new IOException("a member that lacks what it has acknowledged has no vote before it has caught up");
        }
    }

    @Override
    public boolean needsAllVoters(GroupId id) {
        RatisGroup<?, ?, ?> group = groups.get(id);
        return group != null && group.voters().stream().allMatch(voters -> !voters.isEmpty() && voters.size() <= 2);
    }

    /** Notes how far the members have come, and on an older copy those that have caught up: both count at the next start. */
    void noteProgress() {
        groups.forEach((id, group) -> {
            group.noteLogEnd();
            if (runs.mayLack(id) && group.hasCaughtUp()) {
                runs.caughtUp(id);
            }
        });
    }
}
