package io.tidemark.gateway.route;

import io.tidemark.gateway.memory.ChunkQueue;
import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.subject.Backpressure;
import io.tidemark.gateway.subject.Burst;
import io.tidemark.gateway.subject.interest.Links.Delivery;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The send queue of one direction of a link. Any thread appends to the open frame, and the writer sends frames as fast
 * as the other side accepts them. A long queue applies backpressure to publishers and consumers. If the link is full
 * anyway and the links' memory share is exhausted, messages are dropped; {@link #dropped} counts them.
 */
final class Sender implements Backpressure.Room {
    private static final int FRAME_BYTES = 128 << 10;

    private static final long HOLD_BYTES = 8L << 20;
    static final long RESUME_BYTES = 4L << 20;

    /**
     * The bytes that consumers may add each time the link has room, regardless of publishers, so that neither starves
     * the other.
     */
    private static final long CONSUMERS_TURN_BYTES = 4L << 20;

    /** The number of write requests that the writer hasn't served yet. */
    private final AtomicInteger asked = new AtomicInteger();

    private final HeapBudget.Share memory;
    private final Executor writer;
    private final BooleanSupplier ready;
    private final Consumer<Bytes> output;
    private final Runnable resume = this::resume;

    // Guarded by this.
    private final ChunkQueue pieces = new ChunkQueue(FRAME_BYTES);
    private final List<Runnable> held = new ArrayList<>();
    private final Wire.Encoder texts = new Wire.Encoder();

    private final HeapBudget.Meter meter;

    private long queuedBytes;
    private long consumersBytes;
    private long dropped;
    private long messages;
    private long messageBytes;
    private boolean closed;

    /**
     * {@code writer} runs one task at a time.
     *
     * @param ready false while the stream isn't writable; {@link #resume} must be called when it is again
     */
    Sender(HeapBudget.Share memory, Executor writer, BooleanSupplier ready, Consumer<Bytes> output) {
        this.memory = memory;
        this.meter = memory.meter();
        this.writer = writer;
        this.ready = ready;
        this.output = output;
    }

    /** Queues a message for subscribers. Returns false if it was dropped. */
    boolean send(Delivery delivery) {
        int flushSignal;
        boolean isFull;
        synchronized (this) {
            if (closed) {
                return false;
            }
            if (queuedBytes > HOLD_BYTES && memory.isFull()) {
                dropped++;
                return false;
            }
            boolean isFirst = pieces.isBetween();
            BytesWriter out = pieces.open();
            int before = out.size();
            texts.write(out, delivery);
            messages++;
            messageBytes += delivery.message().size();
            consumersBytes += delivery.isOfConsumer() ? out.size() - before : 0;
            flushSignal = added(isFirst, out.size() - before);
            isFull = queuedBytes > HOLD_BYTES;
        }
        if (isFull) {
            Backpressure.full(this);
        }
        tell(flushSignal);
        return true;
    }

    /** Queues any other item. Such items are never dropped while the link is up. */
    void send(Consumer<BytesWriter> item) {
        int flushSignal;
        synchronized (this) {
            if (closed) {
                return;
            }
            boolean isFirst = pieces.isBetween();
            BytesWriter out = pieces.open();
            int before = out.size();
            item.accept(out);
            flushSignal = added(isFirst, out.size() - before);
        }
        tell(flushSignal);
    }

    /** Wakes the writer for the first bytes of a frame and for each full frame. */
    private void tell(int flushSignal) {
        if (flushSignal > 0) {
            Burst.wake(resume, flushSignal);
        }
    }

    @Override
    public void whenRoom(Runnable goOn) {
        synchronized (this) {
            if (!closed && queuedBytes > RESUME_BYTES) {
                held.add(goOn);
                return;
            }
        }
        goOn.run();
    }

    /** False once consumers have used their allowance, until the queue has mostly drained. */
    synchronized boolean hasRoomForConsumers() {
        return queuedBytes <= RESUME_BYTES || consumersBytes < CONSUMERS_TURN_BYTES;
    }

    synchronized RouteTraffic.Amount sent() {
        return new RouteTraffic.Amount(messages, messageBytes);
    }

    synchronized long queuedBytes() {
        return queuedBytes;
    }

    /** The number of messages dropped since the last call. */
    synchronized long takeDropped() {
        long count = dropped;
        dropped = 0;
        return count;
    }

    /** Stops sending and returns the number of unsent bytes. */
    long close() {
        long unsent;
        synchronized (this) {
            closed = true;
            unsent = queuedBytes;
            pieces.clear();
            queuedBytes = 0;
            meter.holds(0);
        }
        releaseHeld();
        return unsent;
    }

    void resume() {
        if (hasFrames() && asked.getAndIncrement() == 0) {
            writer.execute(this::write);
        }
    }

    /**
     * Writes up to and including the open frame. The thread that starts the next frame wakes the writer again, by which
     * time that frame may hold several messages.
     */
    private void write() {
        int heard = asked.get();
        boolean hasMore = true;
        while (hasMore && ready.getAsBoolean()) {
            Bytes frame;
            synchronized (this) {
                frame = take();
                hasMore = hasFrames();
            }
            if (frame != null) {
                output.accept(frame);
                releaseHeld();
            }
        }
        if (asked.addAndGet(-heard) > 0) {
            writer.execute(this::write);
        }
    }

    private void releaseHeld() {
        List<Runnable> released;
        synchronized (this) {
            if (held.isEmpty() || queuedBytes > RESUME_BYTES) {
                return;
            }
            released = List.copyOf(held);
            held.clear();
        }
        released.forEach(Runnable::run);
    }

    /** Accounts for appended bytes. Returns the byte count to wake the writer with; 0 if it has been woken already. */
    private int added(boolean isFirst, int bytes) {
        queuedBytes += bytes;
        meter.holds(queuedBytes);
        if (pieces.sealIfFull(bytes)) {
            return FRAME_BYTES;
        }
        return isFirst ? bytes : 0;
    }

    private synchronized boolean hasFrames() {
        return !pieces.isEmpty();
    }

    private synchronized @Nullable Bytes take() {
        Bytes frame = pieces.take();
        if (frame != null) {
            queuedBytes -= frame.size();
            meter.holds(queuedBytes);
        }
        if (queuedBytes <= RESUME_BYTES) {
            consumersBytes = 0;
        }
        return frame;
    }
}
