package org.apache.ratis.server.impl;

import static org.apache.ratis.server.impl.PrivateFields.field;
import static org.apache.ratis.server.impl.PrivateFields.set;
import static org.apache.ratis.server.impl.PrivateFields.value;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.AlreadyClosedException;
import org.apache.ratis.protocol.exceptions.AlreadyExistsException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.AutoCloseableLock;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * A division of Ratis (3.3.0) that takes a group's entries the short way: from who proposes them into the log, and from the
 * log to the state machine. Ratis' own way is made for clients elsewhere, with requests, replies, a cache of both and a
 * thread that counts majorities; for one entry at a time that costs more than all the rest. Elections, terms, votes, changes
 * of members and the log are Ratis'. The class stands in Ratis' package because the one that it extends does.
 */
public final class ShortcutDivision extends RaftServerImpl {
    /** What the division replicates. */
    public interface Machine extends StateMachine {
        /**
         * Before the entry is appended, on each member. The log's write lock is held.
         *
         * @param proposal what came with it, on the leader
         */
        void appending(LogEntryProto entry, @Nullable Object proposal);

        /** The entry is committed. One at a time, in their order. */
        void apply(LogEntryProto entry);

        /** Like {@link #apply}, for an entry that names the members. */
        void applyMembers(LogEntryProto entry);

        /** What was proposed here and isn't applied yet may never be. Called more than once. */
        void notLeading();

        /** Whether somebody waits for what a follower has applied. */
        boolean isAwaitedOnFollowers();
    }

    /** Ratis wants one in each entry, for its own cache of replies. */
    private static final ByteString NO_CLIENT = ClientId.emptyClientId().toByteString();

    /** So many committed entries wake the thread that applies them on a follower. */
    private static final int APPLIED_TOGETHER = 16;

    private static final Field DIVISIONS = field(RaftServerProxy.class, "impls");
    private static final Field DIVISION_MAP = field(RaftServerProxy.ImplMap.class, "map");
    private static final Field APPLY_SIGNAL = field(StateMachineUpdater.class, "awaitForSignal");
    private static final Field APPLY_STATE = field(StateMachineUpdater.class, "state");
    private static final Field BEAN = field(RaftServerImpl.class, "jmxAdapter");
    private static final Field LEADER_TERM = field(LeaderStateImpl.class, "currentTerm");
    private static final Field LAST_HEARD = field(FollowerState.class, "lastRpcTime");
    private static final Field INSTALLATION = field(RaftServerImpl.class, "snapshotInstallationHandler");

    private final Machine machine;
    private final ApplySignal applySignal = new ApplySignal(
            getMemberId(),
            () -> getInfo().getLastAppliedIndex() + 1 >= getRaftLog().getNextIndex());
    private final SoleVoter soleVoter = new SoleVoter(this, applySignal);
    private final SnapshotInstallationHandler installation;
    private final Object installNotices = new Object();
    private final Gate eventLoops = new Gate();
    private final Gate requests = new Gate();
    private final AtomicLong leaderCommit = new AtomicLong(RaftLog.INVALID_LOG_INDEX);
    private volatile @Nullable Voters voters;
    private volatile @Nullable StateMachineUpdater applier;

    private ShortcutDivision(RaftGroup group, Machine machine, RaftServerProxy server) throws IOException {
        super(group, machine, server, StartupOption.RECOVER);
        this.machine = machine;
        installation = (SnapshotInstallationHandler) value(INSTALLATION, this);
        set(BEAN, this, new RaftServerJmxAdapter(this) {
            /** Nobody reads it, and the first one would make each start wait for all of Java's. */
            @Override
            boolean registerMBean() {
                return false;
            }
        });
    }

    /** Opens a division in the place of the one that the server would make by itself. */
    public static void open(RaftServer server, RaftGroup group, Machine machine) throws IOException {
        RaftServerProxy proxy = (RaftServerProxy) server;
        RaftGroupId id = group.getGroupId();
        ConcurrentMap<RaftGroupId, CompletableFuture<RaftServerImpl>> divisions = divisions(proxy);
        CompletableFuture<RaftServerImpl> opened = new CompletableFuture<>();
        if (divisions.putIfAbsent(id, opened) != null) {
            throw new AlreadyExistsException("group " + id + " is open already");
        }
        try {
            proxy.addRaftPeers(group.getPeers());
            ShortcutDivision division = new ShortcutDivision(group, machine, proxy);
            opened.complete(division);
            division.start();
            division.useOwnSignal();
            if (proxy.getLifeCycleState().isClosingOrClosed()) {
                division.close();
                throw new AlreadyClosedException("the server is closed");
            }
        } catch (IOException | RuntimeException | Error e) {
            divisions.remove(id, opened);
            opened.completeExceptionally(e);
            throw e;
        }
    }

