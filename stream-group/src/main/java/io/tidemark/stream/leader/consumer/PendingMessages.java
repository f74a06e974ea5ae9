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

/** The delivered, unsettled messages of one consumer as its leader sees them: timers, and who is next in line again. */
final class PendingMessages {
    /** So many timers are no reason to look for dead ones. */
    private static final int MIN_TIMERS = 256;

    private SequenceMap<Entry> entries = new SequenceMap<>();
    private final ArrayDeque<Entry> due = new ArrayDeque<>();
    private final Timers timers = new Timers();
    final SubjectQueues lines = new SubjectQueues();
    private Runnable show = () -> {};

    /** Shows from now on which messages {@code holder} waits for. */
    <T> void showIn(SequenceHolders<T> holders, T holder) {
        show = () -> entries.showIn(holders, holder);
        show.run();
    }

    /** Takes back {@link #showIn}. */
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

    /** A message that is about to be delivered for the first time. */
    Entry begin(long sequence) {
        Entry entry = new Entry(sequence, 0);
        entries.put(sequence, entry);
        return entry;
    }

    /** A message that is left out for now, because an older one of its subject is pending. */
    Entry passOver(long sequence, String subject) {
        Entry entry = begin(sequence);
        entry.isPassedOver = true;
        lines.join(entry, subject);
        return entry;
    }

    /** A message that was delivered under an earlier leader. */
    Entry restore(long sequence, int count) {
        Entry entry = new Entry(sequence, count);
        entries.put(sequence, entry);
        return entry;
    }

    /**
     * Takes over what the log holds, in place of all that is here; the timers of deliveries that are known go on.
     *
     * @param timeNanos since the epoch, by this leader's clock
     * @param subjects of messages whose subjects' order is kept; null for others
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
                // The log's times: however far this clock is behind them, it waits no longer than was asked for.
                long waitNanos = delivery.dueAtNanos() > 0
                        ? delivery.dueAtNanos() - Math.max(timeNanos, delivery.changedAtNanos())
                        : ackWaitNanos(config, entry.count);
                await(entry, nowNanos + Durations.bounded(waitNanos));
            }
        }
    }

    /** The first in line for redelivery; null where there is none. */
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

    /** How many wait for redelivery, at most. */
    int dueCount() {
        return nextDue() == null ? 0 : due.size();
    }

    /** From now on the entry waits for the log. */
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

    /** The number of timers, with those of settled messages, which never outnumber the live ones by far. */
    int timerCount() {
        return timers.size();
    }

    /** Puts it in line for redelivery, at once or once it is the first of its subject. */
    void makeDue(Entry entry) {
        if (isDue(entry)) {
            due.addLast(entry);
        }
    }

    /** As {@link #makeDue}, before all others. */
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

    /** Puts those in line whose time has come, in the order of their sequences. Returns false where there were none. */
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

    /** The message is settled; null where it wasn't pending. */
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

    /** The messages were discarded for the stream's limits: those on their way to the log leave all the same. */
    void discardRange(long first, long last) {
        for (Entry entry : entries.between(first, last)) {
            entry.isDiscarded = true;
        }
        removeRange(first, last);
    }

    /** True until the message is settled or gone. */
    boolean holds(Entry entry) {
        return entries.get(entry.sequence) == entry;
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

    /** How long a delivery may stay unanswered. */
    static long ackWaitNanos(ConsumerConfig config, int count) {
        List<Long> backoff = config.backoffNanos();
        return Durations.bounded(
                backoff.isEmpty()
                        ? config.ackWaitNanos()
                        : backoff.get(Math.min(Math.max(count, 1), backoff.size()) - 1));
    }

    /** Where a pending message is. */
    enum Stage {
        /** Waits for an entry of the log: neither timed nor in line. */
        RECORDING,
        /** Recorded, and not asked for yet. */
        PREPARED,
        /** Handed over, or held back by a nak: its timer runs. */
        DELIVERED,
        /** In line for redelivery. */
        DUE,
        /** Waits until all older messages of its subject are settled. */
        BEHIND
    }

    /** One pending message. */
    static final class Entry {
        final long sequence;
        /** Recorded deliveries. */
        int count;

        /** An ack of it is on its way to the log: it isn't delivered again. */
        boolean isSettling;

        /** The message went for the stream's limits: nothing of it is pending, and no ack is waited for. */
        boolean isDiscarded;

        /** Known where the consumer keeps the order of subjects. */
        @Nullable
        String subject;

        /** It was left out for an older message of its subject, and never delivered since. */
        boolean isPassedOver;

        Stage stage = Stage.RECORDING;
        long deadlineNanos;
        long handedOverAtNanos;

        private Entry(long sequence, int count) {
            this.sequence = sequence;
            this.count = count;
        }

        /** {@code maxDeliver}: how often a message may be delivered; not positive: without a bound. */
        boolean isSpent(int maxDeliver) {
            return maxDeliver > 0 && count >= maxDeliver;
        }
    }

    private record Timer(long atNanos, Entry entry) {}

    /** Most deadlines come in order, one ack wait after the other. */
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
