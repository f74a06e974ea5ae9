package io.tidemark.stream.model.message;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A batch of messages in one flat layout. The gateway builds the block once, and the bytes travel from the publisher's
 * socket to disk without being encoded again.
 *
 * <pre>
 *   block    version (1) | checksum (4, CRC32C of all that follows) | count (4) | record* | time*
 *   record   size (4, of the rest) | checksum (4, CRC32C of the rest) | subject size (2) | header size (4)
 *            | subject | headers | payload
 *   time     when the message was stored (8, nanoseconds since the epoch); only in version 2
 * </pre>
 *
 * Version 1 holds published messages, which share one timestamp that the stream assigns. Version 2 holds messages that
 * were first stored elsewhere, each with its own timestamp. Headers are the raw block, from {@code NATS/1.0} to the
 * empty line; size 0 means none. {@link Walk} iterates over the records without copying. Immutable.
 */
public final class MessageBlock {
    private static final int VERSION = 1;
    private static final int TIMED_VERSION = 2;
    private static final int PREFIX = 9;
    private static final int RECORD_PREFIX = 14;

    private final Bytes bytes;
    private final int count;
    private final boolean isTimed;

    /** The offset of each record, computed on the first random access. */
    private volatile int @Nullable [] positions;

    private MessageBlock(Bytes bytes, int count, boolean isTimed) {
        this.bytes = bytes;
        this.count = count;
        this.isTimed = isTimed;
    }

    /** Throws {@link IllegalArgumentException} if the version or the checksum is wrong. */
    public static MessageBlock parse(Bytes bytes) {
        BytesReader reader = new BytesReader(bytes);
        int version = reader.u8();
        if (version != VERSION && version != TIMED_VERSION) {
            throw new IllegalArgumentException(
                    "message block: version " + version + " expected " + VERSION + " or " + TIMED_VERSION);
        }
        int expected = reader.i32();
        int actual = crc(bytes.array(), bytes.offset() + 5, bytes.size() - 5);
        if (expected != actual) {
            throw new IllegalArgumentException("message block: checksum 0x" + Integer.toHexString(actual)
                    + " expected 0x" + Integer.toHexString(expected));
        }
        return new MessageBlock(bytes, reader.i32(), version == TIMED_VERSION);
    }

    public Bytes bytes() {
        return bytes;
    }

    public int count() {
        return count;
    }

    /** Whether each message has its own timestamp. */
    public boolean isTimed() {
        return isTimed;
    }

    public Walk walk() {
        return new Walk();
    }

    /** A walk positioned at the record with this index. The first call scans all records. */
    public Walk walkTo(int index) {
        int[] known = positions;
        if (known == null) {
            known = new int[count];
            Walk walk = walk();
            while (walk.next()) {
                known[walk.index] = walk.at - bytes.offset();
            }
            positions = known;
        }
        Walk walk = new Walk();
        walk.next = known[index];
        walk.index = index - 1;
        walk.next();
        return walk;
    }

    private static int crc(byte[] array, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(array, offset, length);
        return (int) crc.getValue();
    }

    /** Iterates over the records in order. Not thread-safe. */
    public final class Walk {
        private int next = PREFIX;
        private int index = -1;
        private int at;
        private int size;

        private Walk() {}

        /** Advances to the next record; returns false after the last one. */
        public boolean next() {
            if (index + 1 >= count) {
                return false;
            }
            at = bytes.offset() + next;
            size = i32(at) + 4;
            next += size;
            index++;
            return true;
        }

        /** 0-based. */
        public int index() {
            return index;
        }

        public String subject() {
            return new String(bytes.array(), at + RECORD_PREFIX, subjectSize(), StandardCharsets.UTF_8);
        }

        public Bytes subjectBytes() {
            return Bytes.wrap(bytes.array(), at + RECORD_PREFIX, subjectSize());
        }

        /** The raw header block; empty if there is none. */
        public Bytes headers() {
            return Bytes.wrap(bytes.array(), at + RECORD_PREFIX + subjectSize(), headerSize());
        }

        public Bytes payload() {
            int skip = RECORD_PREFIX + subjectSize() + headerSize();
            return Bytes.wrap(bytes.array(), at + skip, size - skip);
        }

        public int subjectSize() {
            return (bytes.array()[at + 8] & 0xff) << 8 | bytes.array()[at + 9] & 0xff;
        }

        public int headerSize() {
            return i32(at + 10);
        }

        public int payloadSize() {
            return size - RECORD_PREFIX - subjectSize() - headerSize();
        }

        /** The message's timestamp, or {@code shared} if the block has no per-message timestamps. */
        public long timeNanos(long shared) {
            if (!isTimed) {
                return shared;
            }
            int from = bytes.offset() + bytes.size() - 8 * (count - index);
            return (long) i32(from) << 32 | i32(from + 4) & 0xffffffffL;
        }

        /** The encoded record, for {@link Builder#addRecord}. */
        public Bytes record() {
            return Bytes.wrap(bytes.array(), at, size);
        }

        private int i32(int from) {
            byte[] array = bytes.array();
            return (array[from] & 0xff) << 24
                    | (array[from + 1] & 0xff) << 16
                    | (array[from + 2] & 0xff) << 8
                    | array[from + 3] & 0xff;
        }
    }

    /** Builds a block. One owner at a time. */
    public static final class Builder {
        private final BytesWriter writer;
        private final BytesWriter times = new BytesWriter(0);
        private int count;

        public Builder(int capacity) {
            writer = new BytesWriter(capacity);
            writer.u8(VERSION).i32(0).i32(0);
        }

        public int count() {
            return count;
        }

        public int size() {
            return writer.size();
        }

        public Builder add(Bytes subject, Bytes headers, Bytes payload) {
            int start = writer.size();
            writer.i32(RECORD_PREFIX - 4 + subject.size() + headers.size() + payload.size())
                    .i32(0)
                    .u16(subject.size())
                    .i32(headers.size())
                    .bytes(subject)
                    .bytes(headers)
                    .bytes(payload);
            writer.setI32(start + 4, crc(writer.array(), start + 8, writer.size() - start - 8));
            count++;
            return this;
        }

        /** Sets the timestamp of the message added last. Must be called for all of a block's messages or for none. */
        public Builder at(long timeNanos) {
            times.i64(timeNanos);
            return this;
        }

        /** Copies an encoded record from another block. */
        public Builder addRecord(Bytes record) {
            writer.bytes(record);
            count++;
            return this;
        }

        /** Completes the block. The builder must not be used afterwards. */
        public MessageBlock build() {
            boolean isTimed = times.size() > 0;
            if (isTimed) {
                if (times.size() != 8 * count) {
                    throw new IllegalStateException("times of " + times.size() / 8 + " of " + count + " messages");
                }
                writer.bytes(times.toBytes());
                writer.array()[0] = TIMED_VERSION;
            }
            writer.setI32(5, count);
            writer.setI32(1, crc(writer.array(), 5, writer.size() - 5));
            return new MessageBlock(writer.toBytes(), count, isTimed);
        }
    }
}
