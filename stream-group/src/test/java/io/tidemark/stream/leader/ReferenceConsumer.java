package io.tidemark.stream.leader;

import io.tidemark.stream.command.StreamRequest.Ack.AckKind;
import io.tidemark.stream.command.StreamRequest.PullSpec;
import io.tidemark.stream.leader.ReferenceStream.Message;
import io.tidemark.stream.leader.ReferenceStream.Removal;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.subject.SubjectFilter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The reference model of a pull consumer on a {@link ReferenceStream}: the messages its clients get, their order, and
 * the consumer info.
 */
final class ReferenceConsumer {
    private static final long NEVER = ReferenceStream.NEVER;

    ConsumerConfig config;
    final TreeMap<Long, Pending> pending = new TreeMap<>();
    long deliveredStream;
    long deliveredConsumer;
    long floorStream;
    long floorConsumer;

    private final ReferenceStream stream;
    /** The redelivery queue, in order. */
    private final List<Pending> line = new ArrayList<>();

    private final List<Pull> pulls = new ArrayList<>();
    /** Messages that reached {@code max_deliver} and were never settled. */
    private final TreeSet<Long> givenUp = new TreeSet<>();

    ReferenceConsumer(ReferenceStream stream, ConsumerConfig config) {
        this.stream = stream;
        this.config = config;
        long first = switch (config.start().policy()) {
            case NEW -> stream.lastSequence + 1;
            case LAST -> Math.max(firstThere(), lastMatching());
            case BY_START_SEQUENCE -> Math.max(firstThere(), config.start().sequence());
            default -> firstThere();
        };
        deliveredStream = first - 1;
        floorStream = first - 1;
    }

    /** A delivered message that isn't settled. */
    static final class Pending {
        final long sequence;
        /** The consumer sequence of its first delivery. */
        final long consumerSequence;

        int count;
        /** When it is due for redelivery, unless it is already queued. */
        long dueAtNanos;
        /** When a nak's delay expires; 0 if there is none. */
        long nakedUntilNanos;

        Pending(long sequence, long consumerSequence) {
            this.sequence = sequence;
            this.consumerSequence = consumerSequence;
        }
    }

    /** A waiting pull request. */
    private static final class Pull {
        final String inbox;
        final PullSpec spec;
        final long endsAtNanos;
        int left;
        boolean hasGot;

        Pull(String inbox, PullSpec spec, long nowNanos) {
            this.inbox = inbox;
            this.spec = spec;
            left = spec.batch();
            endsAtNanos = spec.expiresNanos() > 0 ? nowNanos + spec.expiresNanos() : NEVER;
        }
    }

    private long firstThere() {
        return stream.messages.isEmpty() ? stream.lastSequence + 1 : stream.messages.firstKey();
    }

    private long lastMatching() {
        return stream.messages.values().stream()
                .filter(this::passes)
                .mapToLong(Message::sequence)
                .max()
                .orElse(0);
    }

    SubjectFilter filter() {
        return SubjectFilter.of(config.filterSubjects());
    }

    private boolean passes(Message message) {
        return filter().matches(message.subject());
    }

    boolean needs(Message message) {
        return passes(message)
                && (message.sequence() > deliveredStream
                        || pending.containsKey(message.sequence())
                        || givenUp.contains(message.sequence()));
    }

    long numPending() {
        return stream.messages.tailMap(deliveredStream, false).values().stream()
                .filter(this::passes)
                .count();
    }

    long numWaiting() {
        return pulls.size();
    }

    long numRedelivered() {
        return config.maxDeliver() == 1
                ? 0
                : pending.values().stream().filter(each -> each.count > 1).count();
    }

    private boolean isFull() {
        return config.maxAckPending() > 0 && pending.size() >= config.maxAckPending();
    }

    // ---- client operations

    void pull(String inbox, PullSpec spec) {
        long available = isPaused() ? 0 : numPending() + line.size();
        if (isFull() && !isPaused()) {
            available = Math.max(1, available);
        }
        if (spec.noWait() && available == 0 && spec.expiresNanos() == 0) {
            send(inbox + ": 404 No Messages");
        } else if (spec.noWait()
                && available > 0
                && available < pulls.stream().mapToLong(each -> each.left).sum()) {
            send(inbox + ": 408 Requests Pending");
        } else if (pulls.size() >= config.pull().maxWaiting()) {
            send(inbox + ": 409 Exceeded MaxWaiting");
        } else {
            pulls.add(new Pull(inbox, spec, stream.nowNanos));
        }
    }

