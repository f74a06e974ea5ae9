package io.tidemark.raft.ratis.transport;

import io.tidemark.raft.ratis.transport.FollowerState.Event;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a leader's entries and heartbeats to one follower. It has no thread: it works on its link's event loop, when the log
 * has grown, when an answer has come, and at every tick; where entries have to be read from the disk, aside.
 */
final class FollowerAppender extends LogAppenderBase {
    private static final Logger LOG = LoggerFactory.getLogger(FollowerAppender.class);

    /** Requests with entries under way. */
    private static final int WINDOW = 8;

    /** A follower that lacks no more than these gets them from the log's cache. */
    private static final long CACHED_ENTRIES = 16;

    /** The largest size of one request, unless a single entry is larger. */
    private static final long ENTRIES_BYTES_MAX = 2 << 20;

    private static final long PAUSE_MAX_MILLIS = 250;
    private static final long INSTALL_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long HEALTH_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Answers that don't come, although the connection lives: a follower's log that is closed forgets what waits for it. */
    private static final long HEARTBEAT_ANSWER_MAX_MILLIS = 3_000;

    private static final long ANSWER_MAX_MILLIS = 10_000;
    private static final long INSTALL_ANSWER_MAX_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** @param firstIndex of its entries; {@link RaftLog#INVALID_LOG_INDEX} for a heartbeat */
    private record Sent(int generation, long firstIndex, Timestamp at) {
        boolean isHeartbeat() {
            return firstIndex == RaftLog.INVALID_LOG_INDEX;
        }
    }

    /** The leadership's. The member's own rises a moment before its feeds are stopped, and is another leader's then. */
    final long leaderTerm;

    private final PeerLink link;
    private final OrderedExecutor orderedExecutor;
    private final Executor aside;
    private final Gate eventLoops;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final UUID group;
    private final AtomicBoolean woken = new AtomicBoolean();
    private final Runnable wake = this::wake;
    private final Runnable pump = this::pump;
    private volatile boolean started;
    private volatile boolean stopped;
    private volatile long callId;

    // Written in the lane only.
    private final Deque<Sent> inFlight = new ArrayDeque<>();
    private final SpareFollowerBatching batching = new SpareFollowerBatching(this::awaitCompany);
    private volatile boolean heartbeatInFlight;
    private volatile boolean coalescedHeartbeatInFlight;

    /** Whether somebody waits for a heartbeat: a pulse won't do. */
    private volatile boolean heartbeatAsked;

    private volatile long resumeNanos = System.nanoTime();
    private long installAgainNanos = resumeNanos;
    private int generation;
    private int failures;

    private volatile FollowerState state = FollowerState.PROBE;

    private boolean installAsked;

    /** The event loop's. */
    private long healthCheckNanos = resumeNanos;

    /** When the next heartbeat may be due, or a pause ends; everything else wakes the appender. */
    private volatile long lookAgainNanos = resumeNanos;

    FollowerAppender(
            RaftServer.Division division, LeaderState leader, FollowerInfo follower, PeerLink link, Executor aside) {
        super(division, leader, follower);
        this.link = link;
        leaderTerm = division.getInfo().getCurrentTerm(); // Ratis makes appenders under the division's monitor.
        orderedExecutor = new OrderedExecutor(aside);
        this.aside = aside;
        eventLoops = Member.of(division).eventLoops();
        group = division.getMemberId().getGroupId().getUuid();
    }

    @Override
    public void start() {
        started = true;
        link.attach(this);
        notifyLogAppender();
    }

    @Override
    public boolean isRunning() {
        return started
                && !stopped
                && getServer().getInfo().isAlive()
                && getServer().getInfo().isLeader()
                && getRaftLog().isOpened();
    }

    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        stopped = true;
        link.detach(this);
        ended.complete(null);
        return CompletableFuture.completedFuture(LifeCycle.State.CLOSED);
    }

    @Override
    public void run() {
        throw new UnsupportedOperationException("an appender without a thread");
    }

