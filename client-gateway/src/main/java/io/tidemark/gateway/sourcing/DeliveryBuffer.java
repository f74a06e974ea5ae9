package io.tidemark.gateway.sourcing;

import io.tidemark.gateway.subject.InternalSubscriber;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.command.StreamResponse.Messages;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.message.HeaderBlock;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.Subject;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Holds a push consumer's deliveries, from its creation or reset, until a mirror or source has stored them. Asking for
 * the next page confirms that the earlier messages are stored, and only those are acked. Nothing is accepted after a
 * missing delivery. Thread-safe.
 */
final class DeliveryBuffer implements AutoCloseable {
    /** The consumer sends a heartbeat each second. */
    static final long MAX_SILENCE_SECONDS = 10;

    /** While more bytes than this are waiting to be stored, the consumer isn't asked for more. */
    private static final long MAX_HELD_BYTES = 24 << 20;

    /** A buffer may hold this much regardless of the budget, so that every copy makes progress. */
    private static final long MIN_HELD_BYTES = 256 << 10;

    private static final int MAX_REPEATED_RESPONSES = 3;

    /** A busy origin sends heartbeats too. After this many in a row, its pending messages count as removed. */
    private static final int MAX_IDLE_HEARTBEATS = 10;

    private final BufferBudget budget;
    private final AckPolicy ackPolicy;
    private final Responses responses;
    private final Deque<Delivered> held = new ArrayDeque<>();
    private volatile Runnable unsubscribe = () -> {};
    private State state = State.RECEIVING;
    private long heldBytes;
    private long heardAtNanos = System.nanoTime();
    /** The number of the origin's messages after the held ones. */
    private long pending;

    private long idleHeartbeats;

    private Position received = Position.START;
    private Position stored = Position.START;
    /** The stream sequence at which the last page ended. */
    private long handedOver;

    /** The reply subject of the unanswered flow control request; empty if there is none. */
    private String flowReply = "";

    private Position requested = Position.START;
    private Position answered = Position.START;
    private String answeredReply = "";
    private int repeatedResponses;

    private @Nullable MessageSelector wanted;
    private CompletableFuture<Messages> reader = new CompletableFuture<>();

    private enum State {
        RECEIVING,
        /** The delivery after the held ones was lost or dropped. */
        GAP,
        CLOSED
    }

    /** A delivery's stream sequence and consumer sequence. */
    record Position(long stream, long consumer) {
        static final Position START = new Position(0, 0);

        static Position of(Delivered delivery) {
            return new Position(delivery.message().sequence(), delivery.consumerSequence());
        }
    }

    /** Sends responses to the consumer. Called without the buffer's lock. */
    interface Responses {
        void flowControl(String reply, Position stored);

        /** Called for each stored message if the ack policy is explicit. */
        default void ack(Delivered stored) {}
    }

    /** The consumer must be reset or replaced, because a delivery is missing. */
    static final class Gap extends IllegalStateException {
        Gap() {
            super("a delivery of the consumer is missing");
        }
    }

    /** A message is newer than all copied ones, although its sequence says that it was copied. */
    static final class SequenceConflict extends IllegalStateException {
        SequenceConflict() {
            super("the origin has other messages under sequences that the mirror has used");
        }
    }

    DeliveryBuffer(BufferBudget budget, AckPolicy ackPolicy, long pending, Responses responses) {
        this.pending = pending;
        this.budget = budget;
        this.ackPolicy = ackPolicy;
        this.responses = responses;
    }

    void subscribe(SubjectRouter router, String account, String subject) {
        unsubscribe = new InternalSubscriber(router, this::receive).subscribe(account, subject);
    }

    /**
     * Completes with the held messages from the selector's sequence on or, at a heartbeat, with none. Fails with {@link
     * Gap}, {@link SequenceConflict} or a timeout.
     *
     * @param selector its time is that of the newest copied message; 0 if unknown
     */
    CompletableFuture<Messages> next(MessageSelector selector) {
        CompletableFuture<Messages> next = new CompletableFuture<>();
        List<Runnable> effects = new ArrayList<>();
        synchronized (this) {
            wanted = selector;
            reader = next;
            boolean isCopyFull = handedOver > 0 && selector.sequence() <= handedOver;
            if (isCopyFull && budget.isHalfFull()) {
                shrink();
            }
            serve(false, effects);
            answerFlowControl(isCopyFull, effects);
        }
        effects.forEach(Runnable::run);
        return next.orTimeout(MAX_SILENCE_SECONDS, TimeUnit.SECONDS);
    }

    void receive(Message message) {
        Delivered delivery = Delivered.parse(message);
        List<Runnable> effects = new ArrayList<>();
        synchronized (this) {
            if (state == State.CLOSED) {
                return;
            }
            heardAtNanos = System.nanoTime();
            boolean isHeartbeat = message.reply().isEmpty() && message.payload().isEmpty();
            if (delivery != null) {
                add(delivery);
            } else if (isHeartbeat) {
                heartbeat(message);
            } else if (received.consumer > 0) {
                flowControlRequested(message.reply());
            }
            serve(isHeartbeat, effects);
            answerFlowControl(false, effects);
        }
        effects.forEach(Runnable::run);
    }