    private void useOwnSignal() {
        StateMachineUpdater updater = getState().getStateMachineUpdater();
        AwaitForSignal former = (AwaitForSignal) value(APPLY_SIGNAL, updater);
        set(APPLY_SIGNAL, updater, applySignal);
        former.signal();
        applier = updater;
    }

    @SuppressWarnings("unchecked") // As it is declared there.
    private static ConcurrentMap<RaftGroupId, CompletableFuture<RaftServerImpl>> divisions(RaftServerProxy server) {
        return (ConcurrentMap<RaftGroupId, CompletableFuture<RaftServerImpl>>)
                value(DIVISION_MAP, value(DIVISIONS, server));
    }

    /**
     * Appends an entry as the group's leader. Any thread; may wait for the log.
     *
     * @param proposal given to the {@link Machine} with the entry's place
     * @return false where this member may not append now: it doesn't lead, isn't ready to, or is handing over
     */
    public boolean append(ByteString content, Object proposal) {
        LeaderStateImpl leader;
        synchronized (this) { // Ratis' own monitor: this member goes on leading in this term meanwhile.
            leader = getRole().getLeaderState().orElse(null);
            if (leader == null || !isRunning() || !getInfo().isLeader() || !leader.isReady() || isSteppingDown()) {
                return false;
            }
            append(leader.getCurrentTerm(), content, proposal);
        }
        leader.notifySenders();
        if (!leader.isRunning()) { // It may have stopped before the entry had its place.
            machine.notLeading();
        }
        return true;
    }

