package io.tidemark.stream.leader.consumer;

import io.tidemark.stream.command.ConsumerProgress.Delivery;
import io.tidemark.stream.command.ConsumerProgress.Settlement;
import io.tidemark.stream.command.StreamEffect.Cause;
import io.tidemark.stream.command.StreamEffect.RemovedDelivery;
import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.command.StreamReply.ConsumerOutcome;
import io.tidemark.stream.command.StreamRequest.Ack;
import io.tidemark.stream.command.StreamRequest.Ack.AckKind;
import io.tidemark.stream.command.StreamRequest.PullSpec;
import io.tidemark.stream.leader.consumer.PendingMessages.Entry;
import io.tidemark.stream.leader.consumer.PendingMessages.Stage;
import io.tidemark.stream.leader.consumer.Progress.PassedOver;
import io.tidemark.stream.leader.consumer.Progress.Planned;
import io.tidemark.stream.leader.consumer.Progress.Settling;
import io.tidemark.stream.leader.consumer.Progress.ToClient;
import io.tidemark.stream.leader.consumer.Progress.Withdrawal;
import io.tidemark.stream.leader.context.LazyView;
import io.tidemark.stream.leader.context.LeaderScope;
import io.tidemark.stream.leader.delivery.PullRequest;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.state.consumer.ConsumerReader;
import io.tidemark.stream.state.consumer.ConsumerSnapshot;
import io.tidemark.stream.state.consumer.SequenceHolders;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A consumer whose messages must be acked. Each delivery is recorded in the log before it is sent, so that the next
 * leader knows every ack that can arrive. A message that isn't acked in time is redelivered. If the log's outcome
 * differs from what this leader expected, the in-memory state is rebuilt from the replicated state.
 */
final class AckedConsumer extends ConsumerService {
    /**
     * The largest message that is prefetched. A larger one costs more than the log entry it would save, and occupies
     * memory in the meantime.
     */
    private static final long MAX_PREPARED_BYTES = 16 << 10;

    /** How many messages of busy subjects may be skipped in search of other subjects. */
    private static final int MAX_PASSED_OVER = 10_000;

    private final PendingMessages pending = new PendingMessages();
    private final BufferedAcks settlements = new BufferedAcks();
    private final PrefetchedDeliveries prepared = new PrefetchedDeliveries();
    private final Acknowledgements acks = new Acknowledgements(pending, settlements, scope, config, client);
    private final OutgoingDeliveries outgoing =
            new OutgoingDeliveries(scope.blocks().cache());

    /** Whether only the oldest pending message of each subject is delivered. */
    private boolean ordersSubjects;

    private int inFlight;
    /** Whether the in-memory state differs from the log's. */
    private boolean isStale;

    AckedConsumer(LeaderScope scope, ConsumerSnapshot snapshot, LazyView view, long nowNanos) {
        super(scope, snapshot, nowNanos);
        ordersSubjects = config.extension().ordersSubjects();
        rebuild(snapshot, view, nowNanos);
    }

    @Override
    public void reconfigure(LeaderScope newScope, ConsumerConfig newConfig, LazyView view, long nowNanos) {
        if (push != null && !push.subject.equals(newConfig.push().deliverSubject())) {
            pending.expireAll(); // the client on the former subject won't ack them
        }
        super.reconfigure(newScope, newConfig, view, nowNanos);

        prepared.unwanted();
        acks.reconfigure(newScope, newConfig, client);
        if (newConfig.extension().ordersSubjects() != ordersSubjects) {
            isStale = true;
            ordersSubjects = !ordersSubjects;
        }
        refresh(view, nowNanos);
    }

    /** Loads the replicated state; the timers of deliveries that are already known keep running. */
    private void rebuild(ConsumerSnapshot snapshot, LazyView view, long nowNanos) {
        pending.takeOver(
                snapshot.pending(),
                config,
                scope.epochNanos().getAsLong(),
                nowNanos,
                ordersSubjects ? sequence -> subjectOf(sequence, view) : sequence -> null);
        settlements.repeatable().forEach(acks::markSettling);
        isStale = false;
        consumerSequence = snapshot.position().deliveredConsumer();
        deliveredStream = snapshot.position().deliveredStream();
        resets = snapshot.position().resets();
        prepared.retain(sequence -> isPrepared(pending.find(sequence)));
        if (prepared.size() == 0) {
            prepared.reset(deliveredStream, consumerSequence);
        }
        seek(deliveredStream + 1, view);
        hasMore = true;
    }

    private @Nullable String subjectOf(long sequence, LazyView view) {
        StoredMessage message = scope.blocks().find(sequence, view);
        return message == null ? null : message.subject();
    }