    @Override
    public long getCallId() {
        return callId;
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return Comparator.naturalOrder();
    }

    @Override
    public boolean hasPendingDataRequests() {
        return !inFlight.isEmpty();
    }

    /** The time until the next heartbeat, which waits for the last one's answer: a follower that hangs gets just one. */
    @Override
    public long getHeartbeatWaitTimeMs() {
        long wait = super.getHeartbeatWaitTimeMs();
        boolean isInFlight = heartbeatInFlight || coalescedHeartbeatInFlight && !heartbeatAsked;
        return isInFlight ? Math.max(wait, quarterTimeoutMillis()) : wait;
    }

    private long quarterTimeoutMillis() {
        return getServer().properties().minRpcTimeoutMs() / 4;
    }

    @Override
    public void triggerHeartbeat() {
        heartbeatAsked = true;
        super.triggerHeartbeat();
    }

    /** Any thread. */
    @Override
    public void notifyLogAppender() {
        if (woken.compareAndSet(false, true)) {
            link.later(wake);
        }
    }

    private void wake() {
        woken.set(false);
        guarded(this::pumpSoon);
    }

    private void inOrderedExecutor(Runnable action) {
        orderedExecutor.run(() -> guarded(action), false);
    }

    /** What one appender fails with is no other's trouble, and no news where its division is closing. */
    void guarded(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException e) {
            if (isRunning()) {
                LOG.warn("{} failed", this, e);
            } else {
                LOG.debug("{} has already stopped", this, e);
            }
        }
    }

    /** On the event loop. */
    void tick(long nowNanos) {
        if (nowNanos - healthCheckNanos > HEALTH_CHECK_NANOS && isRunning()) {
            healthCheckNanos = nowNanos;
            getLeaderState().checkHealth(getFollower());
            inOrderedExecutor(this::giveUpAnswers);
        }
        if (nowNanos - lookAgainNanos >= 0 && nowNanos - resumeNanos >= 0 && isRunning()) {
            if (shouldSendAppendEntries()) {
                pumpSoon();
            } else {
                lookAgainNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(getHeartbeatWaitTimeMs());
            }
        }
    }

    /** On the event loop: whether a heartbeat is due that need not say more than that the leader lives. */
    boolean isCoalescedHeartbeatDue(long nowNanos) {
        return nowNanos - lookAgainNanos >= 0 && getHeartbeatWaitTimeMs() <= 0 && isCoalescedHeartbeatEnough();
    }

    /** Whether a pulse that leaves now spares the next heartbeat. */
    boolean joinsCoalescedHeartbeat() {
        return getHeartbeatWaitTimeMs() <= quarterTimeoutMillis() && isCoalescedHeartbeatEnough();
    }

    /** The follower lacks no entry, and knows what is committed. */
    private boolean isCoalescedHeartbeatEnough() {
        if (!isRunning()
                || state == FollowerState.PROBE
                || heartbeatAsked
                || heartbeatInFlight
                || coalescedHeartbeatInFlight) {
            return false;
        }
        long next = getRaftLog().getNextIndex();
        return getFollower().getNextIndex() == next
                && getFollower().getMatchIndex() == next - 1
                && getFollower().getCommitIndex() >= getRaftLog().getLastCommittedIndex();
    }

    void coalescedHeartbeatSent() {
        coalescedHeartbeatInFlight = true;
        getFollower().updateLastRpcSendTime(true);
    }

    /** @param followed whether the follower took it for a heartbeat; else it gets one */
    void coalescedHeartbeatAnswered(Timestamp sentAt, boolean followed) {
        coalescedHeartbeatInFlight = false;
        if (followed) {
            getFollower().updateLastRespondedAppendEntriesSendTime(sentAt);
            getFollower().updateLastRpcResponseTime();
        } else {
            triggerHeartbeat();
        }
    }

    void coalescedHeartbeatLost() {
        coalescedHeartbeatInFlight = false;
    }

    private void pumpSoon() {
        orderedExecutor.run(pump, readsDisk());
    }

    /** In the lane. */
    private void resume() {
        if (readsDisk()) {
            notifyLogAppender();
        } else {
            pump();
        }
    }

    private boolean readsDisk() {
        return getRaftLog().getNextIndex() - getFollower().getNextIndex() > CACHED_ENTRIES;
    }

    private void pump() {
        if (!isRunning()) {
            return;
        }
        if (!link.isOpen()) {
            link.connectIfDue();
            return;
        }
        try {
            while (isRunning() && System.nanoTime() - resumeNanos >= 0) {
                if (!sendNext()) {
                    return;
                }
            }
        } catch (Throwable e) {
            if (isRunning()
                    && e instanceof RaftLogIOException
                    && getRaftLog().getStartIndex() <= getFollower().getNextIndex()) {
                // No purge took the entry: its file is damaged. The member is opened again, and its log examined.
                stopped = true;
                getServer().getStateMachine().event().notifyLogFailed(e, LogEntryProto.getDefaultInstance());
            } else if (isRunning()) {
                LOG.error("{} starts again", this, e);
                startAgain();
            }
        }
    }

    /**
     * Goes on behind what the follower is known to hold, such as after a purge that overtook the reading of an entry. Ratis'
     * own restart would make a stranger of the follower, which nothing but a change of members makes a voter again.
     */
    private void startAgain() {
        forget();
        getFollower().setNextIndex(getFollower().getMatchIndex() + 1);
        pause();
    }

    /** False where nothing is to be sent now. */
    private boolean sendNext() throws RaftLogIOException {
        boolean probes = state == FollowerState.PROBE && !heartbeatInFlight;
        boolean due = probes || getHeartbeatWaitTimeMs() <= 0;
        if (!due && !hasAppendEntries()) {
            return false;
        }
        on(installs() ? Event.SNAPSHOT_NEEDED : Event.NO_SNAPSHOT_NEEDED);
        if (!due && (state != FollowerState.REPLICATE || inFlight.size() >= WINDOW || !link.isWritable())) {
            return false;
        }
        if (due) {
            heartbeatAsked = false;
            resetHeartbeatTrigger(); // Before the request is made: one that is asked for from now on is another one.
        }
        if (due || getLeaderState().isFollowerBootstrapping(getFollower())) {
            long id = callId;
            callId = id + 1;
            AppendEntriesRequestProto request = newAppendEntriesRequest(id, due);
            if (request != null) {
                send(request);
            }
            return request != null;
        }
        AppendRequest next = isHeldBack() ? null : nextEntries();
        if (next != null) {
            send(next);
        }
        return next != null;
    }

    /** In the lane. */
    private void on(Event event) {
        FollowerState next = state.after(event);
        state = next;
    }

    private boolean isHeldBack() throws RaftLogIOException {
        long end = getRaftLog().getNextIndex();
        LogEntryProto newest = getRaftLog().get(end - 1);
        return newest != null
                && newest.hasStateMachineLogEntry()
                && batching.holdsBack(end - getFollower().getNextIndex(), newest.getSerializedSize());
    }

    private void awaitCompany() {
        link.after(
                SpareFollowerBatching.WAIT_MILLIS,
                () -> inOrderedExecutor(() -> {
                    batching.timeIsUp(hasAppendEntries());
                    resume();
                }));
    }

    /** Null where the log doesn't hold what the follower needs. */
    private @Nullable AppendRequest nextEntries() throws RaftLogIOException {
        RaftLog log = getRaftLog();
        long first = getFollower().getNextIndex();
        TermIndex previous = getPrevious(first);
        if (previous == null
                && first > RaftLog.LEAST_VALID_LOG_INDEX
                && first != getFollower().getSnapshotIndex() + 1) {
            return null;
        }
        List<LogEntryProto> entries = new ArrayList<>(1);
        long bytes = 0;
        for (long index = first, end = log.getNextIndex(); index < end; index++) {
            LogEntryProto entry = log.get(index);
            if (entry == null) {
                throw new RaftLogIOException("the log doesn't hold entry " + index + " any more");
            }
            bytes += entry.getSerializedSize();
            if (bytes > ENTRIES_BYTES_MAX && !entries.isEmpty()) {
                break;
            }
            entries.add(entry);
        }
        long committed = log.getLastCommittedIndex();
        if (getServer().getInfo().getCurrentTerm() != leaderTerm) {
            return null; // Another leader may have changed the log while it was read.
        }
        return new AppendRequest(
                group,
                getServer().getId().toByteString(),
                getFollowerId().toByteString(),
                leaderTerm,
                previous,
                committed,
                entries);
    }

    private void send(AppendRequest next) {
        long first = next.entries().get(0).getIndex();
        Sent sent = new Sent(generation, first, Timestamp.currentTime());
        inFlight.add(sent);
        getFollower().increaseNextIndex(next.lastIndex() + 1);
        getFollower().updateLastRpcSendTime(false);
        link.send(next.encode(), new PeerLink.Answer() {
            @Override
            public void arrived(byte[] payload) throws IOException {
                AppendResponse answer = AppendResponse.read(payload);
                inOrderedExecutor(() -> answered(sent, answer));
            }

            @Override
            public void failed(String reason) {
                inOrderedExecutor(() -> FollowerAppender.this.failed(sent, reason));
            }
        });
    }

    /** A heartbeat, or entries for a member that isn't one yet. */
    private void send(AppendEntriesRequestProto request) {
        int entries = request.getEntriesCount();
        boolean heartbeat = entries == 0;
        long firstIndex =
                heartbeat ? RaftLog.INVALID_LOG_INDEX : request.getEntries(0).getIndex();
        Sent sent = new Sent(generation, firstIndex, Timestamp.currentTime());
        if (heartbeat) {
            heartbeatInFlight = true;
        } else {
            inFlight.add(sent);
            getFollower().increaseNextIndex(firstIndex + entries);
        }
        getFollower().updateLastRpcSendTime(heartbeat);
        link.send(FrameKind.APPEND, request, new PeerLink.Answer() {
            @Override
            public void arrived(byte[] payload) throws IOException {
                AppendEntriesReplyProto reply = Frames.parse(AppendEntriesReplyProto.parser(), payload);
                inOrderedExecutor(() -> {
                    answered(sent, AppendResponse.of(reply));
                    if (isRunning()) {
                        getLeaderState().onAppendEntriesReply(FollowerAppender.this, reply); // Reads may wait for it.
                    }
                });
            }

            @Override
            public void failed(String reason) {
                inOrderedExecutor(() -> FollowerAppender.this.failed(sent, reason));
            }
        });
    }

    private void answered(Sent sent, AppendResponse answer) {
        if (!isRunning()) {
            return;
        }
        boolean current = sent.generation() == generation;
        if (current && sent.isHeartbeat()) {
            heartbeatInFlight = false;
        } else if (current) {
            inFlight.remove(sent);
        }
        on(Event.ANSWERED);
        getFollower().updateLastRespondedAppendEntriesSendTime(sent.at());
        getFollower().updateLastRpcResponseTime();
        switch (answer.result()) {
            case SUCCESS -> succeeded(answer);
            case NOT_LEADER -> {
                heardTerm(answer.term());
                pause();
            }
            case INCONSISTENCY -> {
                if (current) {
                    inconsistent(sent, answer);
                }
            }
            default -> throw new IllegalStateException("the follower's answer: " + answer.result());
        }
        resume();
    }

    /** For a later term Ratis ends the leadership, and syncs that term: event loops are kept away until they can see the end. */
    private void heardTerm(long term) {
        aside.execute(() -> guarded(() -> {
            boolean stepsDown = false;
            eventLoops.shut();
            try {
                stepsDown = onFollowerTerm(term);
            } finally {
                if (stepsDown) {
                    ended.thenRun(eventLoops::open);
                } else {
                    eventLoops.open();
                }
            }
        }));
    }

    private void succeeded(AppendResponse answer) {
        failures = 0;
        getFollower().updateCommitIndex(answer.commitIndex());
        match(answer);
    }

    /**
     * What both know to be committed the follower holds as the leader does. The answer that said so may have been lost, and to
     * entries that it has committed it says no more than that it has them. What only the follower knows to be committed says
     * nothing: a later leader may have committed other entries there.
     */
    private void match(AppendResponse answer) {
        long committed = Math.min(answer.commitIndex(), getRaftLog().getLastCommittedIndex());
        long held = Math.max(answer.matchIndex(), committed);
        boolean isSpare = held <= getRaftLog().getLastCommittedIndex()
                && !Member.machineOf(getServer()).isAwaitedOnFollowers();
        if (getFollower().updateMatchIndex(held)) {
            getFollower().updateNextIndex(held + 1);
            getLeaderState().onFollowerSuccessAppendEntries(getFollower());
            batching.answered(isSpare);
        }
    }

    /** What is under way behind it will be refused as well, and is no news then. */
    private void inconsistent(Sent sent, AppendResponse answer) {
        forget();
        // Ratis never goes back behind what a follower has acknowledged.
        // But a shortened file or a restored disk takes that away.
        boolean hasForgotten = answer.nextIndex() <= getFollower().getMatchIndex();
        long next =
                hasForgotten ? answer.nextIndex() : getNextIndexForInconsistency(sent.firstIndex(), answer.nextIndex());
        LOG.info("{}: the follower lacks entries before {}, next={}", this, sent.firstIndex(), next);
        getFollower().setNextIndex(next);
        match(answer);
        if (next >= sent.firstIndex()) {
            pause();
        }
    }

    private void failed(Sent sent, String reason) {
        if (sent.generation() != generation) {
            return;
        }
        LOG.debug("{}: not appended, failures={} cause={}", this, failures, reason);
        Sent first = inFlight.peekFirst();
        forget();
        on(Event.REQUEST_FAILED);
        if (first != null) {
            getFollower().computeNextIndex(getNextIndexForError(first.firstIndex()));
        }
        pause();
    }

    /** The next heartbeat then says what entries the follower should have: if it lacks some, it says so. */
    private void giveUpAnswers() {
        Timestamp heartbeat = getFollower().getLastHeartbeatSendTime();
        if (heartbeatInFlight && heartbeat.elapsedTimeMs() > HEARTBEAT_ANSWER_MAX_MILLIS) {
            heartbeatInFlight = false;
        }
        if (inFlight.removeIf(sent -> sent.at().elapsedTimeMs() > ANSWER_MAX_MILLIS)) {
            LOG.warn("{}: entries weren't answered within {} ms", this, ANSWER_MAX_MILLIS);
        }
        if (installAsked && System.nanoTime() - installAgainNanos > INSTALL_ANSWER_MAX_NANOS) {
            installAsked = false;
        }
    }

    private void forget() {
        generation++;
        inFlight.clear();
        heartbeatInFlight = false;
    }

    private void installed(long index) {
        FollowerInfo follower = getFollower();
        if (index < Math.min(follower.getMatchIndex(), follower.getNextIndex())) {
            return; // An answer of long ago.
        }
        forget();
        follower.setSnapshotIndex(index);
        getLeaderState().onFollowerCommitIndex(follower, index);
        follower.updateNextIndex(index + 1);
    }

    /** Twice as long as the last time, where nothing has succeeded since. */
    private void pause() {
        long millis = Math.min(PAUSE_MAX_MILLIS, 1L << Math.min(failures, 8));
        failures++;
        resumeNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        lookAgainNanos = resumeNanos;
    }

    /** Whether the follower needs what the log doesn't hold any more; it's told so, now and then. */
    private boolean installs() {
        TermIndex first = firstAfterSnapshot();
        if (first == null) {
            return false;
        }
        if (!installAsked && System.nanoTime() - installAgainNanos >= 0 && eventLoops.enter()) {
            try {
                if (isRunning()) {
                    askToInstall(first);
                }
            } finally {
                eventLoops.leave();
            }
        }
        return true;
    }

    /** The follower's snapshot has to hold all entries before this one; null if it needs none. */
    private @Nullable TermIndex firstAfterSnapshot() {
        TermIndex first = firstWithKnownPrevious();
        if (getLeaderState().isFollowerBootstrapping(getFollower())) {
            // An older snapshot might name a former member of its id, and the entries after that would make it a voter.
            return first == null ? null : later(first, getServer().getRaftConf().getLogEntryIndex() + 1);
        }
        // A group may begin with a seed, which no entry tells of. Before its first commit, all that run have the seed.
        boolean mayLackSeed = getFollower().getNextIndex() == RaftLog.LEAST_VALID_LOG_INDEX
                && getRaftLog().getLastCommittedIndex() >= RaftLog.LEAST_VALID_LOG_INDEX
                && !Member.machineOf(getServer()).beganEmpty();
        return mayLackSeed && state != FollowerState.PROBE ? later(first, 1) : first;
    }

    /**
     * Where the log goes on for a follower that it doesn't reach; null for one that it does. Ratis names its first entry, also if
     * the term of the one before is gone. A follower whose snapshot ends there would install nothing, and be asked for ever.
     */
    private @Nullable TermIndex firstWithKnownPrevious() {
        TermIndex first = shouldNotifyToInstallSnapshot();
        if (first == null
                || first.getIndex() == RaftLog.LEAST_VALID_LOG_INDEX
                || getPrevious(first.getIndex()) != null) {
            return first;
        }
        return later(first, first.getIndex() + 1);
    }

    private TermIndex later(@Nullable TermIndex first, long index) {
        return first != null && first.getIndex() >= index ? first : TermIndex.valueOf(leaderTerm, index);
    }

    /** Ratis makes the request under the division's monitor. */
    private void askToInstall(TermIndex first) {
        installAsked = true;
        installAgainNanos = System.nanoTime() + INSTALL_PAUSE_NANOS;
        LOG.debug(
                "{}: the follower needs a snapshot, next={} first={}",
                this,
                getFollower().getNextIndex(),
                first);
        getFollower().updateLastRpcSendTime(false);
        link.send(FrameKind.INSTALL, newInstallSnapshotNotificationRequest(first), new PeerLink.Answer() {
            @Override
            public void arrived(byte[] payload) throws IOException {
                InstallSnapshotReplyProto reply = Frames.parse(InstallSnapshotReplyProto.parser(), payload);
                inOrderedExecutor(() -> installAnswered(reply));
            }

            @Override
            public void failed(String reason) {
                inOrderedExecutor(() -> installAnswered(null));
            }
        });
    }

    private void installAnswered(@Nullable InstallSnapshotReplyProto reply) {
        installAsked = false;
        if (reply == null || !isRunning()) {
            return;
        }
        FollowerInfo follower = getFollower();
        follower.updateLastRpcResponseTime();
        LOG.debug("{}: install {} at {}", this, reply.getResult(), reply.getSnapshotIndex());
        switch (reply.getResult()) {
            case ALREADY_INSTALLED, SNAPSHOT_INSTALLED -> {
                follower.setAttemptedToInstallSnapshot();
                installed(reply.getSnapshotIndex());
            }
            case NOT_LEADER -> heardTerm(reply.getTerm());
            case IN_PROGRESS, SNAPSHOT_UNAVAILABLE -> {
                // It is asked again.
            }
            default -> LOG.error("{}: the follower refuses to install: {}", this, reply.getResult());
        }
        resume();
    }
}
