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
 * A Ratis 3.3.0 division with fixes for its defects; docs/ratis.md lists each defect with its test. The term, the vote,
 * the role and the log change only under the division's monitor.
 */
public final class PatchedDivision extends RaftServerImpl {
    private static final Field UPDATER_STATE = field(StateMachineUpdater.class, "state");
    private static final Field LAST_HEARD = field(FollowerState.class, "lastRpcTime");
    private static final Field LIFE_CYCLE = field(RaftServerImpl.class, "lifeCycle");
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    /**
     * The configuration that Ratis sees while this thread handles a vote request from an unknown candidate with a newer
     * log.
     */
    private static final ThreadLocal<@Nullable Shown> ONLY_CANDIDATE = new ThreadLocal<>();

    private record Shown(RaftServerImpl division, RaftConfigurationImpl configuration) {}

    private final LongSupplier electionMillis;
    private volatile @Nullable StateMachineUpdater updater;

    /** Completes once all appends so far have reached the disk or failed. Guarded by the monitor. */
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
     * Checks and appends atomically. Ratis releases the monitor between the two steps, and could then truncate the
     * entries of a leader elected in between. Ratis also acknowledges resent entries that are still only in memory.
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

    /**
     * Treats entries that the log already has as a heartbeat; Ratis would otherwise forget the configurations after
     * them.
     */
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

    /** Called before the truncation, so an exception here prevents it. */
    @Override
    void notifyTruncatedLogEntry(LogEntryProto entry) {
        if (entry.getIndex() <= getRaftLog().getLastCommittedIndex()) {
            throw new IllegalStateException(
                    getMemberId() + ": committed entry " + entry.getIndex() + " isn't truncated");
        }
        super.notifyTruncatedLogEntry(entry);
    }

    /** Doesn't wait for the previous role's thread: the caller holds the monitor, which that thread may need. */
    @Override
    synchronized CompletableFuture<Void> changeToFollowerAndPersistMetadata(
            long term, boolean allowListener, Object reason) throws IOException {
        super.changeToFollowerAndPersistMetadata(term, allowListener, reason);
        return DONE;
    }

    /** Ratis adopts the configuration from every install notification, even from a stale one or one that it rejects. */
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
     * A member votes regardless of its own configuration: the candidate may have a later configuration, and may need
     * this vote for a majority. Ratis would refuse if this member is a listener or is still being added, or if it
     * doesn't know the candidate.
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
     * Whether the log comparison can be skipped for this member. Ratis doesn't let a member campaign while it is being
     * removed, so such a member with the longest log would block all elections. If the old configuration has an even
     * number of voters, any majority of them minus this member is a majority of the remaining voters, and has every
     * committed entry. The candidate must be using that configuration too.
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
    @SuppressWarnings("NullAway") // Ratis uses null for no leader.
    synchronized void changeToCandidate(boolean isForced) {
        if (!getRaftConf().containsInConf(getId())) {
            getState().setLeader(null, "a timeout");
            follow("it has no vote for itself"); // Ratis would close the member, which then couldn't vote for others.
            return;
        }
        getRole().setLeaderElectionPause(true); // Keeps Ratis from starting its own election.
        super.changeToCandidate(isForced);
        Candidacy.start(this, isForced);
    }

    /**
     * While a listener is being promoted to voter, the old and new configurations list it in different roles. Ratis
     * would create two appenders for it and fail halfway, leaving a leader that replicates to no follower. The member
     * is therefore treated only as a voter.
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
        // A member that is closing does not become the leader.
        getRole().getLeaderState().ifPresent(this::removeAppendersOfFormerMembers);
    }

    /**
     * A new leader completes a pending removal with its first entry, but keeps the removed member's appender. Adding
     * the member again would fail, and so would every later membership change.
     */
    private void removeAppendersOfFormerMembers(LeaderStateImpl leader) {
        leader.getLogAppenders()
                .filter(appender -> !getRaftConf()
                        .containsInConf(appender.getFollowerId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER))
                .forEach(leader::restart); // Ratis creates no new appender for a non-member.
    }

    /**
     * Ratis' timeouts are fixed, so no leader is elected if an election takes longer. This scales them; the heartbeat
     * interval stays fixed.
     */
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
     * If the updater fails while another thread is closing the division, the updater would spin and that thread would
     * wait for it forever. Only the updater's own thread may mark it as stopped: otherwise, when the updater itself
     * closes the division, it would find itself stopped and join itself.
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

    /** Resets the election timer as a heartbeat does. Does nothing unless the member is a follower. */
    public void onLeaderContact() {
        updateLastRpcTime(FollowerState.UpdateType.REQUEST_VOTE);
    }

    /**
     * Treats the leader as if it had been silent for an election timeout, until its next message. Returns false unless
     * the member follows that leader.
     */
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

    /** Starts a pre-vote, unless the member has recently heard from a leader or granted a vote. */
    public synchronized void campaignIfInDoubt() {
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