    private static boolean isPrepared(@Nullable Entry entry) {
        return entry != null && entry.stage == Stage.PREPARED;
    }

    // ---- client requests

    @Override
    public void pull(String reply, PullSpec spec, LazyView view, long nowNanos) {
        prepared.pulled(nowNanos);
        super.pull(reply, spec, view, nowNanos);
    }

    @Override
    public void ack(Ack ack, LazyView view, long nowNanos) {
        inactivity.used(nowNanos);
        if (ack.streamSequence() <= 0 || ack.streamSequence() > deliveredStream) {
            return;
        }
        Entry entry = pending.find(ack.streamSequence());
        if (entry != null && entry.isPassedOver) {
            return; // it was never delivered
        }
        hasMore |= acks.take(ack, entry, nowNanos);
        PullSpec next = ack.next();
        if (ack.kind() == AckKind.NEXT && next != null && !ack.reply().isEmpty()) {
            pull(ack.reply(), next, view, nowNanos);
        }
    }

    // ---- applied commands

    @Override
    public void reset(ConsumerSnapshot snapshot, LazyView view, long nowNanos) {
        super.reset(snapshot, view, nowNanos);
        isStale = true;
        refresh(view, nowNanos);
    }

    @Override
    boolean removed(Cause cause, List<SequenceRange> ranges) {
        super.removed(cause, ranges);
        boolean isDiscarded = cause == Cause.LIMITS || cause == Cause.AGE;
        if (!isDiscarded && cause != Cause.ACKED && ranges.stream().anyMatch(this::mayBePrefetched)) {
            prepared.gap();
        }
        prepared.removed(ranges);
        if (pending.size() == 0) {
            return false;
        }
        boolean wasFull = isFull();
        for (SequenceRange range : ranges) {
            if (isDiscarded) {
                pending.discardRange(range.first(), range.last());
            } else {
                pending.removeRange(range.first(), range.last());
            }
        }
        boolean goesOn = wasFull || pending.nextDue() != null || prepared.hasGap();
        hasMore |= goesOn;
        return goesOn;
    }

    private boolean mayBePrefetched(SequenceRange range) {
        return prepared.size() > 0 && range.last() > prepared.givenStream() && range.first() < source.cursor();
    }

    @Override
    void showIn(SequenceHolders<ConsumerService> holders) {
        pending.showIn(holders, this);
    }

    @Override
    public void stop(String status) {
        super.stop(status);
        outgoing.close();
        settlements.awaited.stop();
    }

    @Override
    public void whenConfirmed(Runnable then) {
        settlements.awaited.whenEnded(then);
    }

    @Override
    void hide() {
        pending.hide();
    }

    @Override
    boolean isAttentive() {
        return !settlements.isEmpty() || super.isAttentive();
    }

    @Override
    public void pendingRemoved(List<RemovedDelivery> deliveries) {
        for (RemovedDelivery delivery : deliveries) {
            pending.remove(delivery.streamSequence());
            if (delivery.count() > 0 && delivery.streamSequence() <= prepared.givenStream()) {
                scope.advisories()
                        .terminated(
                                scope.about(config),
                                delivery.streamSequence(),
                                delivery.consumerSequence(),
                                delivery.count(),
                                "Unacknowledged message was deleted");
            }
        }
        hasMore = true;
    }

    // ---- timers

    @Override
    public void tick(long nowNanos) {
        super.tick(nowNanos);
        hasMore |= pending.expire(nowNanos);
    }

    @Override
    boolean awaitsAcks() {
        return pending.nextDeadlineNanos() != Long.MAX_VALUE;
    }

    @Override
    long nextDeadlineNanos() {
        long deadline = Math.min(super.nextDeadlineNanos(), pending.nextDeadlineNanos());
        deadline = Math.min(deadline, settlements.nextDeadlineNanos());
        return outgoing.isIdle() && !isStale ? Math.min(deadline, prepared.withdrawAtNanos()) : deadline;
    }

    // ---- serving

    @Override
    public void serve(LazyView view, long nowNanos) {
        if (isStale) {
            hasMore = false;
            return;
        }
        super.serve(view, nowNanos);
        if (isPaused()) {
            withdraw(view);
            return;
        }
        if (prepared.isUnwanted() || prepared.withdrawAtNanos() <= nowNanos) {
            withdraw(view);
        }
        prepare(view, nowNanos);
    }

