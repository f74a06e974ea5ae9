package io.tidemark.stream.model.message;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Messages as they travel from a publisher's socket to the disk: one flat layout that is built once by the gateway and
 * never encoded again.
 *
 * <pre>
 *   block    version (1) | checksum (4, CRC32C of all that follows) | count (4) | record* | time*
 *   record   size (4, of the rest) | checksum (4, CRC32C of the rest) | subject size (2) | header size (4)
 *            | subject | headers | payload
 *   time     when the message was stored (8, nanoseconds since the epoch); only in version 2
 * </pre>
 *
 * Version 1 is what publishers send: the stream says when it stored them, and all have that time. Version 2 holds messages
 * that were stored somewhere else before, each at its own time. Headers are the raw block, from {@code NATS/1.0} to the empty line; size 0 means none. Records are found by walking;
 * {@link Walk} does it without copying. Immutable.
 */
public final class MessageBlock {
    private static final int VERSION = 1;
    private static final int TIMED_VERSION = 2;
    private static final int PREFIX = 9;
    private static final int RECORD_PREFIX = 14;

    private final Bytes bytes;
    private final int count;
    private final boolean isTimed;

    /** Where each record begins, once somebody looked for one. */
    private volatile int @Nullable [] positions;

    private MessageBlock(Bytes bytes, int count, boolean isTimed) {
        this.bytes = bytes;
        this.count = count;
        this.isTimed = isTimed;
    }

    /** Throws {@link IllegalArgumentException} where the version or the checksum is wrong. */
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

    /** Whether each message has a time of its own. */
    public boolean isTimed() {
        return isTimed;
    }

    public Walk walk() {
        return new Walk();
    }

    /** A walk that stands on the record of this index. The first such call walks through all of them. */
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

    /** Visits the records in order. One thread. */
    public final class Walk {
        private int next = PREFIX;
        private int index = -1;
        private int at;
        private int size;

        private Walk() {}

        /** Moves on; false after the last one. */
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

        /** The raw header block; empty where there is none. */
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

        /** When the message was stored: its own time, or {@code shared} where the block has none. */
        public long timeNanos(long shared) {
            if (!isTimed) {
                return shared;
            }
            int from = bytes.offset() + bytes.size() - 8 * (count - index);
            return (long) i32(from) << 32 | i32(from + 4) & 0xffffffffL;
        }

        /** The record as it stands in the block, for {@link Builder#addRecord}. */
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

        /** Says when the message that was added last was stored. For all of a block's messages, or for none. */
        public Builder at(long timeNanos) {
            times.i64(timeNanos);
            return this;
        }

        /** Takes a record over from another block. */
        public Builder addRecord(Bytes record) {
            writer.bytes(record);
            count++;
            return this;
        }

        /** Ends the block; the builder must not be used after it. */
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
