package io.tidemark.stream.leader.consumer;

import io.tidemark.raft.LargeBudget;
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
 * Serves one consumer on the stream's leader: delivers messages to waiting pulls or to the push subject, in order and
 * at the consumer's pace. This is soft state, built from the replicated state. The subclasses decide what to record in
 * the log: {@link AckedConsumer} if acks are required, {@link NoAckConsumer} otherwise.
 */
public abstract class ConsumerService {
    private static final int MAX_PER_RUN = 1024;
    private static final long UNFINISHED_RETRY_NANOS = 50_000_000L;

    /** Retry interval while the path to the consumer's clients is congested. */
    private static final long ROOM_RETRY_NANOS = 5_000_000L;
    /** How often a push consumer without subscribers rechecks interest, in case a change was missed. */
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
    /** The consumer sequence of the last delivery that was sent or is being recorded. */
    long consumerSequence;
    /** No higher stream sequence has been delivered. */
    long deliveredStream;
    /** How many times the consumer has been reset. */
    long resets;
    /** When the pause expires; {@link Long#MAX_VALUE} if the consumer isn't paused. */
    private long resumesAtNanos = Long.MAX_VALUE;
    /** Whether more messages may have become deliverable. */
    boolean hasMore;

    /** The position from which this leader knows that the consumer has skipped no message. */
    WorkQueueCleanup.Run run;

    private SubjectFilter filter;
    private @Nullable AutoCloseable watch;
    private long sentConsumerSequence;
    private long sentStreamSequence;
    private long retryAtNanos = Long.MAX_VALUE;
    private long interestCheckAtNanos;

    /** Set while the next message is known to be large, so that it is not loaded again at each retry. */
    private boolean awaitsMemory;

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

    /** The consumer's subject filter. */
    SubjectFilter filter() {
        return filter;
    }

    /** Applies a changed config; waiting pulls and pending messages are kept. */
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

    /** The deliver subject whose interest is watched; empty for pull consumers. */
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

    // ---- client requests

    public void pull(String reply, PullSpec spec, LazyView view, long nowNanos) {
        inactivity.used(nowNanos);
        long available = spec.noWait() && !isPaused() ? numAvailable(view) + dueCount() : 0;
        boolean isHeld = isFull() && !isPaused();
        pulls.add(reply, spec, isHeld ? Math.max(1, available) : available, ackPending(), nowNanos);
        hasMore = true;
    }

    public abstract void ack(Ack ack, LazyView view, long nowNanos);

    /** Runs {@code then} once the acks that request a confirmation have received it, or this service has stopped. */
    public void whenConfirmed(Runnable then) {
        then.run();
    }

    /**
     * {@code lastStream} and {@code lastConsumer} are the last sequences that the client received, or 0 if it doesn't
     * report them.
     */
    public void flowControl(String reply, long lastStream, long lastConsumer, long nowNanos) {
        inactivity.used(nowNanos);
        if (push != null && push.answered(reply)) {
            reached(lastStream, lastConsumer);
            hasMore = true;
        }
    }

    /** Called when the client has received everything up to these sequences. */
    void reached(long lastStream, long lastConsumer) {}

    public void interestChanged(long nowNanos) {
        if (push != null) {
            checkInterest(push, nowNanos);
            inactivity.used(nowNanos);
        }
    }

    private void checkInterest(PushTarget target, long nowNanos) {
        boolean isActive = scope.outbox().hasExactInterest(scope.account(), target.subject, target.group);
        interestCheckAtNanos = nowNanos + INTEREST_CHECK_NANOS;
        if (isActive && !target.isActive) {
            target.isActive = true;
            target.lastSentAtNanos = nowNanos;
            hasMore = true;
        } else if (!isActive && target.isActive) {
            target.lost();
        }
    }

    // ---- applied commands

    /**
     * Called when matching messages with consecutive sequences have arrived. Returns false if no client could take
     * them.
     */
    boolean arrived(long first, long last) {
        source.arrived(first, last);
        hasMore |= isAwaited();
        return isAwaited();
    }

    /** Whether a client may be waiting for a new message. */
    final boolean isAwaited() {
        return push != null || !pulls.isEmpty();
    }

    /** Returns true if the removal may allow more deliveries. */
    boolean removed(Cause cause, List<SequenceRange> ranges) {
        ranges.forEach(source::removed);
        return false;
    }

    /**
     * Registers the consumer's pending messages in {@code holders} from now on, so that it is notified of their
     * removal.
     */
    void showIn(SequenceHolders<ConsumerService> holders) {}

    /** Undoes {@link #showIn}. */
    void hide() {}

    /** True while the consumer must be notified of every removal, or has buffered acks. */
    boolean isAttentive() {
        return source.isAttentive();
    }

    /** Resets the consumer; waiting pulls keep waiting. */
    public void reset(ConsumerSnapshot snapshot, LazyView view, long nowNanos) {
        source.snapshotEndsAt(snapshot.snapshotLast());
        sentConsumerSequence = snapshot.position().deliveredConsumer();
        sentStreamSequence = snapshot.position().deliveredStream();
        run = new WorkQueueCleanup.Run(
                sentStreamSequence + 1, filter, snapshot.position().resets());
        hasMore = true;
    }

    /** Called for pending deliveries that were removed together with their messages. */
    public void pendingRemoved(List<RemovedDelivery> deliveries) {}

    // ---- timers

    /** While the consumer is paused, nothing is delivered. */
    final boolean isPaused() {
        return resumesAtNanos != Long.MAX_VALUE;
    }

    /** Unpins whichever client is pinned. Returns false if the consumer has no such priority group. */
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

    /** Runs due timers: timeouts, heartbeats and redeliveries. */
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

