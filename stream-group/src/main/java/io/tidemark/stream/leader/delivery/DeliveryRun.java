package io.tidemark.stream.leader.delivery;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.message.MessageRun;
import io.tidemark.stream.state.read.BlockSlice;

/**
 * The first deliveries of a slice of messages, read directly from their block. The run stops before a message that
 * would exceed its byte limit or whose subject would have to be decoded. It never blocks or does I/O, so the caller may
 * hold a lock.
 */
public final class DeliveryRun implements MessageRun {
    /**
     * Keeps runs short, so that the client is woken between them and works in parallel with the leader. Larger messages
     * aren't worth copying.
     */
    private static final int MAX_BYTES = 12 << 10;

    private final BlockSlice stretch;
    private final MessageBlock.Walk walk;
    private final AckSubjects acks;
    private final long consumerSequence;
    private final long pending;
    private final long maxBytes;

    private Bytes subject = Bytes.EMPTY;
    private Bytes reply = Bytes.EMPTY;
    private Bytes headers = Bytes.EMPTY;
    private Bytes payload = Bytes.EMPTY;
    private int taken;
    private long takenBytes;
    private boolean isOver;

    /**
     * @param consumerSequence the consumer sequence of the delivery before the run
     * @param pending how many messages the consumer has yet to deliver, including those of the run
     * @param maxBytes as {@link ClientMessages#bytesOf} counts them
     */
    DeliveryRun(BlockSlice stretch, AckSubjects acks, long consumerSequence, long pending, long maxBytes) {
        this.stretch = stretch;
        this.acks = acks;
        this.consumerSequence = consumerSequence;
        this.pending = pending;
        this.maxBytes = Math.min(maxBytes, MAX_BYTES);
        walk = stretch.block().walkTo(stretch.index());
    }

    @Override
    public boolean next() {
        isOver = isOver || taken == stretch.count() || !showNext();
        return !isOver;
    }

    private boolean showNext() {
        if (taken > 0) {
            walk.next();
        }
        int number = taken + 1;
        subject = walk.subjectBytes();
        headers = walk.headers();
        payload = walk.payload();
        long sequence = stretch.firstSequence() + taken;
        long timeNanos = walk.timeNanos(stretch.timeNanos());
        reply = taken == 0
                ? acks.bytes(1, sequence, consumerSequence + number, timeNanos, pending - number)
                : acks.following(sequence, consumerSequence + number, timeNanos, pending - number);
        long bytes = takenBytes + subject.size() + reply.size() + headers.size() + payload.size();
        if (bytes > maxBytes || !subject.isAscii()) {
            return false;
        }
        taken = number;
        takenBytes = bytes;
        return true;
    }

    @Override
    public Bytes subject() {
        return subject;
    }

    @Override
    public Bytes reply() {
        return reply;
    }

    @Override
    public Bytes headers() {
        return headers;
    }

    @Override
    public Bytes payload() {
        return payload;
    }

    /** How many messages were delivered. */
    public int taken() {
        return taken;
    }

    /** The size of the delivered messages as counted against a byte budget. */
    @Override
    public long takenBytes() {
        return takenBytes;
    }
}
