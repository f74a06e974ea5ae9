package io.tidemark.stream.leader.consumer;

import io.tidemark.stream.model.Durations;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.state.consumer.PendingDelivery;
import io.tidemark.stream.state.consumer.SequenceHolders;
import io.tidemark.stream.state.consumer.SequenceMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The leader's in-memory state of one consumer's delivered but unsettled messages: ack wait timers and the redelivery
 * queue.
 */
final class PendingMessages {
    /** Up to this many timers, dead ones aren't swept. */
    private static final int MIN_TIMERS = 256;

    private SequenceMap<Entry> entries = new SequenceMap<>();
    private final ArrayDeque<Entry> due = new ArrayDeque<>();
    private final Timers timers = new Timers();
    final SubjectQueues lines = new SubjectQueues();
    private Runnable show = () -> {};

    /** Registers the pending messages in {@code holders} under {@code holder}, from now on. */
    <T> void showIn(SequenceHolders<T> holders, T holder) {
        show = () -> entries.showIn(holders, holder);
        show.run();
    }

    /** Undoes {@link #showIn}. */
    void hide() {
        entries.hide();
    }

    int size() {
        return entries.size();
    }

    @Nullable
    Entry find(long sequence) {
        return entries.get(sequence);
    }

    /** Adds a message that is about to be delivered for the first time. */
    Entry begin(long sequence) {
        Entry entry = new Entry(sequence, 0);
        entries.put(sequence, entry);
        return entry;
    }

    /** Adds a message that is skipped for now, because an older one on its subject is pending. */
    Entry passOver(long sequence, String subject) {
        Entry entry = begin(sequence);
        entry.isPassedOver = true;
        lines.join(entry, subject);
        return entry;
    }

    /** Adds a message that was delivered under an earlier leader. */
    Entry restore(long sequence, int count) {
        Entry entry = new Entry(sequence, count);
        entries.put(sequence, entry);
        return entry;
    }

    /**
     * Replaces all entries with those in the log; the timers of deliveries that are already known keep running.
     *
     * @param timeNanos since the epoch, by this leader's clock
     * @param subjects returns a message's subject if per-subject order is kept, and null otherwise
     */
    void takeOver(
            List<PendingDelivery> held,
            ConsumerConfig config,
            long timeNanos,
            long nowNanos,
            LongFunction<@Nullable String> subjects) {
        SequenceMap<Entry> known = takeAll();
        for (PendingDelivery delivery : held) {
            Entry entry = restore(delivery.streamSequence(), delivery.count());
            String subject = subjects.apply(entry.sequence);
            if (subject != null) {
                entry.isPassedOver = entry.count == 0;
                lines.join(entry, subject);
            }
            Entry before = known.get(entry.sequence);
            if (before != null && before.stage == Stage.PREPARED) {
                entry.stage = Stage.PREPARED;
                entry.deadlineNanos = before.deadlineNanos;
            } else if (before != null && before.stage == Stage.DELIVERED && before.count == entry.count) {
                entry.handedOverAtNanos = before.handedOverAtNanos;
                await(entry, before.deadlineNanos);
            } else if (delivery.dueAtNanos() == 1) {
                makeDueFirst(entry);
            } else if (entry.count == 0 || delivery.dueAtNanos() > 0 && delivery.dueAtNanos() <= timeNanos) {
                makeDue(entry);
            } else {
                entry.handedOverAtNanos = nowNanos;
                // Uses the log's times, so that the wait is no longer than requested even if this clock lags them.
                long waitNanos = delivery.dueAtNanos() > 0
                        ? delivery.dueAtNanos() - Math.max(timeNanos, delivery.changedAtNanos())
                        : ackWaitNanos(config, entry.count);
                await(entry, nowNanos + Durations.bounded(waitNanos));
            }
        }
    }

    /** The head of the redelivery queue; null if it is empty. */
    @Nullable
    Entry nextDue() {
        while (!due.isEmpty()) {
            Entry first = due.peekFirst();
            if (first.stage == Stage.DUE && holds(first)) {
                return first;
            }
            due.pollFirst();
        }
        return null;
    }

    /** An upper bound on the number of messages that wait for redelivery. */
    int dueCount() {
        return nextDue() == null ? 0 : due.size();
    }

    /** Marks the entry as waiting for the log. */
    void record(Entry entry) {
        if (entry == due.peekFirst()) {
            due.pollFirst();
        }
        entry.stage = Stage.RECORDING;
        lines.delivered(entry);
    }

    void await(Entry entry, long deadlineNanos) {
        entry.stage = Stage.DELIVERED;
        entry.deadlineNanos = deadlineNanos;
        timers.add(new Timer(deadlineNanos, entry));
        if (timers.size() > MIN_TIMERS + 2 * entries.size()) {
            timers.retain(this::isLive);
        }
    }

    /** The number of timers, including those of settled messages, which never greatly outnumber the live ones. */
    int timerCount() {
        return timers.size();
    }

    /** Queues the entry for redelivery, at once or when it becomes the oldest of its subject. */
    void makeDue(Entry entry) {
        if (isDue(entry)) {
            due.addLast(entry);
        }
    }

    /** Like {@link #makeDue}, but at the head of the queue. */
    void makeDueFirst(Entry entry) {
        if (isDue(entry)) {
            due.addFirst(entry);
        }
    }

    private boolean isDue(Entry entry) {
        boolean isFirst = lines.isFirst(entry);
        entry.stage = isFirst ? Stage.DUE : Stage.BEHIND;
        return isFirst;
    }

