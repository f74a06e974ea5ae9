package io.tidemark.stream.leader.consumer;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.StreamEffect.MessagesArrived;
import io.tidemark.stream.command.StreamEffect.MessagesRemoved;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.subject.FilterTree;
import io.tidemark.stream.state.consumer.SequenceHolders;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The consumers on a stream's leader. Finds those that a message, a removal or a deadline affects, and schedules which
 * to serve next. The cost per message depends on the number of matching consumers, not on the total. Owned by the
 * leader's thread.
 */
public final class ServedConsumers {
    private final TreeMap<String, ConsumerService> byId = new TreeMap<>();
    private final Map<String, ConsumerService> byName = new HashMap<>();
    /** Indexed by subject filter. */
    private final FilterTree<ConsumerService> interest = new FilterTree<>();

    private final LinkedHashSet<ConsumerService> ready = new LinkedHashSet<>();
    private final PriorityQueue<Deadline> deadlines = new PriorityQueue<>(Comparator.comparingLong(Deadline::atNanos));
    /** Indexed by their pending messages. */
    private final SequenceHolders<ConsumerService> waiting = new SequenceHolders<>();
    /** The consumers that must be notified of every removal; the others check for removals when they count. */
    private final LinkedHashSet<ConsumerService> attentive = new LinkedHashSet<>();

    /** The consumers that had a waiting client when they were last served. */
    private final Set<ConsumerService> awaited = new HashSet<>();

    private record Deadline(long atNanos, ConsumerService consumer) {}

    public boolean isEmpty() {
        return byId.isEmpty();
    }

    public Collection<ConsumerService> all() {
        return byId.values();
    }

    /** The consumers that must be notified of every removal, including all with acks that aren't in the log yet. */
    public Collection<ConsumerService> attentive() {
        return attentive;
    }

    public @Nullable ConsumerService find(String id) {
        return byId.get(id);
    }

    public @Nullable ConsumerService named(String name) {
        return byName.get(name);
    }

    /** Adds a new consumer, or one whose filter has changed after {@link #forgetFilter}. */
    public void put(ConsumerService service) {
        byId.put(service.id(), service);
        byName.put(service.config().name(), service);
        interest.add(service.filter(), service);
        service.showIn(waiting);
        attentive.add(service);
        ready.add(service);
    }

    /** Must be called before the consumer's filter changes. */
    public void forgetFilter(ConsumerService service) {
        interest.remove(service.filter(), service);
    }

    public @Nullable ConsumerService remove(String id) {
        ConsumerService service = byId.remove(id);
        if (service != null) {
            byName.remove(service.config().name(), service);
            interest.remove(service.filter(), service);
            service.hide();
            attentive.remove(service);
            awaited.remove(service);
            ready.remove(service);
        }
        return service;
    }

    // ---- message events

    /** {@code last} is the last sequence of the new messages. */
    public void arrived(MessagesArrived arrived, long last) {
        for (ConsumerService service : interest.all()) {
            offer(service, arrived.firstSequence(), last);
        }
        if (interest.hasFiltered()) {
            offer(arrived);
        }
    }

    /** Notifies each filtered consumer of the matching messages only. */
    private void offer(MessagesArrived arrived) {
        Map<Bytes, Set<ConsumerService>> known = new HashMap<>();
        MessageBlock.Walk walk = arrived.block().walk();
        while (walk.next()) {
            long sequence = arrived.firstSequence() + walk.index();
            for (ConsumerService service :
                    known.computeIfAbsent(walk.subjectBytes(), subject -> interest.filtered(subject.utf8()))) {
                offer(service, sequence, sequence);
            }
        }
    }

    private void offer(ConsumerService service, long first, long last) {
        if (service.arrived(first, last)) {
            ready.add(service);
        }
    }

    public void removed(MessagesRemoved removed) {
        Set<ConsumerService> concerned = new LinkedHashSet<>(attentive);
        removed.ranges().forEach(range -> concerned.addAll(waiting.near(range.first(), range.last())));
        for (ConsumerService service : concerned) {
            if (service.removed(removed.cause(), removed.ranges())) {
                ready.add(service);
            }
        }
    }

    // ---- scheduling

    public void ready(ConsumerService service) {
        if (byId.get(service.id()) == service) {
            ready.add(service);
            attentive.add(service);
        }
    }

    public boolean hasReady() {
        return !ready.isEmpty();
    }

    /** Takes the consumers to serve now. */
    public List<ConsumerService> takeReady() {
        List<ConsumerService> taken = List.copyOf(ready);
        ready.clear();
        return taken;
    }

    /** Schedules the next turn of each consumer that was just served. */
    public void served(List<ConsumerService> served, long nowNanos) {
        for (ConsumerService service : served) {
            long deadline = service.nextDeadlineNanos();
            // Progress that didn't fit in the entry, or had to wait for one, goes into the next.
            if (deadline == Long.MIN_VALUE || service.hasProgress(nowNanos)) {
                ready.add(service);
            }
            if (deadline != Long.MIN_VALUE && deadline != Long.MAX_VALUE) {
                deadlines.add(new Deadline(Math.max(deadline, nowNanos + 1), service));
            }
            keepIf(service.isAttentive(), service, attentive);
            keepIf(service.isAwaited(), service, awaited);
        }
        trimDeadlines();
    }

    private static void keepIf(boolean belongs, ConsumerService service, Set<ConsumerService> set) {
        if (belongs) {
            set.add(service);
        } else {
            set.remove(service);
        }
    }

    /** False if no client is waiting for new messages, until a consumer becomes ready again. */
    public boolean awaitMessages() {
        return !awaited.isEmpty() || !ready.isEmpty();
    }

    /** Marks the consumers whose deadline has passed as ready. */
    public void tick(long nowNanos) {
        while (!deadlines.isEmpty() && deadlines.peek().atNanos() <= nowNanos) {
            ready(deadlines.poll().consumer());
        }
    }

    /** Moved deadlines leave stale entries behind; the queue is rebuilt when there are too many. */
    private void trimDeadlines() {
        if (deadlines.size() <= 64 + 8 * byId.size()) {
            return;
        }
        deadlines.clear();
        for (ConsumerService service : byId.values()) {
            long deadline = service.nextDeadlineNanos();
            if (deadline == Long.MIN_VALUE) {
                ready.add(service);
            } else if (deadline != Long.MAX_VALUE) {
                deadlines.add(new Deadline(deadline, service));
            }
        }
    }

    public long nextDeadlineNanos() {
        return deadlines.isEmpty() ? Long.MAX_VALUE : deadlines.peek().atNanos();
    }
}