    void ack(AckKind kind, long sequence, long delayNanos, String reply) {
        if (sequence > deliveredStream) {
            return;
        }
        Pending found = pending.get(sequence);
        switch (kind) {
            case ACK, TERMINATE -> {
                if (kind == AckKind.TERMINATE) {
                    stream.advisories.add("terminated " + sequence);
                }
                settle(sequence);
            }
            case NAK -> {
                if (found != null) {
                    stream.advisories.add("nak " + sequence);
                    nak(found, delayNanos);
                }
            }
            default -> {
                if (found != null && !line.contains(found)) {
                    found.dueAtNanos = stream.nowNanos + ackWait(found.count);
                }
            }
        }
        if (!reply.isEmpty()) {
            send(reply + ": confirmed");
        }
    }

    private void nak(Pending found, long delayNanos) {
        found.nakedUntilNanos = stream.nowNanos + Math.max(0, delayNanos);
        if (line.contains(found)) {
            return;
        }
        if (delayNanos > 0) {
            found.dueAtNanos = found.nakedUntilNanos;
        } else {
            found.dueAtNanos = NEVER;
            line.add(found);
        }
    }

    private void settle(long sequence) {
        List<Long> settled = new ArrayList<>();
        List<Long> late = new ArrayList<>(List.of(sequence));
        if (config.ackPolicy() == AckPolicy.ALL) {
            settled.addAll(pending.headMap(sequence, true).keySet());
            late.addAll(givenUp.headSet(sequence, true));
        } else if (pending.containsKey(sequence)) {
            settled.add(sequence);
        }
        drop(settled);
        if (config.ackPolicy() == AckPolicy.ALL && !settled.isEmpty() && !pending.isEmpty()) {
            floorStream = sequence;
        }
        late.removeIf(each -> !stream.messages.containsKey(each) || !passes(stream.messages.get(each)));
        givenUp.removeAll(late);
        settled.addAll(late);
        stream.settled(settled);
    }

    /** Removes messages from pending; the ack floor advances if the lowest was among them. */
    private void drop(Collection<Long> sequences) {
        long lowest = pending.isEmpty() ? 0 : pending.firstKey();
        for (long sequence : sequences) {
            line.remove(pending.remove(sequence));
        }
        if (sequences.isEmpty()) {
            return;
        }
        if (pending.isEmpty()) {
            floorStream = deliveredStream;
            floorConsumer = deliveredConsumer;
        } else if (pending.firstKey() != lowest) {
            floorStream = pending.firstKey() - 1;
            floorConsumer = pending.firstEntry().getValue().consumerSequence - 1;
        }
    }

    void reset(long sequence) {
        boolean mayHaveGivenUp = config.maxDeliver() > 0;
        long unsettled =
                pending.isEmpty() ? deliveredStream + 1 : mayHaveGivenUp ? pending.firstKey() : floorStream + 1;
        long first = sequence != 0 ? sequence : unsettled;
        pending.clear();
        givenUp.clear();
        line.clear();
        deliveredStream = first - 1;
        floorStream = first - 1;
        deliveredConsumer = 0;
        floorConsumer = 0;
        stream.dropUnneeded(stream.messages.keySet());
    }

    void removed(List<Long> gone, Removal how) {
        List<Long> lost = gone.stream().filter(pending::containsKey).toList();
        if (how == Removal.OTHER) {
            lost.forEach(sequence ->
                    stream.advisories.add("terminated " + sequence + " Unacknowledged message was deleted"));
        }
        drop(lost);
        boolean isBeginning = how == Removal.PURGE && (gone.isEmpty() || gone.get(gone.size() - 1) < firstThere());
        if (isBeginning) {
            skipTo(firstThere());
        }
    }

    /** A purge moves a consumer that awaits no ack to the first message that it may still get. */
    void skipTo(long sequence) {
        if (pending.isEmpty() && deliveredStream < sequence - 1) {
            deliveredStream = sequence - 1;
            floorStream = deliveredStream;
            floorConsumer = deliveredConsumer;
        }
    }

    // ---- time

    private long ackWait(int count) {
        List<Long> backoff = config.backoffNanos();
        return backoff.isEmpty() ? config.ackWaitNanos() : backoff.get(Math.min(count, backoff.size()) - 1);
    }

    private boolean isPaused() {
        return config.pauseUntilNanos() > LeaderHarness.EPOCH + stream.nowNanos;
    }