    /** Queues the entries whose timers have expired, in sequence order. Returns false if there were none. */
    boolean expire(long nowNanos) {
        List<Entry> expired = new ArrayList<>();
        for (Timer timer = timers.first(); timer != null && timer.atNanos() <= nowNanos; timer = timers.first()) {
            timers.removeFirst();
            if (isLive(timer)) {
                expired.add(timer.entry());
            }
        }
        expired.sort(Comparator.comparingLong(entry -> entry.sequence));
        expired.forEach(this::makeDue);
        return !expired.isEmpty();
    }

    /** Queues all entries whose timers are running, in sequence order. */
    void expireAll() {
        expire(Long.MAX_VALUE);
    }

    long nextDeadlineNanos() {
        Timer timer = timers.first();
        while (timer != null && !isLive(timer)) {
            timers.removeFirst();
            timer = timers.first();
        }
        return timer == null ? Long.MAX_VALUE : timer.atNanos();
    }

    private boolean isLive(Timer timer) {
        Entry entry = timer.entry();
        return entry.stage == Stage.DELIVERED && entry.deadlineNanos == timer.atNanos() && holds(entry);
    }

    /** Removes a settled message. Returns null if it wasn't pending. */
    @Nullable
    Entry remove(long sequence) {
        Entry removed = entries.remove(sequence);
        if (removed != null) {
            leave(removed);
        }
        return removed;
    }

    void removeRange(long first, long last) {
        List<Entry> removed = lines.isEmpty() ? List.of() : entries.between(first, last);
        entries.removeBetween(first, last);
        removed.forEach(this::leave);
    }

    private void leave(Entry removed) {
        Entry next = lines.leave(removed);
        if (next != null) {
            makeDue(next);
        }
    }

    /**
     * Removes messages that the stream's limits discarded. Deliveries of them that are being recorded are still sent.
     */
    void discardRange(long first, long last) {
        for (Entry entry : entries.between(first, last)) {
            entry.isDiscarded = true;
        }
        removeRange(first, last);
    }

    /** True until the message is settled or removed. */
    boolean holds(Entry entry) {
        return entries.get(entry.sequence) == entry;
    }

    /** The number of entries above the sequence, except those that were passed over. */
    long countAfter(long sequence) {
        return entries.between(sequence + 1, Long.MAX_VALUE).stream()
                .filter(entry -> !entry.isPassedOver)
                .count();
    }

    /** The entries at or below the sequence, ascending. */
    List<Entry> upTo(long sequence) {
        return entries.between(0, sequence);
    }

    private SequenceMap<Entry> takeAll() {
        SequenceMap<Entry> all = entries;
        all.hide();
        entries = new SequenceMap<>();
        show.run();
        due.clear();
        timers.clear();
        lines.clear();
        return all;
    }

    /** How long a delivery may stay unacked. */
    static long ackWaitNanos(ConsumerConfig config, int count) {
        List<Long> backoff = config.backoffNanos();
        return Durations.bounded(
                backoff.isEmpty()
                        ? config.ackWaitNanos()
                        : backoff.get(Math.min(Math.max(count, 1), backoff.size()) - 1));
    }

    /** The state of a pending message. */
    enum Stage {
        /** Waiting for a log entry: it has no timer and isn't queued. */
        RECORDING,
        /** Prefetched: recorded, but not requested yet. */
        PREPARED,
        /** Sent, or delayed by a nak: its timer is running. */
        DELIVERED,
        /** Queued for redelivery. */
        DUE,
        /** Waits until all older messages of its subject are settled. */
        BEHIND
    }

    /** One pending message. */
    static final class Entry {
        final long sequence;
        /** The number of recorded deliveries. */
        int count;

        /** An ack for it is in flight to the log, so it isn't redelivered. */
        boolean isSettling;

        /** The stream's limits discarded the message, so it is no longer pending and no ack is expected. */
        boolean isDiscarded;

        /** Set only if the consumer keeps per-subject order. */
        @Nullable
        String subject;

        /** It was skipped because of an older message on its subject, and hasn't been delivered since. */
        boolean isPassedOver;

        Stage stage = Stage.RECORDING;
        long deadlineNanos;
        long handedOverAtNanos;

        private Entry(long sequence, int count) {
            this.sequence = sequence;
            this.count = count;
        }

        /** Whether the message has been delivered {@code maxDeliver} times; a value below 1 means unlimited. */
        boolean isSpent(int maxDeliver) {
            return maxDeliver > 0 && count >= maxDeliver;
        }
    }

    private record Timer(long atNanos, Entry entry) {}

    /** A timer queue optimised for deadlines that are added in order, as most ack waits are. */
    private static final class Timers {
        private final ArrayDeque<Timer> inOrder = new ArrayDeque<>();
        private final PriorityQueue<Timer> others = new PriorityQueue<>(Comparator.comparingLong(Timer::atNanos));

        void add(Timer timer) {
            Timer last = inOrder.peekLast();
            if (last == null || last.atNanos() <= timer.atNanos()) {
                inOrder.addLast(timer);
            } else {
                others.add(timer);
            }
        }

        @Nullable
        Timer first() {
            return queue().peek();
        }

        void removeFirst() {
            queue().remove();
        }

        private Queue<Timer> queue() {
            Timer one = inOrder.peekFirst();
            Timer other = others.peek();
            return one == null || other != null && other.atNanos() < one.atNanos() ? others : inOrder;
        }

        int size() {
            return inOrder.size() + others.size();
        }

        void retain(Predicate<Timer> isLive) {
            inOrder.removeIf(isLive.negate());
            others.removeIf(isLive.negate());
        }

        void clear() {
            inOrder.clear();
            others.clear();
        }
    }
}