    private void append(long term, ByteString content, Object proposal) {
        RaftLogBase log = (RaftLogBase) getRaftLog();
        AutoCloseableLock held = log.writeLock();
        try {
            long index = log.getNextIndex();
            LogEntryProto entry = LogEntryProto.newBuilder()
                    .setTerm(term)
                    .setIndex(index)
                    .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                            .setClientId(NO_CLIENT)
                            .setLogData(content))
                    .build();
            machine.appending(entry, proposal);
            soleVoter.proposing(index, content.size());
            log.appendEntry(entry).whenComplete((done, thrown) -> {
                if (thrown != null) {
                    closeLog(log, thrown);
                }
            });
        } finally {
            held.close();
        }
    }

    /** A leader that can't write stops its heartbeats thereby, and another one is elected. */
    private void closeLog(RaftLog log, Throwable cause) {
        LOG.error("{}: the log can't be written", getMemberId(), cause);
        try {
            log.close();
        } catch (IOException e) {
            LOG.error("{}: the log can't be closed", getMemberId(), e);
        }
    }

    /**
     * Appends what the leader sends, where it does no more than continue the log. Any thread, one at a time; may wait for the
     * log.
     *
     * @return complete once the last entry is on the disk; null where Ratis has to look at the request
     */
    public @Nullable CompletableFuture<Long> follow(
            RaftPeerId leader, long term, @Nullable TermIndex previous, List<LogEntryProto> entries) {
        RaftLogBase log = (RaftLogBase) getRaftLog();
        FollowerState follower;
        synchronized (this) { // Ratis' own monitor, which isn't held while the log may wait for the disk.
            follower = getRole().getFollowerState().orElse(null);
            if (follower == null
                    || !isRunning()
                    || !getInfo().isFollower()
                    || getState().getCurrentTerm() != term
                    || !leader.equals(getState().getLeaderId())
                    || previous == null
                    || !previous.equals(log.getLastEntryTermIndex())
                    || installation.getInProgressInstallSnapshotIndex() != RaftLog.INVALID_LOG_INDEX
                    || !entries.stream().allMatch(LogEntryProto::hasStateMachineLogEntry)) {
                return null;
            }
            follower.updateLastRpcTime(FollowerState.UpdateType.APPEND_START);
        }
        CompletableFuture<Long> written;
        try {
            written = append(entries, log);
            if (!isInTerm(term)) {
                throw new IllegalStateException("another term has begun since " + term);
            }
        } catch (RuntimeException e) {
            written = CompletableFuture.failedFuture(e);
        }
        return written.whenComplete(
                (index, thrown) -> follower.updateLastRpcTime(FollowerState.UpdateType.APPEND_COMPLETE));
    }

    /**
     * Whether an append of this term, which is in the log by now, may be acknowledged. The term was looked at before the append,
     * here as in Ratis (3.3.0): a vote for another leader may have been given in between, which didn't count the entries. One
     * that is given after this does.
     */
    public synchronized boolean isInTerm(long term) {
        return getState().getCurrentTerm() == term;
    }

    private CompletableFuture<Long> append(List<LogEntryProto> entries, RaftLogBase log) {
        CompletableFuture<Long> last = CompletableFuture.completedFuture(RaftLog.INVALID_LOG_INDEX);
        AutoCloseableLock held = log.writeLock();
        try {
            for (LogEntryProto entry : entries) {
                machine.appending(entry, null);
                last = log.appendEntry(entry);
            }
        } finally {
            held.close();
        }
        return last;
    }

    /**
     * Who asks has a configuration in which this member votes. One that listens and hasn't heard of its promotion would refuse,
     * and where the others are no majority without it, nobody could lead and tell it.
     */
    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        synchronized (this) { // Ratis' own monitor, under which roles change.
            if (getInfo().getLifeCycleState() == LifeCycle.State.RUNNING
                    && getRole().getCurrentRole() == RaftPeerRole.LISTENER) {
                String reason = "a candidate counts on its vote";
                LOG.info("{} listens no longer: {}", getMemberId(), reason);
                getRole().shutdownFollowerState();
                getRole().transitionRole(RaftPeerRole.FOLLOWER);
                getRole().startFollowerState(this, reason);
            }
        }
        return super.requestVote(request);
    }

    /**
     * While a member that listened becomes a voter, both configurations name it, in different roles. Ratis (3.3.0) would give
     * it two appenders and fail half way: a leader that leads nobody, for ever. So it counts as a voter alone.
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
    }

    /**
     * The leader has committed the entries up to this one, which this member holds as the leader does. Where nobody waits for a
     * follower to apply them, it does so once some have come together, or when Ratis' thread looks by itself, every 100 ms. To
     * wake that thread for each entry would cost as much as the entry.
     */
    public void committed(long index, long term) {
        RaftLog log = getRaftLog();
        if (index <= log.getLastCommittedIndex()) {
            return;
        }
        if (!machine.isAwaitedOnFollowers() && index - getInfo().getLastAppliedIndex() < APPLIED_TOGETHER) {
            log.updateCommitIndex(index, term, false);
            applySignal.endRest();
        } else {
            getState().updateCommitIndex(index, term, false);
        }
    }

    /**
     * A group's only voter goes on after a pause: an election would refuse its publishes for nothing. A leader that others
     * haven't answered for as long as an election takes steps down without this, whatever the reason.
     */
    @Override
    void stepDownOnJvmPause() {}

    /** On a follower, for each entry that Ratis appends: it would make a transaction of it. */
    @Override
    @SuppressWarnings("NullAway") // Ratis' log takes none for an answer.
    TransactionContext getTransactionContext(LogEntryProto entry, Boolean createNew) {
        if (createNew && entry.hasStateMachineLogEntry()) {
            machine.appending(entry, null);
        }
        return null;
    }

    @Override
    void notifyTruncatedLogEntry(LogEntryProto entry) {
        getState().truncate(entry.getIndex());
    }

    @Override
    @SuppressWarnings("NullAway") // For Ratis, null is an entry that is applied already.
    CompletableFuture<Message> applyLogToStateMachine(LogEntryProto entry) throws RaftLogIOException {
        if (entry.hasConfigurationEntry()) {
            machine.applyMembers(entry);
        }
        if (!entry.hasStateMachineLogEntry()) {
            return super.applyLogToStateMachine(entry);
        }
        machine.apply(entry);
        return null;
    }

    /**
     * Ratis syncs a new term or a vote inside this division's monitor. So an event loop takes the monitor only inside this gate,
     * having seen there that the member leads or knows its leader; who may bring a term or a vote shuts the gate first.
     */
    public Gate eventLoops() {
        return eventLoops;
    }

    /** For other members' requests, and shut before the division closes: Ratis logs each late one with a stack trace. */
    public Gate requests() {
        return requests;
    }

    /**
     * Also called by the thread that applies, when it has failed. Where another one closes the division already, Ratis (3.3.0)
     * would let the first spin and the second wait for it, for ever.
     */
    @Override
    public void close() {
        requests.shut();
        super.close();
        StateMachineUpdater updater = applier;
        if (updater != null && value(APPLY_STATE, updater) == StateMachineUpdater.State.EXCEPTION) {
            set(APPLY_STATE, updater, StateMachineUpdater.State.STOP);
        }
    }

    /** The term of a leadership, also when the member has gone on to a later one. */
    public static long termOf(LeaderState leader) {
        return (Long) value(LEADER_TERM, leader);
    }

    public Machine machine() {
        return machine;
    }

    /**
     * The leader's own log has been written up to another entry. On the log's thread, which must not wait for Ratis' monitor:
     * who holds it may wait for the log. So where a majority waits for this member, the thread that applies commits, but
     * for what a {@link SoleVoter} does here.
     */
    @Override
    void submitUpdateCommitEvent() {
        LeaderStateImpl leader = getRole().getLeaderState().orElse(null);
        if (leader != null) {
            Voters known = voters(leader);
            if (known == null || applier == null) {
                leader.submitUpdateCommitEvent();
            } else if (known.mayCommit(getRaftLog()) && !soleVoter.apply(known)) {
                applySignal.signal(() -> commit(leader));
            }
        }
    }

    /** A follower's log has been written up to another entry. */
    public void matched(LeaderState state, FollowerInfo follower) {
        LeaderStateImpl leader = (LeaderStateImpl) state;
        if (leader.isFollowerBootstrapping(follower)) {
            leader.onFollowerSuccessAppendEntries(follower);
        } else {
            commit(leader);
            getTransferLeadership().onFollowerAppendEntriesReply(follower);
        }
    }

    /** Whether the leader and the other voters are a majority that holds the entry, and nobody waits for this follower. */
    public boolean isSpare(LeaderState state, FollowerInfo follower, long index) {
        Voters known = machine.isAwaitedOnFollowers() ? null : voters((LeaderStateImpl) state);
        return known != null && known.doWithout(follower, index);
    }

    /** On the thread that has learnt of it. Where members change, more follows from a commit: that is left to Ratis. */
    private void commit(LeaderStateImpl leader) {
        RaftLog log = getRaftLog();
        Voters known = voters(leader);
        if (known != null && !known.mayCommit(log)) {
            return;
        }
        if (!eventLoops.pass(() -> leader.isRunning() && commit(leader, known))) {
            leader.submitUpdateCommitEvent();
        }
    }

    /** Under Ratis' own monitor: neither the term nor the members change meanwhile. False where they have. */
    private synchronized boolean commit(LeaderStateImpl leader, @Nullable Voters known) {
        RaftLog log = getRaftLog();
        if (known != null
                && known.configuration().equals(getRaftConf())
                && known.configuration().getLogEntryIndex() <= log.getLastCommittedIndex()
                && leader.isRunning()) {
            getState().updateCommitIndex(known.majority(log.getFlushIndex()), leader.getCurrentTerm(), true);
            return true;
        }
        return false;
    }

    /** Null while the members change. */
    private @Nullable Voters voters(LeaderStateImpl leader) {
        RaftConfigurationImpl configuration = getRaftConf();
        Voters known = voters;
        if (known == null || known.leader() != leader || !known.configuration().equals(configuration)) {
            known = configuration.isStable() ? Voters.of(leader, configuration, getId()) : null;
            voters = known;
        }
        return known;
    }

    /** Puts off the member's election as a heartbeat of its leader does. Nothing happens where it doesn't follow. */
    public void heardLeader() {
        getRole().getFollowerState().ifPresent(state -> state.updateLastRpcTime(FollowerState.UpdateType.REQUEST_VOTE));
    }

    /** A leader says that it has committed up to this entry, which this member may lack. */
    public void heardCommit(long index) {
        leaderCommit.accumulateAndGet(index, Math::max);
    }

    /** The last entry that a leader has called committed since this division was opened; -1 for none. */
    public long leaderCommit() {
        return leaderCommit.get();
    }

    /** One at a time: a leader repeats its notice over a new connection, and Ratis writes the same file for each. */
    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        synchronized (installNotices) {
            return super.installSnapshot(request);
        }
    }

    /** Acts as if this leader had been silent for an election's time-out, until it is heard. False where the member doesn't follow it. */
    public synchronized boolean doubt(RaftPeerId leader) {
        FollowerState follower = getRole().getFollowerState().orElse(null);
        if (follower == null
                || !getInfo().isFollower()
                || !leader.equals(getState().getLeaderId())) {
            return false;
        }
        set(
                LAST_HEARD,
                follower,
                Timestamp.currentTime().addTimeMs(-properties().minRpcTimeoutMs()));
        return true;
    }

    /** Asks the others whether they would vote for this member, unless it has heard a leader or given a vote lately. */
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