    long nextNanos() {
        long next = config.pauseUntilNanos() > 0 && isPaused() ? config.pauseUntilNanos() - LeaderHarness.EPOCH : NEVER;
        for (Pending each : pending.values()) {
            next = Math.min(next, each.dueAtNanos);
        }
        for (Pull pull : pulls) {
            next = Math.min(next, pull.endsAtNanos);
        }
        return next;
    }

    void tick() {
        if (config.pauseUntilNanos() == LeaderHarness.EPOCH + stream.nowNanos) {
            stream.advisories.add("resumed");
        }
        for (Pending each : pending.values()) {
            if (each.dueAtNanos <= stream.nowNanos) {
                each.dueAtNanos = NEVER;
                line.add(each);
            }
        }
        for (Pull pull : List.copyOf(pulls)) {
            if (pull.endsAtNanos <= stream.nowNanos) {
                pulls.remove(pull);
                send(pull.inbox + ": 408 Request Timeout, " + pull.left + " left");
            }
        }
    }

    /** Switches to a leader that knows only the log: waiting clients are notified, and timers restart. */
    void changeLeader(String status) {
        end(status);
        line.clear();
        for (Pending each : pending.values()) {
            if (each.nakedUntilNanos > 0 && each.nakedUntilNanos <= stream.nowNanos) {
                each.dueAtNanos = NEVER;
                line.add(each);
            } else {
                each.dueAtNanos =
                        each.nakedUntilNanos > 0 ? each.nakedUntilNanos : stream.nowNanos + ackWait(each.count);
            }
        }
    }

    private void send(String line) {
        if (line.contains("#")) {
            stream.sent
                    .computeIfAbsent(config.name(), name -> new ArrayList<>())
                    .add(line);
        }
        stream.sent
                .computeIfAbsent(line.substring(0, line.indexOf(':')), name -> new ArrayList<>())
                .add(line);
    }

    void end(String status) {
        pulls.forEach(pull -> send(pull.inbox + ": " + status));
        pulls.clear();
    }

    // ---- delivery

    /** Delivers the messages that are deliverable now, one to each waiting client in turn. */
    void serve() {
        while (!isPaused() && (!pulls.isEmpty() || config.maxDeliver() == 1 && !line.isEmpty())) {
            Pending again = line.isEmpty() ? null : line.get(0);
            if (again != null && config.maxDeliver() > 0 && again.count >= config.maxDeliver()) {
                stream.advisories.add("max_deliver " + again.sequence + " x" + again.count);
                givenUp.add(again.sequence);
                line.remove(pending.remove(again.sequence));
            } else if (again != null) {
                line.remove(0);
                deliver(again);
            } else if (isFull()) {
                endNoWaitPulls(pull -> pull.hasGot);
                return;

            } else if (!deliverNext()) {
                break;
            }
        }
        endNoWaitPulls(pull -> pull.spec.expiresNanos() == 0 || pull.hasGot);
    }

    private void endNoWaitPulls(Predicate<Pull> which) {
        for (Pull pull : List.copyOf(pulls)) {
            if (pull.spec.noWait() && which.test(pull)) {
                pulls.remove(pull);
                send(pull.inbox + ": 404 No Messages");
            }
        }
    }

    private boolean deliverNext() {
        Message next = stream.next(deliveredStream + 1, this::passes);
        if (next == null) {
            return false;
        }
        deliveredStream = next.sequence();
        Pending first = new Pending(next.sequence(), deliveredConsumer + 1);
        if (config.ackPolicy() != AckPolicy.NONE) {
            pending.put(first.sequence, first);
        }
        deliver(first);
        if (config.ackPolicy() == AckPolicy.NONE) {
            floorStream = deliveredStream;
            floorConsumer = deliveredConsumer;
            stream.settled(List.of(first.sequence));
        }
        return true;
    }

    private void deliver(Pending message) {
        message.count++;
        message.nakedUntilNanos = 0;
        message.dueAtNanos = stream.nowNanos + ackWait(message.count);
        deliveredConsumer++;
        Pull pull = pulls.remove(0);
        pull.hasGot = true;
        pull.left--;
        if (pull.left > 0) {
            pulls.add(pull);
        }
        Message stored = java.util.Objects.requireNonNull(stream.messages.get(message.sequence));
        send(pull.inbox + ": " + stored.subject() + "#" + message.sequence + " x" + message.count + ", number "
                + deliveredConsumer + ", " + numPending() + " left");
    }

    @Nullable
    Pending pick(int number) {
        return pending.isEmpty() ? null : List.copyOf(pending.values()).get(number % pending.size());
    }
}
