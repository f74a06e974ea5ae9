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
 * Sends a leader's entries and heartbeats to one follower. The appender has no thread of its own: it runs on its link's
 * event loop when the log grows, when a response arrives, and on every tick. If entries must be read from disk, it runs
 * on the executor for blocking work instead.
 */
final class FollowerAppender extends LogAppenderBase {
    private static final Logger LOG = LoggerFactory.getLogger(FollowerAppender.class);

    /** The maximum number of append requests in flight. */
    private static final int WINDOW = 8;

    /** A follower that lags by at most this many entries is served from the log's cache. */
    private static final long CACHED_ENTRIES = 16;

    /** The largest size of one request, unless a single entry is larger. */
    private static final long ENTRIES_BYTES_MAX = 2 << 20;

    private static final long PAUSE_MAX_MILLIS = 250;
    private static final long INSTALL_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long HEALTH_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * Timeouts for responses that never arrive on a live connection: when a follower's log closes, it drops its pending
     * requests.
     */
    private static final long HEARTBEAT_ANSWER_MAX_MILLIS = 3_000;

    private static final long ANSWER_MAX_MILLIS = 10_000;
    private static final long INSTALL_ANSWER_MAX_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** @param firstIndex the index of the request's first entry; {@link RaftLog#INVALID_LOG_INDEX} for a heartbeat */
    private record Sent(int generation, long firstIndex, Timestamp at) {
        boolean isHeartbeat() {
            return firstIndex == RaftLog.INVALID_LOG_INDEX;
        }
    }

    /**
     * The term of this leadership. The member's current term increases shortly before its appenders are stopped, and
     * then belongs to another leader.
     */
    final long leaderTerm;

    private final PeerLink link;
    private final OrderedExecutor orderedExecutor;
    private final Executor blockingExecutor;
    private final Gate eventLoops;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final UUID group;
    private final AtomicBoolean woken = new AtomicBoolean();
    private final Runnable wake = this::wake;
    private final Runnable pump = this::pump;
    private volatile boolean started;
    private volatile boolean stopped;
    private volatile long callId;

    // Written only on the ordered executor.
    private final Deque<Sent> inFlight = new ArrayDeque<>();
    private final SpareFollowerBatching batching = new SpareFollowerBatching(this::scheduleBatchTimeout);
    private volatile boolean heartbeatInFlight;
    private volatile boolean coalescedHeartbeatInFlight;

    /** Whether a full heartbeat was requested; a coalesced heartbeat isn't enough then. */
    private volatile boolean heartbeatAsked;

    private volatile long resumeNanos = System.nanoTime();
    private long installAgainNanos = resumeNanos;
    private int generation;
    private int failures;

    private volatile FollowerState state = FollowerState.PROBE;

    private boolean installAsked;

    /** Owned by the event loop. */
    private long healthCheckNanos = resumeNanos;

    /** When the next heartbeat may be due or a backoff expires. All other events wake the appender directly. */
    private volatile long nextCheckNanos = resumeNanos;

