package org.apache.ratis.server.raftlog.segmented;

import static org.apache.ratis.server.impl.PrivateFields.field;
import static org.apache.ratis.server.impl.PrivateFields.set;
import static org.apache.ratis.server.impl.PrivateFields.value;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.netty.util.internal.PlatformDependent;
import org.apache.ratis.util.AutoCloseableLock;
import org.apache.ratis.util.TimeDuration;

/**
 * The buffer that a log's entries are encoded in. Ratis (3.3.0) gives each log one of the largest entry's size for as long as
 * it is open: 2 MB, for thousands of logs that are idle. This one is small, grows before a larger entry comes, and shrinks
 * when none has come for a while. It is exchanged by a task of the log's own thread, between two others.
 */
public final class LogBuffer {
    /** Enough for every entry that Ratis makes by itself, which are configurations, and for most others. */
    static final int IDLE_BYTES = 32 << 10;

    private static final long SHRINK_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** What surrounds an entry's content: index, term, the client's id, length and checksum. */
    private static final int OVERHEAD_BYTES = 1 << 10;

    private final SegmentedRaftLog log;
    private final LogWorker worker;
    private final Field buffer = field(SegmentedRaftLogWorker.class, "writeBuffer");

    // Guarded by the log's write lock.
    private int bytes;
    private long neededAtNanos;

    private LogBuffer(SegmentedRaftLog log) {
        this.log = log;
        worker = new LogWorker(log);
        bytes = ((ByteBuffer) value(buffer, worker.ratis)).capacity();
    }

    /** Throws where this version of Ratis is built in another way. */
    public static LogBuffer of(RaftLog log) {
        return new LogBuffer((SegmentedRaftLog) log);
    }

    /** Makes room for an entry with this much content. For one who holds the log's write lock and appends the entry then. */
    public void prepare(int contentBytes) {
        int needed = contentBytes + OVERHEAD_BYTES;
        if (needed <= IDLE_BYTES) {
            return;
        }
        neededAtNanos = System.nanoTime();
        if (needed > bytes) {
            exchange(Integer.highestOneBit(needed - 1) << 1);
        }
    }

    /** On the log's thread, before it writes the buffer out: a new segment gets its {@link SegmentWriting}. */
    public void flushing() throws IOException {
        SegmentedRaftLogOutputStream open = worker.file();
        if (open != null) {
            SegmentWriting.takeOver(open);
        }
    }

    /** Whether {@link #shrink} has something to do. Any thread; an old answer does no harm. */
    public boolean isIdle(long nowNanos) {
        return bytes > IDLE_BYTES && nowNanos - neededAtNanos > SHRINK_AFTER_NANOS;
    }

    /** Any thread; may wait for the disk. */
    public void shrink() {
        try (AutoCloseableLock held = log.writeLock()) {
            if (held != null && isIdle(System.nanoTime())) {
                exchange(IDLE_BYTES);
            }
        }
    }

    private void exchange(int newBytes) {
        ByteBuffer next = ByteBuffer.allocateDirect(newBytes);
        boolean taken = false;
        try {
            while (!taken && log.isOpened() && worker.ratis.isAlive()) {
                taken = worker.tasks().offer(new Exchange(next), TimeDuration.ONE_SECOND);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (taken) {
            bytes = newBytes;
        } else {
            PlatformDependent.freeDirectBuffer(next);
        }
    }

    /** The write before it has emptied the buffer, because Ratis does so whenever another kind of task follows. */
    private final class Exchange extends SegmentedRaftLog.Task {
        private final ByteBuffer next;

        Exchange(ByteBuffer next) {
            this.next = next;
        }

        @Override
        void execute() throws IOException {
            ByteBuffer before = (ByteBuffer) value(buffer, worker.ratis);
            if (before.position() != 0) {
                throw new IOException("the log's buffer isn't empty between two tasks");
            }
            SegmentedRaftLogOutputStream open = worker.file();
            if (open != null) {
                SegmentWriting.useBuffer(open, next);
            }
            set(buffer, worker.ratis, next);
            PlatformDependent.freeDirectBuffer(before);
        }

        @Override
        long getEndIndex() {
            return Long.MAX_VALUE; // Not of an entry: a failure is always the log's.
        }
    }
}
