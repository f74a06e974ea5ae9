package io.tidemark.stream.leader.consumer;

import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEffect.Cause;
import io.tidemark.stream.command.StreamEffect.RemovedDelivery;
import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.command.StreamReply.ConsumerOutcome;
import io.tidemark.stream.command.StreamRequest.Ack;
import io.tidemark.stream.command.StreamRequest.PullSpec;
import io.tidemark.stream.leader.context.LazyView;
import io.tidemark.stream.leader.context.LeaderScope;
import io.tidemark.stream.leader.delivery.ClientMessages;
import io.tidemark.stream.leader.delivery.PinnedClient;
import io.tidemark.stream.leader.delivery.PullRequest;
import io.tidemark.stream.leader.delivery.PushTarget;
import io.tidemark.stream.leader.delivery.ReplayTimer;
import io.tidemark.stream.leader.delivery.WaitingPulls;
import io.tidemark.stream.model.Durations;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.ConsumerConfig.PriorityPolicy;
import io.tidemark.stream.model.config.ConsumerConfig.ReplayPolicy;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.consumer.ConsumerSnapshot;
import io.tidemark.stream.state.consumer.SequenceHolders;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a stream's leader does for one consumer: gives messages to waiting pulls or to the push subject, in order, as fast as
 * the consumer wants them. Soft: built from the replicated state. What the log has to know of its deliveries is the
 * subclasses' part: {@link AckedConsumer} where acks are asked for, {@link NoAckConsumer} where they aren't.
 */
public abstract class ConsumerService {
    private static final int MAX_PER_RUN = 1024;
    private static final long UNFINISHED_RETRY_NANOS = 50_000_000L;

    /** A consumer whose way to its clients is full looks again after so long. */
    private static final long ROOM_RETRY_NANOS = 5_000_000L;
    /** A change of interest may be missed; a push consumer without listeners looks again after so long. */
    private static final long INTEREST_CHECK_NANOS = 2_000_000_000L;

    final MessageSource source;
    public final WaitingPulls pulls;
    public final InactivityTimer inactivity = new InactivityTimer();
    final ReplayTimer pace;
    private final String id;

    public LeaderScope scope;
    ConsumerConfig config;
    ClientMessages client;

    @Nullable
    PushTarget push;
    /** The consumer sequence of the last delivery that was given to somebody, or is on its way there through the log. */
    long consumerSequence;
    /** Nothing above it was given to anybody. */
    long deliveredStream;
    /** How often the consumer has begun anew. */
    long resets;
    /** When its pause ends; {@link Long#MAX_VALUE} where it isn't paused. */
    private long resumesAtNanos = Long.MAX_VALUE;
    /** Something may be given that wasn't before. */
    boolean hasMore;

    /** Since where this leader knows that the consumer has skipped nothing. */
    WorkQueueCleanup.Run run;

    private SubjectFilter filter;
    private @Nullable AutoCloseable watch;
    private long sentConsumerSequence;
    private long sentStreamSequence;
    private long retryAtNanos = Long.MAX_VALUE;
    private long interestCheckAtNanos;

    ConsumerService(LeaderScope scope, ConsumerSnapshot snapshot, long nowNanos) {
        this.scope = scope;
        id = snapshot.id();
        config = snapshot.config();
        filter = SubjectFilter.of(config.filterSubjects());
        source = new MessageSource(scope.blocks(), filter, snapshot.snapshotLast());
        pulls = new WaitingPulls(scope.outbox(), scope.account(), config);
        pace = new ReplayTimer(
                config.replayPolicy() == ReplayPolicy.ORIGINAL ? scope.blocks().last() : 0);
        consumerSequence = snapshot.position().deliveredConsumer();
        deliveredStream = snapshot.position().deliveredStream();
        resets = snapshot.position().resets();
        sentConsumerSequence = consumerSequence;
        sentStreamSequence = deliveredStream;
        run = new WorkQueueCleanup.Run(deliveredStream + 1, filter, resets);
        configure(scope, config, nowNanos);
    }

