package io.tidemark.gateway.session.loop;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.tidemark.gateway.memory.ChunkQueue;
import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.memory.SharedArrays;
import io.tidemark.gateway.session.limit.SessionLimits;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.wire.NatsEncoder;
import io.tidemark.gateway.wire.WireText;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import io.tidemark.stream.model.message.MessageRun;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The output buffer of one connection. Any thread appends under this object's lock. Only the event loop writes to the
 * socket, and it gives Netty only as much as the socket accepts. The rest waits on the heap: small operations are
 * concatenated, and large payloads are referenced without copying, shared by all their receivers.
 */
public final class SessionOutput {

    static final int MAX_CAPACITY = 64 << 10;
    private static final int LARGE_BYTES = 16 << 10;
    /** After writing this much, yield to the event loop's other connections. */
    private static final int TURN_BYTES = 1 << 20;

    private final Channel channel;
    private final GatewayLoop loop;
    private final long maxPendingBytes;
    private final long writeDeadlineNanos;
    private final Runnable onStuck;

    // Guarded by this.
    private final ChunkQueue pieces = new ChunkQueue(MAX_CAPACITY);
    private final WireText.Repeated subjects = new WireText.Repeated();

    private boolean shut;
    /** True if a flush is pending, either scheduled on the event loop or waiting for the socket to become writable. */
    private boolean announced;

    private boolean hasFilled;

    private final HeapBudget.Meter meter;
    private final SharedArrays payloads;

    /** The arrays of the large payloads in {@link #pieces}, in order. */
    private final Deque<byte[]> shared = new ArrayDeque<>(0);

    /** The pending bytes in {@link #shared}, which the meter excludes. */
    private long sharedBytes;

    private long pending;

    // Owned by the event loop.
    private long writing;
    private long written;
    private boolean watched;
    private @Nullable Runnable ending;
    private boolean flushing;
    /** True if the last piece taken emptied the buffer. */
    private boolean isDrained;

    public SessionOutput(Channel channel, GatewayLoop loop, SessionLimits limits, HeapBudget memory, Runnable onStuck) {
        this.channel = channel;
        this.loop = loop;
        this.maxPendingBytes = limits.maxPendingBytes();
        this.writeDeadlineNanos = limits.times().writeDeadline().toNanos();
        this.meter = memory.outputs().meter();
        this.payloads = memory.payloads();
        this.onStuck = onStuck;
    }

    /** The change in the buffer that the event loop must be notified of. */
    public enum FlushSignal {
        NONE,
        /** The buffer has data, and no flush was pending. */
        FIRST,
        /** A flush is already pending, and another piece has filled up. */
        MORE
    }

    /** The buffer's fill level after an append. */
    public enum Fill {
        FINE,
        /** Publishers should slow down for this connection. */
        NEARLY_FULL,
        /** The pending bytes exceed the limit, and the output accepts nothing more. */
        OVERFLOWN
    }

    /** Appends a protocol operation, unless the output is shut. Any thread. */
    public Fill say(Consumer<BytesWriter> operation) {
        Fill fill;
        FlushSignal flushSignal;
        synchronized (this) {
            if (shut) {
                return Fill.FINE;
            }
            BytesWriter out = pieces.open();
            int before = out.size();
            operation.accept(out);
            fill = added(out.size() - before);
            flushSignal = flushSignal();
        }
        loop.flushSoon(this, flushSignal);
        return fill;
    }

    /**
     * Appends a message. Call under the lock, and only if not {@link #isShut}. Get the {@link #flushSignal} before releasing
     * the lock, and pass it to {@link GatewayLoop#flushSoon} afterwards.
     */
    public Fill message(Message message, Bytes sid, Bytes headers) {
        BytesWriter out = pieces.open();
        int before = out.size();
        Bytes payload = message.payload();
        if (payload.size() < LARGE_BYTES) {
            NatsEncoder.message(out, subjects, message.subject(), sid, message.reply(), headers, payload);
            return added(out.size() - before);
        }
        NatsEncoder.messageHead(out, subjects, message.subject(), sid, message.reply(), headers, payload.size());
        return addedWithShared(out.size() - before, payload);
    }

    /** Appends a message for a leaf node connection. The same locking rules apply. */
    public Fill leafMessage(String subject, String reply, List<String> queues, Message message) {
        BytesWriter out = pieces.open();
        int before = out.size();
        Bytes payload = message.payload();
        NatsEncoder.leafMessageHead(out, subjects, subject, reply, queues, message.headers(), payload.size());
        if (payload.size() >= LARGE_BYTES) {
            return addedWithShared(out.size() - before, payload);
        }
        NatsEncoder.lineEnd(out.bytes(payload));
        return added(out.size() - before);
    }

    private Fill addedWithShared(int head, Bytes payload) {
        pieces.add(payload);
        shared.addLast(payload.array());
        sharedBytes += payload.size();
        payloads.hold(payload.array());
        NatsEncoder.lineEnd(pieces.open());
        return added(head + payload.size() + pieces.open().size());
    }

