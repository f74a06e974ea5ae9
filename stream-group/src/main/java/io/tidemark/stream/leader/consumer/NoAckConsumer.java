package io.tidemark.stream.leader.consumer;

import io.tidemark.stream.command.ConsumerProgress.Delivery;
import io.tidemark.stream.command.ConsumerProgress.Settlement;
import io.tidemark.stream.command.StreamReply.ConsumerOutcome;
import io.tidemark.stream.command.StreamRequest.Ack;
import io.tidemark.stream.command.StreamRequest.PullSpec;
import io.tidemark.stream.leader.consumer.Progress.Reached;
import io.tidemark.stream.leader.consumer.Progress.Settling;
import io.tidemark.stream.leader.context.LazyView;
import io.tidemark.stream.leader.context.LeaderScope;
import io.tidemark.stream.leader.delivery.DeliveryRun;
import io.tidemark.stream.leader.delivery.LeasedConsumer;
import io.tidemark.stream.leader.delivery.PullRequest;
import io.tidemark.stream.leader.delivery.PushTarget;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.state.consumer.ConsumerPosition;
import io.tidemark.stream.state.consumer.ConsumerSnapshot;
import io.tidemark.stream.state.read.BlockSlice;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A consumer whose messages aren't acked individually. They are sent at once, and the consumer's position is recorded
 * in the log once a second. If the leader crashes, the next one may redeliver the messages of that second.
 *
 * <p>With the ack policy {@code flow_control}, the client's flow control responses report what it has received, and
 * those messages count as acked.
 */
final class NoAckConsumer extends ConsumerService {
    private static final long RECORD_INTERVAL_NANOS = 1_000_000_000L;

    final LeasePolicy leasePolicy = new LeasePolicy();

    private final boolean hasFloor;
    /** When a message was last sent, since the epoch. */
    private long sentAtNanos;
    /** When the client last reported its position, since the epoch. */
    private long reachedAtNanos;

    private long recordedStream;
    private long recordedFloor;
    private long recordedAtNanos;
    private int inFlight;
    private boolean isHurried;

    private Reach floor;

    /** Whether messages may be sent in runs and no run has been refused in this turn. */
    private boolean offersRuns;

    /** Whether another node serves the consumer for now; see {@link ConsumerLeases}. */
    private boolean isLeased;

    private long removalsWhenLeased;

    NoAckConsumer(LeaderScope scope, ConsumerSnapshot snapshot, LazyView view, long nowNanos) {
        super(scope, snapshot, nowNanos);
        hasFloor = config.ackPolicy() == AckPolicy.FLOW_CONTROL;
        ConsumerPosition position = snapshot.position();
        floor = new Reach(position.floorStream(), position.floorConsumer());
        recordedStream = deliveredStream;
        recordedFloor = floor.stream();
        recordedAtNanos = nowNanos;
        seek(deliveredStream + 1, view);
        hasMore = true;
    }

    /** A stream sequence and the matching consumer sequence. */
    private record Reach(long stream, long consumer) {}

    @Override
    public void pull(String reply, PullSpec spec, LazyView view, long nowNanos) {
        super.pull(reply, spec, view, nowNanos);
        leasePolicy.pulled(LeasedConsumer.takes(spec, config), nowNanos);
    }

    @Override
    public void ack(Ack ack, LazyView view, long nowNanos) {
        inactivity.used(nowNanos);
    }

    @Override
    public void reset(ConsumerSnapshot snapshot, LazyView view, long nowNanos) {
        super.reset(snapshot, view, nowNanos);
        ConsumerPosition position = snapshot.position();
        consumerSequence = position.deliveredConsumer();
        deliveredStream = position.deliveredStream();
        resets = position.resets();
        floor = new Reach(position.floorStream(), position.floorConsumer());
        recordedStream = deliveredStream;
        recordedFloor = floor.stream();
        sentAtNanos = 0;
        reachedAtNanos = 0;
        seek(deliveredStream + 1, view);
    }