    public static ConsumerService open(LeaderScope scope, ConsumerSnapshot snapshot, LazyView view, long nowNanos) {
        return switch (snapshot.config().ackPolicy()) {
            case NONE, FLOW_CONTROL -> new NoAckConsumer(scope, snapshot, view, nowNanos);
            case ALL, EXPLICIT -> new AckedConsumer(scope, snapshot, view, nowNanos);
        };
    }

    public String id() {
        return id;
    }

    public ConsumerConfig config() {
        return config;
    }

    /** Which messages are its own. */
    SubjectFilter filter() {
        return filter;
    }

    /** The config changed; what waits and is pending stays. */
    public void reconfigure(LeaderScope newScope, ConsumerConfig newConfig, LazyView view, long nowNanos) {
        boolean filterChanged = !newConfig.filterSubjects().equals(config.filterSubjects());
        configure(newScope, newConfig, nowNanos);
        if (filterChanged) {
            filter = SubjectFilter.of(config.filterSubjects());
            run = new WorkQueueCleanup.Run(Math.max(run.from(), source.cursor()), filter, run.resets());
            seek(source.cursor(), view);
        }
        hasMore = true;
    }

    private void configure(LeaderScope newScope, ConsumerConfig newConfig, long nowNanos) {
        boolean targetChanged = push == null
                || !config.push().equals(newConfig.push())
                || config.rateLimitBitsPerSecond() != newConfig.rateLimitBitsPerSecond();
        scope = newScope;
        config = newConfig;
        pulls.configure(newConfig);
        inactivity.configure(newConfig.inactiveThresholdNanos(), nowNanos);
        long pauseNanos = newConfig.pauseUntilNanos() - newScope.epochNanos().getAsLong();
        resumesAtNanos = pauseNanos > 0 ? nowNanos + Durations.bounded(pauseNanos) : Long.MAX_VALUE;
        client = new ClientMessages(
                newScope.outbox(), newScope.account(), newScope.config().name(), newConfig);
        if (newConfig.isPush() && targetChanged) {
            push = new PushTarget(newConfig, newScope.config().limits().maxMessageSize(), nowNanos);
            interestChanged(nowNanos);
        }
    }

    final void seek(long sequence, LazyView view) {
        source.seek(filter, sequence, view);
    }

    /** The subject whose interest matters; empty on pull consumers. */
    public Optional<String> watchedSubject() {
        return Optional.ofNullable(push).map(target -> target.subject);
    }

    public void watchedBy(AutoCloseable newWatch) {
        unwatch();
        watch = newWatch;
    }

    private void unwatch() {
        if (watch != null) {
            try {
                watch.close();
            } catch (Exception e) {
                throw new IllegalStateException("consumer " + id + ": end of watch", e);
            }
            watch = null;
        }
    }

    // ---- what clients say

    public void pull(String reply, PullSpec spec, LazyView view, long nowNanos) {
        inactivity.used(nowNanos);
        long available = spec.noWait() && !isPaused() ? numAvailable(view) + dueCount() : 0;
        boolean isHeld = isFull() && !isPaused();
        pulls.add(reply, spec, isHeld ? Math.max(1, available) : available, ackPending(), nowNanos);
        hasMore = true;
    }

    public abstract void ack(Ack ack, LazyView view, long nowNanos);

    /** Runs {@code then} once the acks that ask for an answer have it, or this has stopped. */
    public void whenConfirmed(Runnable then) {
        then.run();
    }

    /** {@code lastStream} and {@code lastConsumer} are what the client has got, where it says so; else 0. */
    public void flowControl(String reply, long lastStream, long lastConsumer, long nowNanos) {
        inactivity.used(nowNanos);
        if (push != null && push.answered(reply)) {
            reached(lastStream, lastConsumer);
            hasMore = true;
        }
    }

