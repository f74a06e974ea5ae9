package io.tidemark.gateway.session.loop;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.memory.Pieces;
import io.tidemark.gateway.memory.SharedArrays;
import io.tidemark.gateway.session.info.SessionStats;
import io.tidemark.gateway.session.limit.SessionLimits;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.wire.NatsEncoder;
import io.tidemark.gateway.wire.WireText;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import io.tidemark.stream.model.message.MessageRun;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What waits to be written to one connection. Any thread appends, under this object's lock; the event loop alone writes to
 * the socket, and gives Netty only as much as the socket takes: the rest waits on the heap, small operations joined, large
 * payloads as they are, once for all their receivers.
 */
public final class SessionOutput {

    static final int MAX_CAPACITY = 64 << 10;
    private static final int LARGE_BYTES = 16 << 10;
    /** After so much the event loop's other connections have their turn. */
    private static final int TURN_BYTES = 1 << 20;

    private final Channel channel;
    private final GatewayLoop loop;
    private final long maxPendingBytes;
    private final long writeDeadlineNanos;
    private final Runnable onStuck;

    // Guarded by this.
    private final Pieces pieces = new Pieces(MAX_CAPACITY);
    private final WireText.Repeated subjects = new WireText.Repeated();

    private boolean shut;
    /** A flush will come: from the event loop soon, or when the socket takes more. */
    private boolean announced;

    private boolean hasFilled;

    private final HeapBudget.Meter meter;
    private final SharedArrays payloads;

    /** The arrays of the large payloads in {@link #pieces}, in order. */
    private final Deque<byte[]> shared = new ArrayDeque<>(0);

    /** The pending bytes that lie in {@link #shared}, which the meter leaves out. */
    private long sharedBytes;

    private long pending;

    // Owned by the event loop.
    private long writing;
    private long written;
    private boolean watched;
    private @Nullable Runnable ending;
    private boolean flushing;
    /** The last piece that was taken left nothing behind. */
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

    /** What the event loop should know. */
    public enum News {
        NONE,
        /** There is something to write. */
        FIRST,
        /** There is much to write. */
        MORE
    }

    /** What became of an append. */
    public enum Fill {
        FINE,
        /** Publishers should slow down for this connection. */
        NEARLY_FULL,
        /** The connection holds more than it may: nothing else is taken. */
        OVERFLOWN
    }

    /** Appends one of the server's operations; nothing where the output is shut. Any thread. */
    public Fill say(Consumer<BytesWriter> operation) {
        Fill fill;
        News news;
        synchronized (this) {
            if (shut) {
                return Fill.FINE;
            }
            BytesWriter out = pieces.open();
            int before = out.size();
            operation.accept(out);
            fill = added(out.size() - before);
            news = news();
        }
        loop.flushSoon(this, news);
        return fill;
    }

    /**
     * Appends a message. Call under the lock, where it isn't {@link #isShut}; ask for the {@link #news} before leaving it, and
     * tell {@link GatewayLoop#flushSoon} after it.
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
        int head = out.size() - before;
        pieces.add(payload);
        shared.addLast(payload.array());
        sharedBytes += payload.size();
        payloads.hold(payload.array());
        NatsEncoder.lineEnd(pieces.open());
        return added(head + payload.size() + pieces.open().size());
    }

    /** The same for the small message that the run is at. */
    public Fill message(MessageRun run, Bytes sid) {
        BytesWriter out = pieces.open();
        int before = out.size();
        NatsEncoder.message(out, run, sid);
        return added(out.size() - before);
    }

    /** What the event loop has to hear of the last appends, for {@link GatewayLoop#flushSoon}. Call under the lock. */
    public News news() {
        News news = announced ? hasFilled ? News.MORE : News.NONE : News.FIRST;
        announced = true;
        hasFilled = false;
        return news;
    }

    /** True where nothing is taken any more. Call under the lock. */
    public boolean isShut() {
        return shut;
    }

    /** Counts a message that is about to be written; false where nothing is taken any more. Any thread. */
    public synchronized boolean count(SessionStats stats, int bytes) {
        if (!shut) {
            stats.out(bytes);
        }
        return !shut;
    }

    /** Takes nothing from now on; what is there still leaves. */
    public synchronized void shut() {
        shut = true;
    }

    /** Bytes that wait for the client. Any thread. */
    public synchronized long pendingBytes() {
        return pending;
    }

    /** False while half of what the connection may hold waits: the rest is for what consumers have on its way. Any thread. */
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
     * Writes as much as the socket takes. What comes once all was taken is announced anew: following a publisher would take
     * each message alone, and fight it for the lock.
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
        // The socket may have taken more at the very last: nobody else says so.
        if (channel.isWritable() && !isDrained) {
            loop.flushSoon(this, News.FIRST);
        }
    }

    /** The socket takes more again. */
    public void writable() {
        if (!flushing && channel.isWritable()) {
            loop.flushSoon(this, News.FIRST);
        }
    }

    /** Takes nothing from now on, and runs {@code end} once all has left. */
    public void endWhenWritten(Runnable end) {
        ending = end;
        shut();
        flush();
        endIfWritten();
    }

    /** Gives up what wasn't handed to the socket. */
    public synchronized void drop() {
        shut = true;
        pieces.clear();
        shared.forEach(payloads::release);
        shared.clear();
        sharedBytes = 0;

        pending = 0;
        meter.holds(0);
    }

    /** The next bytes to write; null where none are left. */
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

    /** Looks after the write deadline whether the write with this number has left. */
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