    @Override
    boolean serveOne(LazyView view, long nowNanos) {
        if (outgoing.isFull()) {
            return false;
        }
        Entry again = pending.nextDue();
        if (again != null && again.isSpent(config.maxDeliver())) {
            return giveUp(again);
        }
        if (!hasTaker()) {
            return false;
        }
        if (!prepared.isEmpty()) {
            return again == null && !prepared.isUnwanted() && !scope.blocks().holdsPendingDeletes(view)
                    ? offerPrepared(view, nowNanos)
                    : withdraw(view);
        }
        if (again == null && isFull()) {
            if (settlements.isEmpty() && inFlight == 0) { // an ack that is still being recorded may make room
                pulls.limitReached();
            }

            return false;
        }
        StoredMessage message =
                again == null ? source.peek(view) : scope.blocks().find(again.sequence, view);
        if (message == null && again != null) {
            // The message was removed; the effect that reports this is still queued.
            pending.remove(again.sequence);
            return true;
        }
        if (message == null) {
            pulls.endReached();
            return false;
        }
        if (scope.blocks().holdsPendingDeletes(view)
                && view.reader().pendingDeletes().includes(message)) {
            awaitUnfinished(nowNanos);
            return false;
        }
        if (again == null && ordersSubjects && pending.lines.isBusy(message.subject())) {
            passOver(message);
            return true;
        }
        // Chosen only now, so that a request whose client is briefly disconnected stays until there is a message for
        // it.
        PullRequest request = taker(view, nowNanos);
        boolean mustWait = push == null && request == null || again == null && isEarly(message, nowNanos);
        return !mustWait && !lacksMemory(message, nowNanos) && offer(message, again, request, view, nowNanos);
    }

    private boolean offer(
            StoredMessage message, @Nullable Entry again, @Nullable PullRequest request, LazyView view, long nowNanos) {
        int count = again == null ? 1 : again.count + 1;
        boolean isFirstTime = again == null || again.isPassedOver;
        long left = source.roughlyPending(view) + pending.lines.neverDelivered() - (isFirstTime ? 1 : 0);
        String ackReply = client.ackReply(message, count, consumerSequence + 1, left);
        long bytes = client.bytesOf(message, ackReply);
        if (!fits(request, bytes)) {
            return true;
        }
        if (isTooFast(bytes, nowNanos)) {
            return false;
        }
        plan(message, again, request, new Delivery(message.sequence(), consumerSequence + 1, count), ackReply, bytes);
        prepared.gave(message.sequence(), consumerSequence, nowNanos);
        return true;
    }

    private Entry plan(
            StoredMessage message,
            @Nullable Entry again,
            @Nullable PullRequest request,
            Delivery delivery,
            String ackReply,
            long bytes) {
        Entry entry = again;
        if (entry == null) {
            source.take();
            entry = pending.begin(message.sequence());
            if (ordersSubjects) {
                pending.lines.join(entry, message.subject());
            }
        } else {
            pending.record(entry);
        }
        consumerSequence++;
        reserve(request, bytes);
        outgoing.add(new ToClient(delivery, entry, message.apart(), ackReply, bytes, request));
        return entry;
    }

    /** Skips a message that must wait for an older one on the same subject. */
    private void passOver(StoredMessage message) {
        source.take();
        Entry entry = pending.passOver(message.sequence(), message.subject());
        outgoing.add(new PassedOver(new Delivery(message.sequence(), consumerSequence, Delivery.PASSED_OVER), entry));
    }

    @Override
    boolean isFull() {
        int passedOver = pending.lines.neverDelivered();
        return config.maxAckPending() > 0 && pending.size() - passedOver >= config.maxAckPending()
                || passedOver >= MAX_PASSED_OVER;
    }

    @Override
    int ackPending() {
        return pending.size() - prepared.size() - pending.lines.neverDelivered();
    }

    @Override
    long numRoughlyPending(LazyView view) {
        return super.numRoughlyPending(view) + prepared.size() + pending.lines.neverDelivered();
    }

    @Override
    int dueCount() {
        return pending.dueCount();
    }

    /** Returns false if nats-server would wait for the next pull before giving up on the message. */
    private boolean giveUp(Entry entry) {
        boolean isUnaided = push != null || config.maxDeliver() == 1 || pulls.count() > 0 || acks.hasDeadLetters();
        if (isUnaided) {
            pending.record(entry);
            settlements.addUrgent(new Settlement(Settlement.Kind.SET_ASIDE, entry.sequence, -1), "");
        }
        return isUnaided;
    }

    // ---- prefetch: deliveries that are recorded before they are requested