    /** Appends the run's current message, which must be small. The same locking rules apply. */
    public Fill message(MessageRun run, Bytes sid) {
        BytesWriter out = pieces.open();
        int before = out.size();
        NatsEncoder.message(out, run, sid);
        return added(out.size() - before);
    }

    /**
     * Returns and resets the notification for the latest appends, to pass to {@link GatewayLoop#flushSoon}. Call under
     * the lock.
     */
    public FlushSignal flushSignal() {
        FlushSignal flushSignal = announced ? hasFilled ? FlushSignal.MORE : FlushSignal.NONE : FlushSignal.FIRST;
        announced = true;
        hasFilled = false;
        return flushSignal;
    }

    /** True if the output accepts nothing more. Call under the lock. */
    public boolean isShut() {
        return shut;
    }

    /** Rejects further appends. Buffered data is still written. */
    public synchronized void shut() {
        shut = true;
    }

    /** The bytes not yet written to the socket. Any thread. */
    public synchronized long pendingBytes() {
        return pending;
    }

    /**
     * False while more than half of the limit is pending: the other half is reserved for consumer deliveries in flight.
     * Any thread.
     */
    public synchronized boolean hasRoom() {
        return shut || pending <= maxPendingBytes / 2;
    }

    private Fill added(int bytes) {
        pending += bytes;
        meter.holds(pending - sharedBytes);
        hasFilled |= pieces.sealIfFull(Math.min(bytes, LARGE_BYTES));
        if (pending > maxPendingBytes) {
            shut = true;
            return Fill.OVERFLOWN;
        }
        return pending > maxPendingBytes / 4 * 3 ? Fill.NEARLY_FULL : Fill.FINE;
    }

    // --- on the event loop

    /**
     * Writes as much as the socket accepts, and stops once the buffer is empty. Later appends schedule a new flush:
     * chasing a publisher would write each message separately and contend with it for the lock.
     */
    void flush() {
        flushing = true;
        isDrained = false;
        int turn = 0;
        while (!isDrained && channel.isWritable() && turn < TURN_BYTES) {
            Bytes next = take();
            if (next == null) {
                break;
            }
            turn += next.size();
            write(next);
            if (!channel.isWritable()) {
                channel.flush();
            }
        }
        channel.flush();
        flushing = false;
        // The socket may have become writable during the last flush, and that event was ignored.
        if (channel.isWritable() && !isDrained) {
            loop.flushSoon(this, FlushSignal.FIRST);
        }
    }

    /** Called when the socket's writability changes. */
    public void writable() {
        if (!flushing && channel.isWritable()) {
            loop.flushSoon(this, FlushSignal.FIRST);
        }
    }

    /** Rejects further appends, and runs {@code end} once everything is written. */
    public void endWhenWritten(Runnable end) {
        ending = end;
        shut();
        flush();
        endIfWritten();
    }

    /** Shuts the output and discards the data not yet handed to the socket. */
    public synchronized void drop() {
        shut = true;
        pieces.clear();
        shared.forEach(payloads::release);
        shared.clear();
        sharedBytes = 0;

        pending = 0;
        meter.holds(0);
    }

    /** The next bytes to write; null if none are left. */
    private synchronized @Nullable Bytes take() {

        Bytes next = pieces.take();
        boolean isWhole = next == null || next.size() <= MAX_CAPACITY * 2;
        isDrained = isWhole && pieces.isEmpty();
        announced = !isDrained;
        if (next == null) {
            return null;
        }
        if (!isWhole) {
            pieces.giveBack(next.slice(MAX_CAPACITY, next.size()));
            next = next.slice(0, MAX_CAPACITY);
        }
        if (next.array() == shared.peekFirst()) {
            sharedBytes -= next.size();
            if (isWhole) {
                payloads.release(shared.removeFirst());
            }
        }
        return next;
    }

    private void write(Bytes bytes) {
        writing++;
        ByteBuf buffer =
                channel.alloc().directBuffer(bytes.size()).writeBytes(bytes.array(), bytes.offset(), bytes.size());
        channel.write(buffer).addListener(future -> left(bytes.size()));
        if (!watched) {
            watched = true;
            watch(writing);
        }
    }

    private void left(int bytes) {
        written++;
        synchronized (this) {
            pending = Math.max(0, pending - bytes);
            meter.holds(pending - sharedBytes);
        }
        endIfWritten();
    }

    private void endIfWritten() {
        Runnable end = ending;
        if (end != null && written == writing && pendingBytes() == 0) {
            ending = null;
            channel.writeAndFlush(channel.alloc().buffer(0)).addListener(sent -> end.run());
        }
    }

    /** Checks after the write deadline whether the write with this number has completed. */
    private void watch(long number) {
        loop.eventLoop().schedule(() -> check(number), writeDeadlineNanos, TimeUnit.NANOSECONDS);
    }

    private void check(long number) {
        if (written < number && channel.isOpen()) {
            onStuck.run();
        } else if (written < writing && channel.isOpen()) {
            watch(writing);
        } else {
            watched = false;
        }
    }
}