    FollowerAppender(
            RaftServer.Division division,
            LeaderState leader,
            FollowerInfo follower,
            PeerLink link,
            Executor blockingExecutor) {
        super(division, leader, follower);
        this.link = link;
        leaderTerm = division.getInfo().getCurrentTerm(); // Ratis holds the division's monitor here.
        orderedExecutor = new OrderedExecutor(blockingExecutor);
        this.blockingExecutor = blockingExecutor;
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

    /**
     * The time until the next heartbeat. A heartbeat waits for the response to the previous one, so a hung follower
     * gets only one.
     */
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

    /**
     * Runs the action and logs its failure, so that other appenders are unaffected. Failures are expected while the
     * division is closing.
     */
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
            inOrderedExecutor(this::expireRequests);
        }
        if (nowNanos - nextCheckNanos >= 0 && nowNanos - resumeNanos >= 0 && isRunning()) {
            if (shouldSendAppendEntries()) {
                pumpSoon();
            } else {
                nextCheckNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(getHeartbeatWaitTimeMs());
            }
        }
    }

    /** On the event loop: whether a heartbeat is due that only needs to show that the leader is alive. */
    boolean isCoalescedHeartbeatDue(long nowNanos) {
        return nowNanos - nextCheckNanos >= 0 && getHeartbeatWaitTimeMs() <= 0 && isCoalescedHeartbeatEnough();
    }

    /** Whether a coalesced heartbeat sent now can replace the next heartbeat. */
    boolean joinsCoalescedHeartbeat() {
        return getHeartbeatWaitTimeMs() <= quarterTimeoutMillis() && isCoalescedHeartbeatEnough();
    }

    /** True only if the follower has all entries and knows the commit index. */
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

    /** @param followed whether the follower accepted the coalesced heartbeat; if not, it gets a full one */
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

    /** On the ordered executor. */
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
                // The entry wasn't purged, so its file is corrupt. The member is reopened and its log verified.
                stopped = true;
                getServer().getStateMachine().event().notifyLogFailed(e, LogEntryProto.getDefaultInstance());
            } else if (isRunning()) {
                LOG.error("{} starts again", this, e);
                startAgain();
            }
        }
    }

    /**
     * Resumes after the follower's match index, for example after an entry was purged while being read. Ratis' own
     * restart would make the leader treat the follower as a non-member until the next membership change.
     */
    private void startAgain() {
        discardInFlight();
        getFollower().setNextIndex(getFollower().getMatchIndex() + 1);
        backOff();
    }

    /** Returns false if there is nothing to send now. */
    private boolean sendNext() throws RaftLogIOException {
        boolean probes = state == FollowerState.PROBE && !heartbeatInFlight;
        boolean due = probes || getHeartbeatWaitTimeMs() <= 0;
        if (!due && !hasAppendEntries()) {
            return false;
        }
        on(requestSnapshotIfNeeded() ? Event.SNAPSHOT_NEEDED : Event.NO_SNAPSHOT_NEEDED);
        if (!due && (state != FollowerState.REPLICATE || inFlight.size() >= WINDOW || !link.isWritable())) {
            return false;
        }
        if (due) {
            heartbeatAsked = false;
            resetHeartbeatTrigger(); // Before the request is built, so that a later trigger isn't lost.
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
        AppendRequest next = isWaitingForBatch() ? null : nextEntries();
        if (next != null) {
            send(next);
        }
        return next != null;
    }

    /** On the ordered executor. */
    private void on(Event event) {
        FollowerState next = state.after(event);
        state = next;
    }

    private boolean isWaitingForBatch() throws RaftLogIOException {
        long end = getRaftLog().getNextIndex();
        LogEntryProto newest = getRaftLog().get(end - 1);
        return newest != null
                && newest.hasStateMachineLogEntry()
                && batching.holdsBack(end - getFollower().getNextIndex(), newest.getSerializedSize());
    }

    private void scheduleBatchTimeout() {
        link.after(
                SpareFollowerBatching.WAIT_MILLIS,
                () -> inOrderedExecutor(() -> {
                    batching.timeIsUp(hasAppendEntries());
                    resume();
                }));
    }

    /** Null if the log no longer has the entries that the follower needs. */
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

    /** Sends a heartbeat, or entries for a member that is still bootstrapping. */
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
                        getLeaderState().onAppendEntriesReply(FollowerAppender.this, reply); // Reads may await it.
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
                onHigherTerm(answer.term());
                backOff();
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

    /**
     * On a higher term Ratis steps down and syncs that term, so event loops are kept out until they can see the
     * step-down.
     */
    private void onHigherTerm(long term) {
        blockingExecutor.execute(() -> guarded(() -> {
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
     * Advances the match index. Entries that both sides know to be committed are identical on both. This covers a lost
     * response: when entries that it has committed are resent, the follower reports only that it has them. The
     * follower's commit index alone proves nothing, because a later leader may have committed different entries at
     * those indexes.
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

    /** Handles a log mismatch. Later requests in flight will be rejected too, and those rejections are ignored. */
    private void inconsistent(Sent sent, AppendResponse answer) {
        discardInFlight();
        // Ratis never goes back before an index that a follower has acknowledged, but a truncated file or a restored
        // disk can lose such entries.
        boolean hasForgotten = answer.nextIndex() <= getFollower().getMatchIndex();
        long next =
                hasForgotten ? answer.nextIndex() : getNextIndexForInconsistency(sent.firstIndex(), answer.nextIndex());
        LOG.info("{}: the follower lacks entries before {}, next={}", this, sent.firstIndex(), next);
        getFollower().setNextIndex(next);
        match(answer);
        if (next >= sent.firstIndex()) {
            backOff();
        }
    }

    private void failed(Sent sent, String reason) {
        if (sent.generation() != generation) {
            return;
        }
        LOG.debug("{}: not appended, failures={} cause={}", this, failures, reason);
        Sent first = inFlight.peekFirst();
        discardInFlight();
        on(Event.REQUEST_FAILED);
        if (first != null) {
            getFollower().computeNextIndex(getNextIndexForError(first.firstIndex()));
        }
        backOff();
    }

    /**
     * Expires unanswered requests. The next heartbeat states which entries the follower should have, and the follower
     * reports any that are missing.
     */
    private void expireRequests() {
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

    private void discardInFlight() {
        generation++;
        inFlight.clear();
        heartbeatInFlight = false;
    }

    private void installed(long index) {
        FollowerInfo follower = getFollower();
        if (index < Math.min(follower.getMatchIndex(), follower.getNextIndex())) {
            return; // A stale response.
        }
        discardInFlight();
        follower.setSnapshotIndex(index);
        getLeaderState().onFollowerCommitIndex(follower, index);
        follower.updateNextIndex(index + 1);
    }

    /** Backs off. The delay doubles with each failure since the last success. */
    private void backOff() {
        long millis = Math.min(PAUSE_MAX_MILLIS, 1L << Math.min(failures, 8));
        failures++;
        resumeNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        nextCheckNanos = resumeNanos;
    }

    /**
     * Whether the follower needs entries that the log no longer has. If so, periodically tells it to install a
     * snapshot.
     */
    private boolean requestSnapshotIfNeeded() {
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

    /** The follower's snapshot must include all entries before this one; null if it needs no snapshot. */
    private @Nullable TermIndex firstAfterSnapshot() {
        TermIndex first = firstWithKnownPrevious();
        if (getLeaderState().isFollowerBootstrapping(getFollower())) {
            // An older snapshot might include a former member with the same id, and the entries after it would make
            // this member a voter.
            return first == null ? null : later(first, getServer().getRaftConf().getLogEntryIndex() + 1);
        }
        // A group may start from a seed, which isn't in the log. Before the group's first commit, all running members
        // have the seed.
        boolean mayLackSeed = getFollower().getNextIndex() == RaftLog.LEAST_VALID_LOG_INDEX
                && getRaftLog().getLastCommittedIndex() >= RaftLog.LEAST_VALID_LOG_INDEX
                && !Member.machineOf(getServer()).beganEmpty();
        return mayLackSeed && state != FollowerState.PROBE ? later(first, 1) : first;
    }

    /**
     * The entry at which replication resumes for a follower that needs a snapshot; null if it needs none. Ratis returns
     * the log's first entry even if the term of the previous entry is unknown. A follower whose snapshot ends at that
     * previous entry would install nothing and be asked forever.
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

    /** Ratis builds the request while holding the division's monitor. */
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
            case NOT_LEADER -> onHigherTerm(reply.getTerm());
            case IN_PROGRESS, SNAPSHOT_UNAVAILABLE -> {
                // The request is repeated later.
            }
            default -> LOG.error("{}: the follower refuses to install: {}", this, reply.getResult());
        }
        resume();
    }
}