    /** The client has got all up to there. */
    void reached(long lastStream, long lastConsumer) {}

    public void interestChanged(long nowNanos) {
        if (push != null) {
            checkInterest(push, nowNanos);
            inactivity.used(nowNanos);
        }
    }

    private void checkInterest(PushTarget target, long nowNanos) {
        boolean isActive = scope.outbox().hasInterest(scope.account(), target.subject, target.group);
        interestCheckAtNanos = nowNanos + INTEREST_CHECK_NANOS;
        if (isActive && !target.isActive) {
            target.isActive = true;
            target.lastSentAtNanos = nowNanos;
            hasMore = true;
        } else if (!isActive && target.isActive) {
            target.lost();
        }
    }

    // ---- what the log says

    /** Messages that pass the filter arrived, with consecutive sequences. Returns false where nobody could take them. */
    boolean arrived(long first, long last) {
        source.arrived(first, last);
        hasMore |= isAwaited();
        return isAwaited();
    }

    /** Whether a message that arrives may have a taker. */
    final boolean isAwaited() {
        return push != null || !pulls.isEmpty();
    }

    /** Returns true where it may go on because of that. */
    boolean removed(Cause cause, List<SequenceRange> ranges) {
        ranges.forEach(source::removed);
        return false;
    }

    /** Shows from now on which messages it waits for: it has to hear of their removal. */
    void showIn(SequenceHolders<ConsumerService> holders) {}

    /** Takes back {@link #showIn}. */
    void hide() {}

    /** True while it has to hear of every removal, or holds acks back. */
    boolean isAttentive() {
        return source.isAttentive();
    }

    /** The consumer begins anew; who waits goes on waiting. */
    public void reset(ConsumerSnapshot snapshot, LazyView view, long nowNanos) {
        sentConsumerSequence = snapshot.position().deliveredConsumer();
        sentStreamSequence = snapshot.position().deliveredStream();
        run = new WorkQueueCleanup.Run(
                sentStreamSequence + 1, filter, snapshot.position().resets());
        hasMore = true;
    }

    /** Pending messages that went with their messages. */
    public void pendingRemoved(List<RemovedDelivery> deliveries) {}

    // ---- timers

    /** Nothing is delivered for now. */
    final boolean isPaused() {
        return resumesAtNanos != Long.MAX_VALUE;
    }

    /** The pin ends, of whoever has it. Returns false where the consumer has no such group. */
    public boolean unpin(String group) {
        if (!config.priority().groups().contains(group)) {
            return false;
        }
        unpinned(group, "admin");
        return true;
    }

    private void unpinned(String group, String reason) {
        pulls.pinned.release();
        scope.advisories().unpinned(scope.about(config), group, reason);
        hasMore = true;
    }

    /** Does what is due: timeouts, heartbeats, redelivery timers. */
    public void tick(long nowNanos) {
        if (resumesAtNanos <= nowNanos) {
            resumesAtNanos = Long.MAX_VALUE;
            scope.advisories().resumed(scope.about(config), config.pauseUntilNanos());
            hasMore = true;
        }
        if (pulls.pinned.expiresAtNanos() <= nowNanos) {
            unpinned(pulls.pinned.group(), "timeout");
        }
        if (pulls.tick(nowNanos, sentConsumerSequence, sentStreamSequence)) {
            inactivity.used(nowNanos);
        }
        if (retryAtNanos <= nowNanos) {
            retryAtNanos = Long.MAX_VALUE;
            hasMore = true;
        }
        PushTarget target = push;
        if (target != null && !target.isActive && interestCheckAtNanos <= nowNanos) {
            checkInterest(target, nowNanos);
        }
        if (target != null && target.nextDeadlineNanos() <= nowNanos) {
            target.lastSentAtNanos = nowNanos;
            client.heartbeat(target, sentConsumerSequence, sentStreamSequence);
            if (wantsAnswer() && target.flowReply.isEmpty()) {
                client.askFlowControl(target, scope.random());
            }
        }
    }