    /**
     * Records the next deliveries in advance if pulls arrive in quick succession. They may be sent until half of the
     * ack wait has passed: a new leader would wait for the full ack wait before redelivering them.
     */
    private void prepare(LazyView view, long nowNanos) {
        boolean mayWait = push == null
                && config.ackPolicy() == AckPolicy.EXPLICIT
                && !ordersSubjects
                && config.maxDeliver() != 1
                && !pace.holdsBack();
        int missing = mayWait && pending.nextDue() == null ? prepared.missing(hasTaker(), nowNanos) : 0;
        while (missing > 0 && !isFull() && !outgoing.isFull() && !scope.blocks().holdsPendingDeletes(view)) {
            StoredMessage message = source.peek(view);
            if (message == null || client.bytesOf(message, "") > MAX_PREPARED_BYTES) {
                return;
            }
            Entry entry = plan(message, null, null, new Delivery(message.sequence(), consumerSequence + 1, 1), "", 0);
            entry.deadlineNanos = nowNanos + PendingMessages.ackWaitNanos(config, 1) / 2;
            prepared.planned();
            missing--;
        }
    }

    /**
     * Gives the first prefetched delivery to a request. Returns false if the prefetched deliveries aren't recorded yet.
     */
    private boolean offerPrepared(LazyView view, long nowNanos) {
        ToClient next = prepared.first();
        PullRequest request = next == null ? null : taker(view, nowNanos);
        if (next == null || request == null) {
            return false;
        }
        Entry entry = next.entry();
        if (!pending.holds(entry) || entry.stage != Stage.PREPARED) {
            prepared.take();
            return true;
        }
        if (entry.deadlineNanos <= nowNanos) {
            return withdraw(view);
        }
        long consumer = next.delivery().consumerSequence();
        long left = source.roughlyPending(view) + prepared.size() - 1;
        String ackReply = client.ackReply(next.message(), 1, consumer, left);
        long bytes = client.bytesOf(next.message(), ackReply);
        if (!fits(request, bytes)) {
            return true;
        }
        prepared.take();
        prepared.gave(entry.sequence, consumer, nowNanos);
        pending.record(entry);
        reserve(request, bytes);
        handOver(new ToClient(next.delivery(), entry, next.message(), ackReply, bytes, request), nowNanos);
        return true;
    }

    /** Withdraws the prefetched deliveries from the log. Returns false if they must be recorded first. */
    private boolean withdraw(LazyView view) {
        if (prepared.first() == null && !prepared.hasGap() || !outgoing.isIdle()) {
            return false;
        }
        deliveredStream = prepared.givenStream();
        consumerSequence = prepared.givenConsumer();
        pending.removeRange(deliveredStream + 1, Long.MAX_VALUE);
        outgoing.add(new Withdrawal(new Delivery(deliveredStream, consumerSequence, 0)));
        if (prepared.hasGap()) {
            seek(deliveredStream + 1, view);
        } else {
            source.returnLease(prepared.sequences(), view);
        }
        prepared.reset(deliveredStream, consumerSequence);
        return true;
    }

    // ---- recording

    @Override
    public boolean recordHeld() {
        return settlements.hurry();
    }

    @Override
    public void recordAll(LazyView view) {
        settlements.hurry();
        withdraw(view);
    }

    @Override
    boolean hasProgress(long nowNanos) {
        boolean isAckWanted = !settlements.isEmpty() && (isFull() || scope.makesRoomByAcks());
        return !isStale && (!outgoing.isEmpty() || isAckWanted || settlements.isDue(nowNanos));
    }

    @Override
    Progress takeProgress(int maxDeliveries, long nowNanos) {
        List<Settling> settling = acks.next();
        // Acks go first: while some are left, no delivery is taken, so that the log preserves their order.
        List<Planned> deliveries = settlements.isEmpty() ? outgoing.take(maxDeliveries) : List.of();
        inFlight++;
        return new Progress(this, settling, deliveries, resets);
    }

    @Override
    void recorded(Progress progress, ConsumerOutcome outcome, LazyView view, long nowNanos) {
        inFlight--;
        progress.settlements().forEach(settling -> acks.recorded(settling.settlement()));
        for (int i = 0; i < progress.deliveries().size(); i++) {
            boolean isRecorded = outcome.known() && outcome.recorded().get(i);
            Planned element = progress.deliveries().get(i);
            outgoing.left(element);
            if (element instanceof ToClient delivery) {
                recorded(delivery, isRecorded, nowNanos);
            } else if (element instanceof PassedOver passed) {
                recorded(passed, isRecorded);
            } else {
                isStale |= !isRecorded;
            }
        }
        for (Settling settling : progress.settlements()) {
            if (outcome.known()) {
                client.confirm(settling.reply());
            }
            settlements.awaited.ended(settling.reply());
        }
        hasMore = true;
        refresh(view, nowNanos);
    }

