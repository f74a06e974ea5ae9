package org.apache.ratis.server.impl;

import static org.apache.ratis.server.impl.PrivateFields.field;
import static org.apache.ratis.server.impl.PrivateFields.set;
import static org.apache.ratis.server.impl.PrivateFields.value;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto.LogEntryBodyCase;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * A division of Ratis 3.3.0 with its defects mended; docs/ratis.md lists each with its test. The term, the vote, the role and
 * the log change only under the division's monitor.
 */
public final class PatchedDivision extends RaftServerImpl {
    private static final Field UPDATER_STATE = field(StateMachineUpdater.class, "state");
    private static final Field LAST_HEARD = field(FollowerState.class, "lastRpcTime");
    private static final Field LIFE_CYCLE = field(RaftServerImpl.class, "lifeCycle");
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    /** The configuration that Ratis is shown while this thread decides on an unknown candidate with a newer log. */
    private static final ThreadLocal<@Nullable Shown> ONLY_CANDIDATE = new ThreadLocal<>();

    private record Shown(RaftServerImpl division, RaftConfigurationImpl configuration) {}

    private final LongSupplier electionMillis;
    private volatile @Nullable StateMachineUpdater updater;

    /** Complete once all appends so far have reached the disk or failed. Guarded by the monitor. */
    private CompletableFuture<?> written = DONE;

    PatchedDivision(RaftGroup group, StateMachine machine, RaftServerProxy server, LongSupplier electionMillis)
            throws IOException {
        super(group, machine, server, StartupOption.RECOVER);
        this.electionMillis = electionMillis;
    }

    @Override
    boolean start() throws IOException {
        boolean isStarted = super.start();
        updater = getState().getStateMachineUpdater();
        ApplySignal.install(getState().getStateMachineUpdater());
        return isStarted;
    }

    /**
     * Checks and appends in one step: Ratis releases the monitor between the two, and would then truncate the entries of a
     * leader that was elected meanwhile. It also acknowledges repeated entries that are still only in memory.
     */
    @Override
    public synchronized CompletableFuture<AppendEntriesReplyProto> appendEntriesAsync(AppendEntriesRequestProto request)
            throws IOException {
        int count = request.getEntriesCount();
        // Without a previous entry, Ratis commits one entry more than the request has checked.
        long checked = count > 0
                ? request.getEntries(count - 1).getIndex()
                : request.hasPreviousLog() ? request.getPreviousLog().getIndex() : -1;
        AppendEntriesRequestProto bounded = request.getLeaderCommit() > checked
                ? request.toBuilder().setLeaderCommit(checked).build()
                : request;
        if (count == 0) {
            return super.appendEntriesAsync(bounded);
        }
        TermIndex last = TermIndex.valueOf(request.getEntries(count - 1));
        CompletableFuture<AppendEntriesReplyProto> reply =
                getRaftLog().contains(last) ? repeat(bounded, last) : super.appendEntriesAsync(bounded);
        CompletableFuture<AppendEntriesReplyProto> ordered = written.thenCompose(earlier -> reply);
        written = ordered.handle((done, thrown) -> null);
        return ordered;
    }

    /** Takes entries that the log holds already as a heartbeat: Ratis would forget the configurations after them. */
    private CompletableFuture<AppendEntriesReplyProto> repeat(AppendEntriesRequestProto request, TermIndex last)
            throws IOException {
        return super.appendEntriesAsync(request.toBuilder()
                        .clearEntries()
                        .setPreviousLog(last.toProto())
                        .build())
                .thenApply(reply -> reply.getResult() != AppendResult.SUCCESS
                        ? reply
                        : reply.toBuilder()
                                .setMatchIndex(last.getIndex())
                                .setNextIndex(last.getIndex() + 1)
                                .build());
    }

    /** Comes before the truncation, which an exception prevents. */
    @Override
    void notifyTruncatedLogEntry(LogEntryProto entry) {
        if (entry.getIndex() <= getRaftLog().getLastCommittedIndex()) {
            throw new IllegalStateException(
                    getMemberId() + ": committed entry " + entry.getIndex() + " isn't truncated");
        }
        super.notifyTruncatedLogEntry(entry);
    }