    @Override
    void reached(long lastStream, long lastConsumer) {
        boolean moves = lastStream > floor.stream() && lastConsumer > floor.consumer();
        if (hasFloor && moves && lastStream <= deliveredStream) {
            floor = new Reach(lastStream, Math.min(lastConsumer, consumerSequence));
            reachedAtNanos = scope.epochNanos().getAsLong();
            isHurried = true;
        }
    }

    @Override
    boolean wantsAnswer() {
        return ackPending() > 0;
    }

    @Override
    int ackPending() {
        return hasFloor ? (int) Math.min(Integer.MAX_VALUE, consumerSequence - floor.consumer()) : 0;
    }

    @Override
    boolean isFull() {
        return hasFloor && config.maxAckPending() > 0 && ackPending() >= config.maxAckPending();
    }

    @Override
    public void serve(LazyView view, long nowNanos) {
        long before = consumerSequence;
        if (isLeased) {
            hasMore = false;
        } else {
            offersRuns = client.takesRuns() && !hasFloor && !pace.holdsBack();
            super.serve(view, nowNanos);
        }
        if (consumerSequence != before) {
            sentAtNanos = scope.epochNanos().getAsLong();
        }
    }

    @Override
    boolean serveOne(LazyView view, long nowNanos) {
        if (!hasTaker() || isFull()) {
            return false;
        }
        StoredMessage message = source.peek(view);
        if (message == null) {
            pulls.endReached();
            return false;
        }
        // Chosen only now, so that a request whose client is briefly disconnected stays until there is a message for
        // it.
        PullRequest request = taker(view, nowNanos);
        if (push == null && request == null || isEarly(message, nowNanos) || lacksMemory(message, nowNanos)) {
            return false;
        }
        String ackReply = client.ackReply(message, 1, consumerSequence + 1, source.roughlyPending(view) - 1);
        long bytes = client.bytesOf(message, ackReply);
        if (!fits(request, bytes)) {
            return true;
        }
        if (isTooFast(bytes, nowNanos)) {
            return false;
        }
        if (!send(request, message, ackReply)) {
            if (request != null) {
                pulls.drop(request);
            } else if (push != null) {
                push.lost();
            }
            return request != null;
        }
        source.take();
        consumerSequence++;
        deliveredStream = message.sequence();
        reserve(request, bytes);
        sent(request, message.sequence(), consumerSequence, bytes, nowNanos);
        PushTarget target = push;
        if (target != null && isFull() && target.flowReply.isEmpty()) {
            client.askFlowControl(target, scope.random()); // nothing more is sent until the client responds
        }
        if (offersRuns && !scope.blocks().mayHoldPendingDeletes()) {
            serveRun(request, nowNanos);
        }
        return true;
    }

    /**
     * Sends the cached messages that follow the one just sent to the same client, as long as no decision is needed. A
     * message that completes a request or triggers a flow control request is left to {@link #serveOne}.
     */
    private void serveRun(@Nullable PullRequest request, long nowNanos) {
        BlockSlice atHand = source.atHand();
        if (atHand == null) {
            return;
        }
        if (request != null && pulls.isOnlyClient(request)) {
            long maxBytes = request.hasByteBudget ? request.bytesLeft - 1 : Long.MAX_VALUE;
            long before = consumerSequence;
            long bytes = sendRun(request.reply, atHand.atMost(request.messagesLeft - 1L), maxBytes);
            request.served((int) (consumerSequence - before), bytes);
            sent(null, deliveredStream, consumerSequence, bytes, nowNanos);
        } else if (push != null && push.group == null) {
            long bytes = sendRun(push.subject, atHand, push.freeBytes());
            reserve(null, bytes);
            sent(null, deliveredStream, consumerSequence, bytes, nowNanos);
        }
    }