    private void recorded(ToClient delivery, boolean isRecorded, long nowNanos) {
        Entry entry = delivery.entry();
        if (!isRecorded) {
            release(delivery);
            // A rejection is expected if the message was settled or removed in the meantime. Otherwise the log's state
            // differs from ours.
            isStale |= pending.holds(entry);
            return;
        }
        entry.count = delivery.delivery().count();
        deliveredStream = Math.max(deliveredStream, entry.sequence);
        if (!isUnasked(delivery)) {
            handOver(delivery, nowNanos);
        } else if (pending.holds(entry)) {
            entry.stage = Stage.PREPARED;
            prepared.recorded(delivery);
        } else {
            prepared.notRecorded();
        }
    }

    private void recorded(PassedOver passed, boolean isRecorded) {
        if (!pending.holds(passed.entry())) {
            return;
        }
        if (isRecorded) {
            deliveredStream = Math.max(deliveredStream, passed.entry().sequence);
            pending.makeDue(passed.entry());
        } else {
            isStale = true;
        }
    }

    @Override
    void failed(Progress progress, boolean certainlyNot, LazyView view, long nowNanos) {
        inFlight--;
        settlements.returnLease(progress.settlements(), certainlyNot);
        progress.deliveries().forEach(this::forget);
        isStale = true;
        refresh(view, nowNanos);
    }

    /** Releases a planned delivery that wasn't recorded. */
    private void forget(Planned element) {
        outgoing.left(element);
        if (element instanceof ToClient delivery) {
            release(delivery);
        }
    }

    /**
     * Sends a recorded delivery to its request or else to another one. If no client is left, the delivery is taken
     * back.
     */
    private void handOver(ToClient delivery, long nowNanos) {
        Entry entry = delivery.entry();
        PullRequest request = delivery.request();
        if (!pending.holds(entry) && !entry.isDiscarded || entry.isSettling) {
            release(delivery);
            return;
        }
        boolean isSent = send(request, delivery.message(), delivery.ackReply());
        while (!isSent && request != null) {
            pulls.drop(request);
            request = pulls.next(0, ackPending(), nowNanos);
            if (request != null) {
                reserve(request, delivery.bytes());
                isSent = send(request, delivery.message(), delivery.ackReply());
            }
        }
        if (!isSent) {
            if (push != null) {
                push.release(delivery.bytes());
                push.lost();
            }
            if (pending.holds(entry)) {
                settlements.addUrgent(new Settlement(Settlement.Kind.TAKE_BACK, entry.sequence, -1), "");
            }
            return;
        }
        if (pending.holds(entry)) {
            entry.handedOverAtNanos = nowNanos;
            pending.await(entry, nowNanos + PendingMessages.ackWaitNanos(config, entry.count));
        }
        sent(request, entry.sequence, delivery.delivery().consumerSequence(), delivery.bytes(), nowNanos);
    }

    private void release(ToClient delivery) {
        PullRequest request = delivery.request();
        if (request != null) {
            pulls.gaveBack(request, delivery.bytes());
        } else if (push != null) {
            push.release(delivery.bytes());
        } else {
            prepared.notRecorded();
        }
    }

    private boolean isUnasked(ToClient delivery) {
        return delivery.request() == null && push == null;
    }

    /** Reloads everything from the replicated state if the log's outcome differed from the expected one. */
    private void refresh(LazyView view, long nowNanos) {
        if (!isStale || inFlight > 0) {
            return;
        }
        outgoing.take(Integer.MAX_VALUE).forEach(this::forget);
        ConsumerSnapshot snapshot = new ConsumerReader(view.view(), scope.stream()).find(id());
        if (snapshot != null) {
            rebuild(snapshot, view, nowNanos);
        }
    }

    // ---- consumer info

    @Override
    long numPending(LazyView view) {
        return numAvailable(view) + pending.lines.neverDelivered();
    }

    /** Includes the messages whose first delivery is prefetched, or is still being recorded. */
    @Override
    long numPendingAfter(long shownStream, LazyView view) {
        return source.numPending(view) + pending.lines.neverDelivered() + pending.countAfter(shownStream);
    }

    @Override
    long numAvailable(LazyView view) {
        return super.numPending(view) + prepared.size();
    }

    /** Excludes deliveries that are only prefetched. */
    @Override
    ConsumerSnapshot given(ConsumerSnapshot recorded) {
        return prepared.isEmpty() && !outgoing.isWithdrawing()
                ? recorded
                : recorded.upTo(prepared.givenStream(), prepared.givenConsumer());
    }
}