    /** True if the client's flow control response would acknowledge messages. */
    boolean wantsAnswer() {
        return false;
    }

    /** The command that marks the consumer inactive, once it has been unused for its inactive threshold. */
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

    /** True while a client may still be processing a message. */
    boolean awaitsAcks() {
        return false;
    }

    /** When to serve the consumer again; {@link Long#MIN_VALUE} means at once. */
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

    /** Delivers the messages that are deliverable now. */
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
        awaitsMemory = awaitsMemory && hasTaker() && !hasRoomForLarge();
        if (awaitsMemory
                || (push == null ? !pulls.findRoom() : !scope.outbox().hasRoom(scope.account(), push.subject))) {
            waitsUntil(nowNanos + ROOM_RETRY_NANOS, nowNanos);
            return false;
        }
        boolean isPendingDelete = hasTaker() && !scope.blocks().awaitsRepair(view) && source.isNextPendingDelete(view);
        // An ack may make room for a message that is pending deletion. If the consumer had skipped that message, it
        // would stay forever.
        if (isPendingDelete ? scope.retainsByAcks() : scope.blocks().awaitsRepair(view)) {
            awaitUnfinished(nowNanos);
            return false;
        }
        if (isPendingDelete) {
            source.take();
        }
        return isPendingDelete || serveOne(view, nowNanos);
    }

    /** Retries a little later, when the stream may have finished a removal or a repair. */
    final void awaitUnfinished(long nowNanos) {
        waitsUntil(nowNanos + UNFINISHED_RETRY_NANOS, nowNanos);
    }

    /** Returns false if nothing more can be done now. */
    abstract boolean serveOne(LazyView view, long nowNanos);

    /** Whether a client can take a message now. */
    final boolean hasTaker() {
        return push == null ? !pulls.isEmpty() : push.isOpen();
    }

    /** The request that may get the next message; null if there is none, and for push consumers. */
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

    /** True if no new message may be delivered until a pending one is settled. */
    abstract boolean isFull();

    /** An upper bound on the number of messages that wait for redelivery. */
    int dueCount() {
        return 0;
    }

    /** True if the message is large, and must wait until others have left the node. */
    final boolean lacksMemory(StoredMessage message, long nowNanos) {
        awaitsMemory = message.payload().size() > LargeBudget.LARGE_BYTES && !hasRoomForLarge();
        return awaitsMemory && waitsUntil(nowNanos + ROOM_RETRY_NANOS, nowNanos);
    }

    private boolean hasRoomForLarge() {
        return !scope.blocks().cache().isOverReserved() && scope.outbox().hasRoomForLarge();
    }

    /** True if replay at the original pace requires the message to wait. */
    final boolean isEarly(StoredMessage message, long nowNanos) {
        return waitsUntil(pace.dueAtNanos(message, nowNanos), nowNanos);
    }

    /** True if the consumer's rate limit doesn't allow this many bytes yet. */
    final boolean isTooFast(long bytes, long nowNanos) {
        return push != null && waitsUntil(push.allowedAtNanos(bytes, nowNanos), nowNanos);
    }

    private boolean waitsUntil(long atNanos, long nowNanos) {
        if (atNanos > nowNanos) {
            retryAtNanos = Math.min(retryAtNanos, atNanos);
        }
        return atNanos > nowNanos;
    }

    /** Returns false, and terminates the request, if the message exceeds the request's remaining bytes. */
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

    /** Pins the first client that gets a message; from then on it is the only recipient. */
    final void pin(PullRequest request) {
        PinnedClient pinned = pulls.pinned;
        if (config.priority().policy() == PriorityPolicy.PINNED_CLIENT && pinned.isFree() && !request.claim.isPlain()) {
            pinned.take(
                    request.claim.group(), scope.random(), scope.epochNanos().getAsLong());
            pinned.used(request.interestSeenAtNanos, config.priority().timeoutNanos());
            request.pinId = pinned.pin().clientId();
            scope.advisories().pinned(scope.about(config), request.claim.group(), request.pinId);
        }
    }

    /** Returns false if there is no subscriber. */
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

    /** Makes buffered progress due for recording. Returns false if there is none. */
    public abstract boolean recordHeld();

    /** Makes all state that the next leader needs due for recording, because this leader stops serving clients. */
    public abstract void recordAll(LazyView view);

    abstract boolean hasProgress(long nowNanos);

    /** Takes the progress to record next, with at most {@code maxDeliveries} deliveries. */
    abstract Progress takeProgress(int maxDeliveries, long nowNanos);

    /** Called when the progress was applied. */
    abstract void recorded(Progress progress, ConsumerOutcome outcome, LazyView view, long nowNanos);

    /** Called when the proposal failed. Unless {@code certainlyNot}, the progress may still have reached the log. */
    abstract void failed(Progress progress, boolean certainlyNot, LazyView view, long nowNanos);

    // ---- stopping and consumer info

    /** Terminates the waiting pulls with a status. */
    public void stop(String status) {
        unwatch();
        pulls.endAll(status, false);
    }

    int numWaiting() {
        return pulls.count();
    }

    /** The number of messages that were never delivered. */
    long numPending(LazyView view) {
        return source.numPending(view);
    }

    /** Like {@link #numPending}, for a client that is shown this last delivered stream sequence. */
    long numPendingAfter(long shownStream, LazyView view) {
        return numPending(view);
    }

    /** How many of the pending messages can be delivered now. */
    long numAvailable(LazyView view) {
        return numPending(view);
    }

    /** The consumer's state as clients see it, derived from the state recorded in the log. */
    abstract ConsumerSnapshot given(ConsumerSnapshot recorded);

    boolean isPushBound() {
        return push != null && push.isActive;
    }
}
