package io.tidemark.raft.ratis;

import io.tidemark.raft.Command;
import io.tidemark.raft.FeatureLevels;
import io.tidemark.raft.Group;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.GroupSpec;
import io.tidemark.raft.GroupStatus;
import io.tidemark.raft.Leadership;
import io.tidemark.raft.Leadership.Role;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.ratis.apply.CorruptionReportingView;
import io.tidemark.raft.ratis.apply.GroupStateMachine;
import io.tidemark.raft.ratis.apply.ProposedEntry;
import io.tidemark.raft.ratis.apply.ProposedEntry.Proposal;
import io.tidemark.raft.ratis.audit.ReplicaAudit;
import io.tidemark.raft.ratis.log.AppliedPosition;
import io.tidemark.raft.ratis.log.LogEndMarker;
import io.tidemark.raft.ratis.log.SegmentDirectorySync;
import io.tidemark.raft.ratis.proposal.ByteBudget;
import io.tidemark.raft.ratis.proposal.ProposalQueue;
import io.tidemark.raft.ratis.proposal.ReadIndex;
import io.tidemark.raft.ratis.proto.EntryHeader;
import io.tidemark.raft.ratis.replica.Backoff;
import io.tidemark.raft.ratis.replica.CatchUpState;
import io.tidemark.raft.ratis.replica.CommitIndexBroadcast;
import io.tidemark.raft.ratis.replica.LeaderProof;
import io.tidemark.raft.ratis.replica.MemberHealth;
import io.tidemark.raft.ratis.replica.MemberStatuses;
import io.tidemark.raft.ratis.replica.RatisCalls;
import io.tidemark.raft.ratis.replica.ReplicaState;
import io.tidemark.raft.ratis.replica.ReplicaState.Event;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.NewerFormatException;
import io.tidemark.storage.View;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's member of one group, implemented on a Ratis division. */
final class RatisGroup<C extends Command, R, E>
        implements Group<C, R>, ProposalQueue.Log<C, R>, ReadIndex.Quorum, GroupStateMachine.Events {
    private static final Logger LOG = LoggerFactory.getLogger(RatisGroup.class);
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final long BYTES_IN_FLIGHT_MAX = 10 << 20;

    /** The delay before an inconclusive read index round is repeated or extended to the voters that it skipped. */
    private static final long ROUND_PAUSE_MILLIS = 20;

    /**
     * For this long after bootstrap, a late initial member receives the log from its start; afterwards it receives a
     * snapshot.
     */
    private static final long FOUNDING_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final GroupSpec<C, R, E> spec;
    private final RatisHost host;
    private final GroupStore store;
    private final ProposalQueue<C, R> queue;
    private final ReadIndex rounds = new ReadIndex(this);
    private volatile ReplicaState state = ReplicaState.RUNNING;
    private final Backoff retry = new Backoff();
    private final CatchUpState catchUp = new CatchUpState();
    private final MemberHealth health = new MemberHealth(System.nanoTime());
    private final MemberStatuses statuses = new MemberStatuses();
    private final LeaderProof leaderProof = new LeaderProof();
    private final DiskFailover diskWatch;
    private final ReplicaAudit audit;
    private final long drawnNumber = 1 + (RANDOM.nextLong() >>> 1);

    private volatile GroupStateMachine<C, R, E> machine;
    private volatile @Nullable Division division;

    private volatile long readyTerm = -1;
    private volatile long leaderSinceNanos;
    private volatile @Nullable SnapshotReceiver fetch;
    private volatile @Nullable Voters latestVoters;
    private volatile @Nullable SegmentDirectorySync segmentNames;
    private volatile @Nullable LogEndMarker logEnd;
    private volatile boolean joinedEmpty;
    private volatile boolean knowsTheTime;
    private volatile long beganEmptyUntilNanos = System.nanoTime();

    /** The leadership last reported to the listener; guarded by the state machine's lock. */
    private volatile Leadership told = new Leadership(Role.FOLLOWER, -1, null);

    /** The timestamp of this member's last entry; used only by the one thread that is building the queue's entries. */
    private long lastStampNanos;

    /** The monotonic time of the last timestamp, or of the start of this member's leadership if that is later. */
    private volatile long stampedAtNanos;

    RatisGroup(GroupSpec<C, R, E> spec, RatisHost host, GroupStore store) {
        this.spec = spec;
        this.host = host;
        this.store = store;
        machine = new GroupStateMachine<>(spec, store, this);
        diskWatch = new DiskFailover(spec.id(), spec.name(), host);
        queue = new ProposalQueue<>(
                this,
                new ByteBudget(BYTES_IN_FLIGHT_MAX, host.budget()),
                host.largeBudget(),
                host.limiter(),
                host.quick());
        audit = host.audit(this, spec);
    }

    @Override
    public GroupId id() {
        return spec.id();
    }

    String name() {
        return spec.name();
    }

    GroupStateMachine<C, R, E> machine() {
        return machine;
    }

    @Override
    public ReplicaAudit audit() {
        return audit;
    }

    GroupStore store() {
        return store;
    }

    @Override
    public Leadership leadership() {
        Division current = state.isStopped() || state.hasFailed() ? null : division();
        if (current == null) {
            return new Leadership(Role.DOWN, 0, null);
        }
        DivisionInfo info = current.getInfo();
        LifeCycle.State phase = info.getLifeCycleState();
        if (phase.isClosingOrClosed() || phase == LifeCycle.State.EXCEPTION) {
            return new Leadership(Role.DOWN, info.getCurrentTerm(), null);
        }
        boolean leads = info.isLeader();
        long term = info.getCurrentTerm();
        if (!leads) {
            return new Leadership(Role.FOLLOWER, term, peerId(info.getLeaderId()));
        }
        return new Leadership(readyTerm == term && knowsTheTime() ? Role.LEADER : Role.ELECTED, term, host.self());
    }

    private boolean knowsTheTime() {
        if (!knowsTheTime && host.knowsTheTime()) {
            knowsTheTime = true;
        }
        return knowsTheTime;
    }

    @Override
    public CompletableFuture<R> propose(C command) {
        return queue.propose(Command.stamped(command, featureLevel()));
    }

    /**
     * On the leader: appends an entry at which each replica compares its content with the others'. Doesn't wait for the
     * result.
     */
    void proposeEmptyEntry() {
        EntryHeader header = header(machine.applied().timeNanos());
        append(new ProposedEntry<>(header, List.of(), (entry, failure) -> {}));
    }

    /**
     * On the leader: appends an entry with no commands and these additional header fields. The future completes on a
     * thread that may propose.
     */
    CompletableFuture<Void> proposeWithoutCommands(EntryHeader fields) {
        EntryHeader header = header(machine.applied().timeNanos()).toBuilder()
                .mergeFrom(fields)
                .build();
        CompletableFuture<Void> applied = new CompletableFuture<>();
        append(new ProposedEntry<>(
                header,
                List.of(),
                (entry, failure) -> later(() -> {
                    if (failure == null) {
                        applied.complete(null);
                    } else {
                        applied.completeExceptionally(failure);
                    }
                })));
        return applied;
    }

    @Override
    public void erased() {
        host.eraseDeleted();
    }

    @Override
    public int featureLevel() {
        return FeatureLevels.BUILD.inUse(host.cluster().featureLevel());
    }

    @Override
    public boolean runIfFree(Runnable proposing) {
        return machine.member().eventLoops().pass(() -> {
            proposing.run();
            return true;
        });
    }

    @Override
    public CompletableFuture<View> read(Consumer<View> early) {
        return rounds.read(early);
    }

    @Override
    public PeerId self() {
        return host.self();
    }

    @Override
    public List<Set<PeerId>> voters() {
        Division current = division();
        if (current == null) {
            return List.of(Set.of());
        }
        RaftConfiguration configuration = current.getRaftConf();
        Voters known = latestVoters;
        if (known == null || known.configuration() != configuration) {
            Set<PeerId> previous = ids(configuration.getPreviousPeers(RaftPeerRole.FOLLOWER));
            Set<PeerId> voters = ids(configuration.getCurrentPeers(RaftPeerRole.FOLLOWER));
            known = new Voters(configuration, previous.isEmpty() ? List.of(voters) : List.of(voters, previous));
            latestVoters = known;
        }
        return known.sets();
    }

    /** @param configuration the source of the sets; it is immutable, so a change replaces the instance */
    private record Voters(RaftConfiguration configuration, List<Set<PeerId>> sets) {}

    private static Set<PeerId> ids(Collection<RaftPeer> peers) {
        return peers.stream()
                .map(peer -> PeerId.parse(peer.getId().toString()))
                .collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public View view() {
        return localView();
    }

    @Override
    public void askTerm(PeerId peer, LongConsumer term) {
        host.calls().transport().askTerm(peer, id(), term);
    }

    @Override
    public void executeLater(Runnable task) {
        CompletableFuture.delayedExecutor(ROUND_PAUSE_MILLIS, TimeUnit.MILLISECONDS, this::later)
                .execute(task);
    }

    @Override
    public void broadcastCommit() {
        Division current = division();
        if (current != null && current.getInfo().isLeader() && !isOnlyVoter()) {
            CommitIndexBroadcast.begin(host.calls(), host.quick(), id(), current);
        }
    }

    @Override
    public View localView() {
        return new CorruptionReportingView(store.view(), this::failed);
    }

    /** Whether this member is the group's only voter. */
    boolean isOnlyVoter() {
        Division current = division();
        if (current == null) {
            return false;
        }
        Collection<RaftPeer> voters = current.getRaftConf().getAllPeers(RaftPeerRole.FOLLOWER);
        return voters.size() == 1
                && voters.iterator()
                        .next()
                        .getId()
                        .toString()
                        .equals(host.self().toString());
    }

    @Override
    public ProposedEntry<C, R> entry(
            List<Proposal<C, R>> proposals, BiConsumer<ProposedEntry<C, R>, @Nullable Throwable> ended) {
        AppliedPosition applied = machine.applied();
        // If the log time is ahead of the clock, it advances at half speed until the clock catches up.
        long nowNanos = System.nanoTime();
        long slowNanos = Math.max(lastStampNanos, applied.timeNanos()) + (nowNanos - stampedAtNanos) / 2;
        lastStampNanos = Math.max(slowNanos, host.nowNanos());
        stampedAtNanos = nowNanos;
        return new ProposedEntry<>(header(lastStampNanos), proposals, ended);
    }

    private EntryHeader header(long timeNanos) {
        AppliedPosition applied = machine.applied();
        return EntryHeader.newBuilder()
                .setGroupNumber(applied.groupNumber() != 0 ? applied.groupNumber() : drawnNumber)
                .setTerm(readyTerm)
                .setCommitIndex(commitIndex())
                .setTimeNanos(timeNanos)
                .setFeatureLevel(featureLevel())
                .build();
    }

    @Override
    public void append(ProposedEntry<C, R> entry) {
        Division current = division();
        if (current == null) {
            entry.end(GroupStateMachine.stopped());
            return;
        }
        host.calls().append(current, entry).thenAccept(entry::end);
    }

    private @Nullable Division division() {
        Division current = division;
        if (current == null && !state.isStopped()) {
            current = host.calls().division(spec.id());
            division = current;
        }
        return current;
    }

    private long commitIndex() {
        Division current = begun();
        return current == null ? -1 : current.getRaftLog().getLastCommittedIndex();
    }

    /**
     * The division once it has a role and a log; null before that. Its life cycle state can't be used for this: Ratis
     * reports STARTING for members that are receiving a snapshot, and permanently for listeners.
     */
    private @Nullable Division begun() {
        Division current = division();
        return current == null || current.getInfo().getCurrentRole() == null ? null : current;
    }

    @Override
    public GroupStatus status() {
        Leadership now = leadership();
        Division current = begun();
        List<GroupStatus.Member> members = current == null
                ? List.of()
                : statuses.of(current, now, host.self(), trouble().isEmpty());
        return new GroupStatus(
                now, leaderSinceNanos, commitIndex(), machine.applied().index(), members);
    }

    /** Empty if this member isn't the leader, and during a membership change. */
    Optional<List<Peer>> committedMembers() {
        Division current = division();
        if (current == null || !leadership().isLeader()) {
            return Optional.empty();
        }
        long committedIndex = commitIndex(); // Read before the configuration, which may be rolled back in the meantime.
        RaftConfiguration configuration = current.getRaftConf();
        boolean committed = configuration.getLogEntryIndex() <= committedIndex
                && configuration.getPreviousPeers(RaftPeerRole.FOLLOWER).isEmpty();
        return committed ? Optional.of(peers(configuration)) : Optional.empty();
    }

    private static List<Peer> peers(RaftConfiguration configuration) {
        List<Peer> peers = new ArrayList<>();
        for (RaftPeerRole role : List.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)) {
            configuration.getCurrentPeers(role).forEach(peer -> peers.add(RatisCalls.peer(peer, role)));
        }
        return peers;
    }

    @Override
    public void ready(long term) {
        stampedAtNanos = System.nanoTime();
        readyTerm = term;
        review();
    }

    /** A member that was elected before the cluster time was known may start leading now. */
    void reviewIfElected() {
        if (told.role() != Role.LEADER && leadership().isLeader()) {
            later(this::review);
        }
    }

    @Override
    public void leadershipChanged(@Nullable RaftPeerId leader) {
        later(this::review);
    }

    /** Reports a leadership change to the listener, the snapshot receiver and the queues. */
    private void review() {
        synchronized (machine.lock()) {
            Leadership now = leadership();
            boolean known = now.isLeader() == told.isLeader()
                    && now.term() == told.term()
                    && (now.isLeader() || Objects.equals(now.leader(), told.leader()));
            if (!known && now.role() != Role.DOWN) {
                boolean led = told.isLeader();
                told = now;
                leaderSinceNanos = host.nowNanos();
                if (!now.isLeader()) {
                    PeerId leader = now.role() == Role.ELECTED ? null : now.leader();
                    spec.listener().following(now.term(), leader);
                } else {
                    if (led) {
                        spec.listener().following(now.term(), null);
                    }
                    LOG.info("leading group={} name={} term={}", id(), name(), now.term());
                    spec.listener().leading(now.term());
                }
            }
        }
        SnapshotReceiver running = fetch;
        if (running != null) {
            running.leaderIs(leadership().leader());
        }
        pump();
    }

    /**
     * Works around a Ratis 3.3.0 problem. A new member may campaign and vote only after the leader tells it that it has
     * caught up. The leader never tells a member that was added as a listener and promoted later, because it marks only
     * those that are voters when staging ends. Such a member counts towards the quorum but answers no candidate until
     * that leader is gone, which is when its vote is needed. The division is therefore reopened: one that opens with a
     * configuration that includes it starts immediately, even as a listener.
     */
    @Override
    public void membersChanged() {
        Division current = division();
        if (current == null || current.getInfo().getLifeCycleState() != LifeCycle.State.STARTING) {
            return;
        }
        String self = host.self().toString();
        boolean heldBack =
                current.getRaftConf().getPreviousPeers(RaftPeerRole.FOLLOWER).isEmpty()
                        && Stream.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                                .flatMap(role -> current.getRaftConf().getCurrentPeers(role).stream())
                                .anyMatch(peer -> peer.getId().toString().equals(self));
        on(heldBack ? Event.HELD_BACK_BY_RATIS : Event.RELEASED);
        if (heldBack) {
            host.recovery().reopen(this);
        }
    }

    @Override
    public void failed(Throwable cause) {
        if (cause instanceof NewerFormatException) {
            host.cluster().needsNewerBuild(String.valueOf(cause.getMessage()));
        }
        if (cause instanceof IOException) {
            host.recovery().logFailed(this);
        }
        if (!state.hasFailed()) {
            host.recovery().failed(this, cause); // Before another thread sees the member as down and reopens it.
            on(Event.FAILURE);
            LOG.error("replica stopped group={} name={}", id(), name(), cause);
            later(() -> {
                synchronized (machine.lock()) {
                    spec.listener().failed(cause);
                }
                pump();
            });
        }
    }

    /** Records that this member has just bootstrapped its group without a seed. */
    void foundedEmpty() {
        beganEmptyUntilNanos = System.nanoTime() + FOUNDING_NANOS;
    }

    @Override
    public boolean beganEmpty() {
        return System.nanoTime() - beganEmptyUntilNanos < 0;
    }

    /**
     * Whether the member lacks the state that precedes its group's log. Such a member accepts no entries and doesn't
     * vote.
     */
    boolean needsSnapshot() {
        return joinedEmpty && machine.applied().index() < 0;
    }

    /** Called before each opening of the log. */
    void watchLog(SegmentDirectorySync names, Divisions.Examined log) {
        segmentNames = names;
        logEnd = log.end();
        joinedEmpty = log.needsSnapshot();
    }

    @Override
    public void flushing() throws IOException {
        Objects.requireNonNull(segmentNames).keep();
    }

    /** Whether the log was shorter at opening than it had been before. */
    boolean hasLostLogEnd() {
        LogEndMarker end = logEnd;
        return end != null && end.isLost();
    }

    /** May block on disk I/O. */
    void noteLogEnd() {
        LogEndMarker end = logEnd;
        if (end != null) {
            end.note(machine.applied().index(), hasCaughtUp());
        }
    }

    /** Moves leadership to another member if this node's disk is stalled or full. Called by one thread at a time. */
    void watchDisk(long nowNanos) {
        Division current = begun();
        if (current != null
                && current.getInfo().isLeader()
                && current.getRaftLog().isOpened()) {
            diskWatch.check(current, nowNanos);
        }
    }

    /** The backoff for reopening this member while it is down. */
    Backoff retry() {
        return retry;
    }

    boolean isDown() {
        return leadership().role() == Role.DOWN;
    }

    /** Whether the member has stopped because of an error and hasn't caught up since. */
    boolean hasFailed() {
        return state.hasFailed() || (catchUp.hasEverFailed() && !hasCaughtUp());
    }

    boolean hasCaughtUp() {
        return catchUp.hasCaughtUp(leadership(), machine.applied(), leaderCommit());
    }

    /** Called about once a second. */
    void tick() {
        if (!hasCaughtUp()) {
            catchUp.tick(leaderCommit());
        }
        status(); // Called for its side effect: it records which members have made progress.
        reviewIfElected();
    }

    Optional<String> trouble() {
        return raftTrouble().or(audit::trouble);
    }

    /** Present if the member has had no leader, or has accepted no entries, for several seconds. */
    Optional<String> raftTrouble() {
        MemberHealth.Sample sample = new MemberHealth.Sample(
                leadership().isLeader(),
                machine.member().leaderContactAtNanos(),
                machine.applied().index(),
                leaderCommit());
        return health.trouble(sample, host.timing().electionMillis(), System.nanoTime());
    }

    LeaderProof leaderProof() {
        return leaderProof;
    }

    CatchUpState catchUp() {
        return catchUp;
    }

    private long leaderCommit() {
        return machine.member().leaderCommit();
    }

    /** Marks the member as stopped and rejects its pending proposals and reads. */
    void stop() {
        on(Event.STOP);
        host.audit().remove(audit);
        division = null;
        SnapshotReceiver running = fetch;
        if (running != null) {
            running.cancel("the member is stopped");
        }
        pump();
    }

    /** Creates a new state machine for a division that is being reopened. */
    void renew() {
        division = null;
        on(Event.REOPEN);
        SnapshotReceiver running = fetch;
        if (running != null) {
            running.cancel("the member begins anew");
        }
        fetch = null;

        readyTerm = -1;
        machine = new GroupStateMachine<>(spec, store, this);
    }

    @Override
    public CompletableFuture<TermIndex> install(TermIndex firstInLog) {
        PeerId leader = leadership().leader();
        if (leader == null) {
            return CompletableFuture.failedFuture(GroupStateMachine.stopped());
        }
        LOG.info(
                "the leader requests a snapshot install group={} name={} leader={} first={}",
                id(),
                name(),
                leader,
                firstInLog.getIndex());
        SnapshotReceiver current = fetch;
        if (current == null) {
            current = new SnapshotReceiver(this, host.fetching());
            fetch = current;
        }
        return current.requestInstall(leader, firstInLog.getIndex());
    }

    @Override
    public void reloaded() {

        fetch = null;
    }

    /** Whether the division must be closed and reopened to make progress. */
    boolean isStuck() {
        return state == ReplicaState.HELD_BACK || isInstallForgotten();
    }

    /**
     * Whether a snapshot was installed, but the leader that requested it was gone before Ratis learned of the install.
     */
    private boolean isInstallForgotten() {
        SnapshotReceiver running = fetch;
        return running != null && running.isInstallUnreported();
    }

    private synchronized void on(Event event) {
        state = state.after(event);
    }

    private void pump() {
        queue.pump();
        rounds.pump();
    }

    private void later(Runnable task) {
        try {
            host.quick().execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("closing, the group's listener isn't notified group={}", id());
        }
    }

    private static @Nullable PeerId peerId(@Nullable RaftPeerId id) {
        return id == null ? null : PeerId.parse(id.toString());
    }
}