    /** Nobody waits for the former role's thread: the caller holds the monitor, which that thread may need. */
    @Override
    synchronized CompletableFuture<Void> changeToFollowerAndPersistMetadata(
            long term, boolean allowListener, Object reason) throws IOException {
        super.changeToFollowerAndPersistMetadata(term, allowListener, reason);
        return DONE;
    }

    /** Ratis takes the configuration from each notice, also from a late one and from one that it refuses. */
    @Override
    public synchronized InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
            throws IOException {
        boolean isLate = request.getLeaderTerm() < getInfo().getCurrentTerm()
                || request.getLastRaftConfigurationLogEntryProto().getIndex()
                        < getRaftConf().getLogEntryIndex();
        InstallSnapshotReplyProto reply = super.installSnapshot(
                isLate
                        ? request.toBuilder()
                                .clearLastRaftConfigurationLogEntryProto()
                                .build()
                        : request);
        if (reply.getResult() == InstallSnapshotResult.SNAPSHOT_INSTALLED) {
            written = DONE; // Ratis has dropped the writes that were queued.
        }
        return reply;
    }

    /**
     * A member votes whatever its own configuration says: the candidate may have a later one, and be no majority without it.
     * Ratis refuses if this member listens or is still being added, and if it doesn't know the candidate.
     */
    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        TermIndex theirs = TermIndex.valueOf(request.getCandidateLastEntry());
        RequestVoteRequestProto.Builder shown = request.toBuilder();
        synchronized (this) {
            ((LifeCycle) value(LIFE_CYCLE, this))
                    .compareAndTransition(LifeCycle.State.STARTING, LifeCycle.State.RUNNING);
            if (isRunning()
                    && (getInfo().isListener()
                            || getInfo().isFollower()
                                    && getRole().getFollowerState().isEmpty())) {
                follow("a candidate counts on its vote");
            }
            if (isLeavingAndRedundant(theirs)) {
                shown.setCandidateLastEntry(getState().getLastEntry().toProto());
            } else if (!getRaftConf().containsInConf(candidate)
                    && ServerState.compareLog(getState().getLastEntry(), theirs) < 0) {
                RaftPeer peer = RaftPeer.newBuilder().setId(candidate).build();
                ONLY_CANDIDATE.set(new Shown(
                        this,
                        RaftConfigurationImpl.newBuilder()
                                .setConf(List.of(peer))
                                .build()));
            }
        }
        try {
            return super.requestVote(shown.build());
        } finally {
            ONLY_CANDIDATE.remove();
        }
    }

    /**
     * Whether this member's log needn't be compared. Ratis lets no member stand that is being removed, so with the longest log
     * it would block all elections. If it leaves an even number of voters, the rest of any majority of those is a majority of the
     * remaining ones, and holds each committed entry. The candidate has to count by that configuration, too.
     */
    private boolean isLeavingAndRedundant(TermIndex candidateLast) {
        RaftConfigurationImpl known = getRaftConf();
        if (known.containsInConf(getId())
                || !known.containsInOldConf(getId())
                || known.getOldConf().size() % 2 != 0
                || !getRaftLog().contains(candidateLast)
                || candidateLast.getIndex() < getRaftLog().getLastCommittedIndex()) {
            return false;
        }
        long first = candidateLast.getIndex() + 1;
        return first >= known.getLogEntryIndex()
                || Arrays.stream(getRaftLog().getEntries(first, known.getLogEntryIndex()))
                        .noneMatch(entry -> entry.getLogEntryBodyCase() == LogEntryBodyCase.CONFIGURATIONENTRY);
    }

    @Override
    public RaftConfigurationImpl getRaftConf() {
        Shown forVote = ONLY_CANDIDATE.get();
        return forVote != null && forVote.division.equals(this) ? forVote.configuration : super.getRaftConf();
    }

    /** Starts a new election timer. */
    private void follow(String reason) {
        getRole().shutdownFollowerState();
        getRole().transitionRole(RaftPeerRole.FOLLOWER);
        getRole().startFollowerState(this, reason);
    }

    @Override
    @SuppressWarnings("NullAway") // For Ratis, null is no leader.
    synchronized void changeToCandidate(boolean isForced) {
        if (!getRaftConf().containsInConf(getId())) {
            getState().setLeader(null, "a timeout");
            follow("it has no vote for itself"); // Ratis would close it, and it couldn't vote for others.
            return;
        }
        getRole().setLeaderElectionPause(true); // Ratis starts no election of its own.
        super.changeToCandidate(isForced);
        Candidacy.start(this, isForced);
    }

    /**
     * While a listener becomes a voter, both configurations name it, in different roles. Ratis would give it two appenders and
     * fail half way, as a leader that leads nobody. So it counts as a voter alone.
     */
    @Override
    synchronized void changeToLeader() {
        RaftConfigurationImpl known = getRaftConf();
        Collection<RaftPeer> voters = known.getAllPeers(RaftPeerRole.FOLLOWER);
        Collection<RaftPeer> listened = known.getPreviousPeers(RaftPeerRole.LISTENER);
        List<RaftPeer> listening =
                listened.stream().filter(peer -> !voters.contains(peer)).toList();
        if (listening.size() < listened.size()) {
            getState().truncate(known.getLogEntryIndex());
            getState()
                    .setRaftConf(RaftConfigurationImpl.newBuilder()
                            .setLogEntryIndex(known.getLogEntryIndex())
                            .setConf(
                                    known.getCurrentPeers(RaftPeerRole.FOLLOWER),
                                    known.getCurrentPeers(RaftPeerRole.LISTENER))
                            .setOldConf(known.getPreviousPeers(RaftPeerRole.FOLLOWER), listening)
                            .build());
        }
        super.changeToLeader();
        removeAppendersOfFormerMembers();
    }

    /**
     * A new leader completes a removal with its first entry, and keeps the appender of that member. Adding the member again
     * would fail, and so would each change after it.
     */
    private void removeAppendersOfFormerMembers() {
        LeaderStateImpl leader = getRole().getLeaderStateNonNull();
        leader.getLogAppenders()
                .filter(appender -> !getRaftConf()
                        .containsInConf(appender.getFollowerId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER))
                .forEach(leader::restart); // Ratis makes no new appender for a stranger.
    }

    /** Ratis' timeouts are fixed, and elect nobody if an election takes longer. The heartbeat interval stays fixed. */
    @Override
    TimeDuration getRandomElectionTimeout() {
        TimeDuration fixed = super.getRandomElectionTimeout();
        return fixed.multiply(
                1 + (double) electionMillis.getAsLong() / properties().minRpcTimeoutMs());
    }

    @Override
    int getMaxTimeoutMs() {
        return super.getMaxTimeoutMs() + (int) electionMillis.getAsLong();
    }

    /**
     * An updater that fails while another thread closes the division would spin, and that thread wait for it, for ever. Only the
     * updater's own thread may stop it: if it is the one that closes, it would find itself stopped and join itself.
     */
    @Override
    public void close() {
        super.close();
        StateMachineUpdater started = updater;
        if (started != null
                && Thread.currentThread().getName().equals(started.toString())
                && value(UPDATER_STATE, started) == StateMachineUpdater.State.EXCEPTION) {
            set(UPDATER_STATE, started, StateMachineUpdater.State.STOP);
        }
    }

    /** Resets the election timer as a heartbeat does. Does nothing unless the member follows. */
    public void heardLeader() {
        updateLastRpcTime(FollowerState.UpdateType.REQUEST_VOTE);
    }

    /** Acts as if this leader had been silent for an election timeout, until it is heard. False unless the member follows it. */
    public synchronized boolean doubt(RaftPeerId leader) {
        FollowerState follower = getRole().getFollowerState().orElse(null);
        if (follower == null
                || !getInfo().isFollower()
                || !leader.equals(getInfo().getLeaderId())) {
            return false;
        }
        set(
                LAST_HEARD,
                follower,
                Timestamp.currentTime().addTimeMs(-properties().minRpcTimeoutMs()));
        return true;
    }

    /** Starts a pre-vote, unless the member has heard a leader or given a vote lately. */
    public synchronized void standIfInDoubt() {
        FollowerState follower = getRole().getFollowerState().orElse(null);
        if (follower != null
                && isRunning()
                && getInfo().isFollower()
                && !follower.isCurrentLeaderValid()
                && follower.getOutstandingOp() == 0) {
            changeToCandidate(false);
        }
    }
}
