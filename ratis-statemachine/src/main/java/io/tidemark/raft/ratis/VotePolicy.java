package io.tidemark.raft.ratis;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.Leadership;
import io.tidemark.raft.Leadership.Role;
import io.tidemark.raft.ratis.disk.DiskReserve;
import io.tidemark.raft.ratis.log.GroupFiles;
import io.tidemark.raft.ratis.log.StaleDirectoryDetector;
import io.tidemark.raft.ratis.transport.VoteStore;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * What this node's disk permits in elections. Any thread.
 *
 * @param groups the members that run on this node; only read here
 */
record VotePolicy(
        Map<GroupId, RatisGroup<?, ?, ?>> groups,
        GroupFiles files,
        HostTiming timing,
        DiskReserve reserve,
        StaleDirectoryDetector runs,
        ClusterFacts cluster)
        implements VoteStore {
    @Override
    public void keep(GroupId group) throws IOException {
        timing.sync(files.log(group));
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
    public void checkHasStartingState(GroupId id) throws IOException {
        RatisGroup<?, ?, ?> group = groups.get(id);
        if (group != null && group.needsSnapshot()) {
            throw new IOException("a member that has joined takes no part before it has installed a snapshot");
        }
    }

    @Override
    public void checkMayFollow(GroupId id, long term, Supplier<CompletableFuture<Long>> proof) throws IOException {
        RatisGroup<?, ?, ?> group = groups.get(id);
        if (group != null && !vouchesFor(id, term)) {
            group.leaderProof().ask(proof);
            throw new IOException("an older copy follows a leader only after that has proved its term");
        }
    }

    @Override
    public boolean vouchesFor(GroupId id, long term) {
        RatisGroup<?, ?, ?> group = runs.isOutdated() ? groups.get(id) : null;
        return group == null
                || cluster.featureLevel() < 7
                || !runs.mayLack(id)
                || group.leaderProof().isProved(term)
                || group.hasCaughtUp();
    }

    @Override
    public CompletableFuture<Long> proveTerm(GroupId id) {
        RatisGroup<?, ?, ?> group = groups.get(id);
        Leadership now = group == null ? null : group.leadership();
        if (group == null || now == null || now.role() != Role.LEADER && now.role() != Role.ELECTED) {
            return CompletableFuture.completedFuture(-1L);
        }
        if (needsAllVoters(id)) { // No later leader was elected without this one.
            return CompletableFuture.completedFuture(now.term());
        }
        return group.read().handle((view, refusal) -> {
            if (view == null) {
                return -1L;
            }
            view.close();
            return now.term();
        });
    }

    /** A replica that is known to be wrong stands only if no other one was elected: it may have the longest log. */
    @Override
    public void checkMayStand(GroupId id) throws IOException {
        RatisGroup<?, ?, ?> group = groups.get(id);
        if (group != null && group.audit().hasLost() && group.raftTrouble().isEmpty()) {
            throw new IOException("a replica that differs from the others lets them stand first");
        }
        VoteStore.super.checkMayStand(id);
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
