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
 * A stream's consumers on its leader: which of them a message, a removal or a deadline is for, and who is to be served next.
 * What happens to a message costs as much as it has takers, however many consumers there are. Owned by the leader's thread.
 */
public final class ServedConsumers {
    private final TreeMap<String, ConsumerService> byId = new TreeMap<>();
    private final Map<String, ConsumerService> byName = new HashMap<>();
    /** By what they want. */
    private final FilterTree<ConsumerService> interest = new FilterTree<>();

    private final LinkedHashSet<ConsumerService> ready = new LinkedHashSet<>();
    private final PriorityQueue<Deadline> deadlines = new PriorityQueue<>(Comparator.comparingLong(Deadline::atNanos));
    /** By the messages that they wait for. */
    private final SequenceHolders<ConsumerService> waiting = new SequenceHolders<>();
    /** The consumers that have to know of every removal; the others look when they count. */
    private final LinkedHashSet<ConsumerService> attentive = new LinkedHashSet<>();

    /** Those that had a taker when they were last served. */
    private final Set<ConsumerService> awaited = new HashSet<>();

    private record Deadline(long atNanos, ConsumerService consumer) {}

    public boolean isEmpty() {
        return byId.isEmpty();
    }

    public Collection<ConsumerService> all() {
        return byId.values();
    }

    /** The consumers that have to know of every removal, among them all with acks that the log doesn't have yet. */
    public Collection<ConsumerService> attentive() {
        return attentive;
    }

    public @Nullable ConsumerService find(String id) {
        return byId.get(id);
    }

    public @Nullable ConsumerService named(String name) {
        return byName.get(name);
    }

    /** A new one, or one whose filter has changed after {@link #forgetFilter}. */
    public void put(ConsumerService service) {
        byId.put(service.id(), service);
        byName.put(service.config().name(), service);
        interest.add(service.filter(), service);
        service.showIn(waiting);
        attentive.add(service);
        ready.add(service);
    }

    /** Its filter is about to change. */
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

    // ---- what happens to messages

    /** {@code last} is the last sequence of what arrived. */
    public void arrived(MessagesArrived arrived, long last) {
        for (ConsumerService service : interest.all()) {
            offer(service, arrived.firstSequence(), last);
        }
        if (interest.hasFiltered()) {
            offer(arrived);
        }
    }

    /** Tells each consumer with a filter of the messages that pass it, and no other. */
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

    // ---- whose turn it is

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

    /** Asks the consumers that were served when to serve them again. */
    public void served(List<ConsumerService> served, long nowNanos) {
        for (ConsumerService service : served) {
            long deadline = service.nextDeadlineNanos();
            // What had no room in the entry, or had to wait for one, comes with the next.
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

    /** False where no message that arrives has a taker, until one of them is ready again. */
    public boolean awaitMessages() {
        return !awaited.isEmpty() || !ready.isEmpty();
    }

    /** Makes those ready whose deadline has come. */
    public void tick(long nowNanos) {
        while (!deadlines.isEmpty() && deadlines.peek().atNanos() <= nowNanos) {
            ready(deadlines.poll().consumer());
        }
    }

    /** Deadlines that moved leave old ones behind: too many of them are made anew. */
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