    /** Returns the number of bytes sent. */
    private long sendRun(String to, @Nullable BlockSlice stretch, long maxBytes) {
        if (stretch == null) {
            return 0;
        }
        DeliveryRun sent = client.deliver(to, stretch, consumerSequence, source.lastCounted(), maxBytes);
        offersRuns = sent.taken() > 0;
        if (offersRuns) {
            source.take(sent.taken());
            consumerSequence += sent.taken();
            deliveredStream = stretch.firstSequence() + sent.taken() - 1;
        }
        return sent.takenBytes();
    }

    // ---- leases

    /** Delivers nothing until {@link #takeBack}. */
    void lease() {
        isLeased = true;
        removalsWhenLeased = scope.blocks().removals().count();
    }

    /**
     * Resumes after a lease, during which the leaseholder delivered this many messages, up to the stream sequence
     * {@code last}.
     */
    void takeBack(long delivered, long last, long nowNanos) {
        isLeased = false;
        hasMore = true;
        if (delivered > 0) {
            source.skip(delivered, last, removalsWhenLeased);
            consumerSequence += delivered;
            deliveredStream = last;
            sentAtNanos = scope.epochNanos().getAsLong();
            sent(null, last, consumerSequence, 0, nowNanos);
        }
    }

    @Override
    boolean awaitsAcks() {
        return isLeased;
    }

    // ---- recording

    @Override
    long nextDeadlineNanos() {
        long deadline = super.nextDeadlineNanos();
        return hasNews() ? Math.min(deadline, recordedAtNanos + RECORD_INTERVAL_NANOS) : deadline;
    }

    @Override
    public boolean recordHeld() {
        return isHurried && hasNews();
    }

    @Override
    public void recordAll(LazyView view) {
        isHurried = true;
    }

    @Override
    boolean hasProgress(long nowNanos) {
        return hasNews() && (isHurried || scope.retainsByAcks() || nowNanos - recordedAtNanos >= RECORD_INTERVAL_NANOS);
    }

    private boolean hasNews() {
        return inFlight == 0 && (deliveredStream > recordedStream || hasFloor && floor.stream() > recordedFloor);
    }

    @Override
    Progress takeProgress(int maxDeliveries, long nowNanos) {
        List<Settling> settling = new ArrayList<>();
        List<Progress.Planned> deliveries = new ArrayList<>();
        if (hasFloor && floor.stream() > recordedFloor) {
            settling.add(new Settling(Settlement.position(floor.stream(), floor.consumer()), ""));
            recordedFloor = floor.stream();
        }
        if (deliveredStream > recordedStream) {
            deliveries.add(new Reached(new Delivery(deliveredStream, consumerSequence, 2)));
            recordedStream = deliveredStream;
        }
        recordedAtNanos = nowNanos;
        isHurried = false;
        inFlight++;
        return new Progress(this, settling, deliveries, resets);
    }

    @Override
    void recorded(Progress progress, ConsumerOutcome outcome, LazyView view, long nowNanos) {
        inFlight--;
    }

    @Override
    void failed(Progress progress, boolean certainlyNot, LazyView view, long nowNanos) {
        inFlight--;
        // Recording a position again is harmless.
        recordedStream = 0;
        recordedFloor = 0;
    }

    @Override
    ConsumerSnapshot given(ConsumerSnapshot recorded) {
        ConsumerPosition before = recorded.position();
        // A purge may have advanced the position in the log.
        long stream = Math.max(before.deliveredStream(), deliveredStream);
        Reach settled = hasFloor ? floor : new Reach(stream, consumerSequence);
        return recorded.at(new ConsumerPosition(
                consumerSequence,
                stream,
                Math.max(before.deliveredAtNanos(), sentAtNanos),
                settled.consumer(),
                settled.stream(),
                Math.max(before.ackedAtNanos(), reachedAtNanos),
                before.inactive(),
                before.changedAtIndex(),
                before.resets()));
    }
}