    /** True where the client's answer to flow control would settle something. */
    boolean wantsAnswer() {
        return false;
    }

    /** The command to mark it with, once nobody has used it for its threshold. */
    public Optional<StreamCommand> inactivity(long nowNanos) {
        if (!inactivity.isOver(nowNanos)) {
            return Optional.empty();
        }
        if (push == null ? pulls.count() > 0 || awaitsAcks() : push.isActive) {
            inactivity.used(nowNanos);
            return Optional.empty();
        }
        inactivity.marking();
        return Optional.of(new StreamCommand.MarkInactive(id));
    }

    /** True while some client may still work on a message. */
    boolean awaitsAcks() {
        return false;
    }

    /** When to serve it again; {@link Long#MIN_VALUE}: at once. */
    long nextDeadlineNanos() {
        if (hasMore) {
            return Long.MIN_VALUE;
        }
        long deadline = Math.min(pulls.nextDeadlineNanos(), Math.min(retryAtNanos, inactivity.nextDeadlineNanos()));
        deadline = Math.min(deadline, Math.min(resumesAtNanos, pulls.pinned.expiresAtNanos()));
        return push == null
                ? deadline
                : Math.min(deadline, push.isActive ? push.nextDeadlineNanos() : interestCheckAtNanos);
    }

    // ---- serving

    /** Gives out what can be given out now. */
    public void serve(LazyView view, long nowNanos) {
        hasMore = false;
        if (isPaused()) {
            pulls.endReached();
            return;
        }
        int budget = MAX_PER_RUN;
        for (long before = consumerSequence; budget > 0 && step(view, nowNanos); before = consumerSequence) {
            budget -= (int) Math.max(1, consumerSequence - before);
        }
        hasMore |= budget <= 0;
    }

    private boolean step(LazyView view, long nowNanos) {
        if (push == null ? !pulls.findRoom() : !scope.outbox().hasRoom(scope.account(), push.subject)) {
            waitsUntil(nowNanos + ROOM_RETRY_NANOS, nowNanos);
            return false;
        }
        boolean isPendingDelete = hasTaker() && !scope.blocks().awaitsRepair(view) && source.isNextPendingDelete(view);
        // An ack may make room for a doomed message, which would then stay for ever behind its consumer.
        if (isPendingDelete ? scope.retainsByAcks() : scope.blocks().awaitsRepair(view)) {
            awaitUnfinished(nowNanos);
            return false;
        }
        if (isPendingDelete) {
            source.take();
        }
        return isPendingDelete || serveOne(view, nowNanos);
    }

    /** Goes on a little later, when the stream may have finished a removal or a repair. */
    final void awaitUnfinished(long nowNanos) {
        waitsUntil(nowNanos + UNFINISHED_RETRY_NANOS, nowNanos);
    }

    /** Returns false where nothing more can be done now. */
    abstract boolean serveOne(LazyView view, long nowNanos);

    /** A client may take a message now. */
    final boolean hasTaker() {
        return push == null ? !pulls.isEmpty() : push.isOpen();
    }

    /** The request that may get the next message; null where none may, and for push. */
    final @Nullable PullRequest taker(LazyView view, long nowNanos) {
        return push == null ? pulls.next(numRoughlyPending(view), ackPending(), nowNanos) : null;
    }

    long numRoughlyPending(LazyView view) {
        return source.roughlyPending(view);
    }

    /** How many messages wait for an ack. */
    int ackPending() {
        return 0;
    }

    /** True where no new message may be given before something is settled. */
    abstract boolean isFull();

    /** How many messages wait for redelivery, at most. */
    int dueCount() {
        return 0;
    }

