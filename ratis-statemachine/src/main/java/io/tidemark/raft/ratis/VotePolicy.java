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
 * Decides from the state of this node's disk whether its members may vote, campaign and follow a leader. Thread-safe.
 *
 * @param groups the members that run on this node; only read here
 */
record VotePolicy(
        Map<GroupId, RatisGroup<?, ?, ?>> groups,
        GroupFiles files,
        HostTiming timing,
        DiskReserve reserve,
        StaleDirectoryDetector staleDetector,
        ClusterFacts cluster)
        implements VoteStore {
    @Override
    public void syncTermAndVote(GroupId group) throws IOException {
        timing.sync(files.log(group));
    }

    @Override
    public boolean mayTakeOver() {
        return !reserve.isFull();
    }

    @Override
    public void checkMayVote(GroupId id) throws IOException {
        RatisGroup<?, ?, ?> group = groups.get(id);
        if (group != null && (staleDetector.mayLack(id) || group.hasLostLogEnd()) && !group.hasCaughtUp()) {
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
        RatisGroup<?, ?, ?> group = staleDetector.isOutdated() ? groups.get(id) : null;
        return group == null
                || cluster.featureLevel() < 7
                || !staleDetector.mayLack(id)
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
        if (needsAllVoters(id)) { // No later leader can have been elected without this member's vote.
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

    /**
     * A replica that is known to be wrong campaigns only if no other leader was elected, because it may have the
     * longest log.
     */
    @Override
    public void checkMayCampaign(GroupId id) throws IOException {
        RatisGroup<?, ?, ?> group = groups.get(id);
        if (group != null && group.audit().hasLost() && group.raftTrouble().isEmpty()) {
            throw new IOException("a replica that differs from the others lets them stand first");
        }
        VoteStore.super.checkMayCampaign(id);
    }

    @Override
    public boolean needsAllVoters(GroupId id) {
        RatisGroup<?, ?, ?> group = groups.get(id);
        return group != null && group.voters().stream().allMatch(voters -> !voters.isEmpty() && voters.size() <= 2);
    }

    /** Records each member's progress and, on a stale copy, which members have caught up. The next start uses both. */
    void noteProgress() {
        groups.forEach((id, group) -> {
            group.noteLogEnd();
            if (staleDetector.mayLack(id) && group.hasCaughtUp()) {
                staleDetector.caughtUp(id);
            }
        });
    }
}
