package io.tidemark.gateway.route;

import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.memory.Pieces;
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
 * One direction of a link. Any thread writes what it sends into the open frame; the writer takes frames as fast as the other
 * side does. Publishers and consumers are asked to stop while much is waiting. A link that is full all the same drops messages
 * once the links' share of the memory is used up; {@link #dropped} counts them.
 */
final class Sender implements Backpressure.Room {
    private static final int FRAME_BYTES = 128 << 10;

    private static final long HOLD_BYTES = 8L << 20;
    static final long RESUME_BYTES = 4L << 20;

    /** What consumers may add each time that the link has room, whatever publishers add: neither starves the other. */
    private static final long CONSUMERS_TURN_BYTES = 4L << 20;

    /** How often the writer was asked to write, and hasn't yet. */
    private final AtomicInteger asked = new AtomicInteger();

    private final HeapBudget.Share memory;
    private final Executor writer;
    private final BooleanSupplier ready;
    private final Consumer<Bytes> output;
    private final Runnable resume = this::resume;

    // Guarded by this.
    private final Pieces pieces = new Pieces(FRAME_BYTES);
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
     * @param ready false while the stream wants no more; {@link #resume} is called when it does
     */
    Sender(HeapBudget.Share memory, Executor writer, BooleanSupplier ready, Consumer<Bytes> output) {
        this.memory = memory;
        this.meter = memory.meter();
        this.writer = writer;
        this.ready = ready;
        this.output = output;
    }

    /** Sends a message for subscribers; false where it was dropped. */
    boolean send(Delivery delivery) {
        int news;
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
            news = added(isFirst, out.size() - before);
            isFull = queuedBytes > HOLD_BYTES;
        }
        if (isFull) {
            Backpressure.full(this);
        }
        tell(news);
        return true;
    }

    /** Sends anything else: it is never dropped while the link is up. */
    void send(Consumer<BytesWriter> item) {
        int news;
        synchronized (this) {
            if (closed) {
                return;
            }
            boolean isFirst = pieces.isBetween();
            BytesWriter out = pieces.open();
            int before = out.size();
            item.accept(out);
            news = added(isFirst, out.size() - before);
        }
        tell(news);
    }

    /** The writer hears of the first bytes of a frame, and of full ones. */
    private void tell(int news) {
        if (news > 0) {
            Burst.wake(resume, news);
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

    /** False where consumers have had their turn, until what waits has mostly left. */
    synchronized boolean hasRoomForConsumers() {
        return queuedBytes <= RESUME_BYTES || consumersBytes < CONSUMERS_TURN_BYTES;
    }

    synchronized RouteTraffic.Amount sent() {
        return new RouteTraffic.Amount(messages, messageBytes);
    }

    synchronized long queuedBytes() {
        return queuedBytes;
    }

    /** How many messages were dropped since the last call. */
    synchronized long takeDropped() {
        long count = dropped;
        dropped = 0;
        return count;
    }

    /** Sends nothing more; returns how many bytes hadn't left. */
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

    /** Ends with the frame that was open: whoever begins the next one asks again, when it has more than a message. */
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

    /** Returns how many bytes the writer should hear of, 0 where it has. */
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