    private void add(Delivered delivery) {
        if (delivery.consumerSequence() == 1) {
            clear();
            state = State.RECEIVING;
        } else if (received.consumer == 0) {
            return; // from before the reset; otherwise the next heartbeat reveals the gap
        }
        boolean isNext = delivery.consumerSequence() == received.consumer + 1
                && delivery.message().sequence() > received.stream;
        if (state == State.GAP || !isNext || heldBytes > MIN_HELD_BYTES && budget.isFull()) {
            state = State.GAP;
            return;
        }
        received = Position.of(delivery);
        pending = delivery.pending();
        idleHeartbeats = 0;
        held.add(delivery);
        count(delivery.heapBytes());
    }

    /** Any other status, such as that of a deleted consumer, lacks the sequence and so counts as a gap. */
    private void heartbeat(Message message) {
        String stalled = HeaderBlock.value(message.headers(), "Nats-Consumer-Stalled");
        if (!Long.toString(received.consumer).equals(HeaderBlock.value(message.headers(), "Nats-Last-Consumer"))) {
            state = State.GAP;
        } else if (stalled != null) {
            flowControlRequested(stalled);
        } else if (held.isEmpty()) {
            repeatedResponses = 0;
            pending = ++idleHeartbeats < MAX_IDLE_HEARTBEATS ? pending : 0;
        }
    }

    /** Any publisher to the deliver subject can choose the reply subject, so only flow control subjects are used. */
    private void flowControlRequested(String reply) {
        if (reply.startsWith("$JS.FC.") && Subject.isValid(reply)) {
            flowReply = reply;
            requested = received;
        }
    }

    private void serve(boolean isHeartbeat, List<Runnable> effects) {
        MessageSelector selector = wanted;
        if (selector == null) {
            return;
        }
        CompletableFuture<Messages> to = reader;
        if (!releaseStored(selector, effects)) {
            effects.add(() -> to.completeExceptionally(new SequenceConflict()));
        } else if (held.isEmpty() && state != State.RECEIVING) {
            effects.add(() -> to.completeExceptionally(new Gap()));
        } else if (!held.isEmpty() || isHeartbeat) {
            Messages page = page(selector);
            effects.add(() -> to.complete(page));
        } else {
            return;
        }
        wanted = null;
    }

    /** Returns false at a {@link SequenceConflict}; that message must not be acked. */
    private boolean releaseStored(MessageSelector selector, List<Runnable> effects) {
        while (!held.isEmpty() && held.peek().message().sequence() < selector.sequence()) {
            if (selector.timeNanos() > 0 && held.peek().message().timeNanos() > selector.timeNanos()) {
                return false;
            }
            Delivered delivery = held.remove();
            count(-delivery.heapBytes());
            stored = Position.of(delivery);
            if (ackPolicy == AckPolicy.EXPLICIT) {
                effects.add(() -> responses.ack(delivery));
            }
        }
        return true;
    }

    /**
     * A response that acks waits until the messages before the request are stored, or as many as the copy has room for.
     * Other responses only wait for memory, which keeps a link with a long delay busy.
     */
    private void answerFlowControl(boolean isCopyFull, List<Runnable> effects) {
        if (flowReply.isEmpty()) {
            return;
        }
        boolean hasRoom = heldBytes <= (budget.isHalfFull() ? MIN_HELD_BYTES : MAX_HELD_BYTES);
        boolean isDue = ackPolicy == AckPolicy.FLOW_CONTROL
                ? held.isEmpty()
                        || stored.consumer >= requested.consumer
                        || isCopyFull && stored.consumer > answered.consumer
                : state == State.RECEIVING;
        if (hasRoom && isDue) {
            String reply = flowReply;
            Position position = stored;
            effects.add(() -> responses.flowControl(reply, position));
            repeatedResponses = reply.equals(answeredReply) ? repeatedResponses + 1 : 0;
            answeredReply = reply;
            answered = position;
            flowReply = "";
        }
    }

    private Messages page(MessageSelector selector) {
        List<StoredMessage> messages = new ArrayList<>();
        long bytes = 0;
        for (Delivered each : held) {
            if (messages.size() >= selector.batch() || bytes >= selector.maxBytes()) {
                break;
            }
            messages.add(each.message());
            bytes += each.bytes();
            handedOver = each.message().sequence();
        }
        return new Messages(messages, pending + held.size() - messages.size(), Math.max(0, selector.sequence() - 1), 0);
    }

    /** Leaves the budget to copies that can store their messages. */
    private void shrink() {
        while (heldBytes > MIN_HELD_BYTES && held.size() > 1) {
            count(-held.removeLast().heapBytes());
            pending++;
            state = State.GAP;
        }
    }

    private void clear() {
        held.clear();
        count(-heldBytes);
        received = Position.START;
        stored = Position.START;
        requested = Position.START;
        answered = Position.START;
        handedOver = 0;
    }

    private void count(long bytes) {
        heldBytes += bytes;
        budget.add(bytes);
    }

    /** The time since anything arrived from the consumer. */
    synchronized long silentNanos() {
        return System.nanoTime() - heardAtNanos;
    }

    /** Whether the consumer keeps repeating a flow control request that was answered. */
    synchronized boolean losesResponses() {
        return repeatedResponses >= MAX_REPEATED_RESPONSES;
    }

    synchronized boolean hasStoredAny() {
        return stored.consumer > 0;
    }

    @Override
    public void close() {
        synchronized (this) {
            state = State.CLOSED;
            clear();
        }
        unsubscribe.run();
    }
}