    /** True where the message keeps its distance to the one before it, and has to wait for that. */
    final boolean isEarly(StoredMessage message, long nowNanos) {
        return waitsUntil(pace.dueAtNanos(message, nowNanos), nowNanos);
    }

    /** True where the consumer's rate doesn't allow so many bytes yet. */
    final boolean isTooFast(long bytes, long nowNanos) {
        return push != null && waitsUntil(push.allowedAtNanos(bytes, nowNanos), nowNanos);
    }

    private boolean waitsUntil(long atNanos, long nowNanos) {
        if (atNanos > nowNanos) {
            retryAtNanos = Math.min(retryAtNanos, atNanos);
        }
        return atNanos > nowNanos;
    }

    /** Returns false where the request ends instead, because the message is larger than what it still takes. */
    final boolean fits(@Nullable PullRequest request, long bytes) {
        if (request != null && request.hasByteBudget && bytes > request.bytesLeft) {
            pulls.endOversized(request);
            return false;
        }
        return true;
    }

    final void reserve(@Nullable PullRequest request, long bytes) {
        if (request != null) {
            pin(request);
            pulls.reserved(request, bytes);
        } else if (push != null) {
            push.reserve(bytes);
        }
    }

    /** The first client that gets a message is the only one from then on. */
    final void pin(PullRequest request) {
        PinnedClient pinned = pulls.pinned;
        if (config.priority().policy() == PriorityPolicy.PINNED_CLIENT && pinned.isFree() && !request.claim.isPlain()) {
            pinned.take(
                    request.claim.group(), scope.random(), scope.epochNanos().getAsLong());
            pinned.used(request.desiredAtNanos, config.priority().timeoutNanos());
            request.pinId = pinned.pin().clientId();
            scope.advisories().pinned(scope.about(config), request.claim.group(), request.pinId);
        }
    }

    /** Returns false where nobody listens. */
    final boolean send(@Nullable PullRequest request, StoredMessage message, String ackReply) {
        return request != null
                ? client.deliver(request, message, ackReply)
                : client.deliver(Objects.requireNonNull(push), message, ackReply);
    }

    final void sent(@Nullable PullRequest request, long stream, long consumer, long bytes, long nowNanos) {
        sentConsumerSequence = consumer;
        sentStreamSequence = stream;
        inactivity.used(nowNanos);
        if (request != null) {
            pulls.handedOver(request, nowNanos);
        }
        PushTarget target = push;
        if (request == null && target != null && target.sent(bytes, nowNanos)) {
            client.askFlowControl(target, scope.random());
        }
    }

    // ---- recording

    /** What was held back is recorded next. Returns false where there is nothing. */
    public abstract boolean recordHeld();

    /** No client is served here from now on: what the next leader should know is recorded next. */
    public abstract void recordAll(LazyView view);

    abstract boolean hasProgress(long nowNanos);

    /** What is to be recorded next, at most so many deliveries. */
    abstract Progress takeProgress(int maxDeliveries, long nowNanos);

    /** The progress was applied. */
    abstract void recorded(Progress progress, ConsumerOutcome outcome, LazyView view, long nowNanos);

    /** The progress didn't reach the log, or, unless {@code certainlyNot}, may have. */
    abstract void failed(Progress progress, boolean certainlyNot, LazyView view, long nowNanos);

    // ---- end and display

    /** Ends the waiting pulls with a status. */
    public void stop(String status) {
        unwatch();
        pulls.endAll(status, false);
    }

    int numWaiting() {
        return pulls.count();
    }

    /** What was never given to anybody. */
    long numPending(LazyView view) {
        return source.numPending(view);
    }

    /** How many of the pending messages may be given now. */
    long numAvailable(LazyView view) {
        return numPending(view);
    }

    /** The consumer as its clients know it, out of what the log has recorded. */
    abstract ConsumerSnapshot given(ConsumerSnapshot recorded);

    boolean isPushBound() {
        return push != null && push.isActive;
    }
}
