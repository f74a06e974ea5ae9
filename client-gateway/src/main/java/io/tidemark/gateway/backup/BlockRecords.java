package io.tidemark.gateway.backup;

import io.tidemark.storage.Bytes;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the records of one nats-server block file. A record is little-endian:
 *
 * <pre>
 *   size (4, total; highest bit: has headers) | sequence (8) | time (8, nanoseconds) | subject size (2) | subject
 *            | header size (4, if there are headers) | headers | payload | checksum (8)
 * </pre>
 *
 * The sequence's highest bit marks a message that was erased or never existed; the next bit marks a tombstone. The
 * cursor starts before the first record. Not thread-safe.
 */
final class BlockRecords {
    private static final int MIN_SIZE = 30;
    private static final int MAX_SIZE = 96 << 20;
    private static final long ERASED = 1L << 63;
    private static final long TOMBSTONE = 1L << 62;

    private final InputStream in;
    private final ReaderMemory kept;
    private final String number;
    private final HighwayHash hash;
    private ByteBuffer record = ByteBuffer.allocate(0);
    private boolean hasHeaders;

    BlockRecords(String stream, String number, InputStream in, ReaderMemory kept) {
        this.kept = kept;
        this.in = in;
        this.number = number;
        hash = HighwayHash.keyed(stream + "-" + number);
    }

    /** Advances to the next record. Returns false at the end. */
    boolean next() throws IOException {
        byte[] prefix = in.readNBytes(4);
        if (prefix.length == 0) {
            return false;
        }
        int size = prefix.length < 4
                ? 0
                : ByteBuffer.wrap(prefix).order(ByteOrder.LITTLE_ENDIAN).getInt();
        hasHeaders = size < 0;
        size &= Integer.MAX_VALUE;
        if (size < MIN_SIZE || size > MAX_SIZE) {
            throw damaged(null);
        }
        kept.passesMessage(size);
        byte[] rest = in.readNBytes(size - 4);
        if (rest.length < size - 4) {
            throw new EOFException();
        }
        record = ByteBuffer.wrap(rest).order(ByteOrder.LITTLE_ENDIAN);
        check();
        return true;
    }

    long sequence() {
        return record.getLong(0) & ~(ERASED | TOMBSTONE);
    }

    /** True if the record only marks a message, possibly in another block, as deleted. */
    boolean isTombstone() {
        return (record.getLong(0) & TOMBSTONE) != 0;
    }

    boolean isMessage() {
        return (record.getLong(0) & (ERASED | TOMBSTONE)) == 0;
    }

    ArchivedMessage message() {
        return new ArchivedMessage(
                sequence(),
                record.getLong(8),
                slice(18, subjectSize()),
                slice(headersAt(), headerSize()),
                slice(headersAt() + headerSize(), payloadSize()));
    }

    private void check() throws BackupException {
        try {
            if (headerSize() < 0 || payloadSize() < 0) {
                throw damaged(null);
            }
            byte[] bytes = record.array();
            hash.update(bytes, 0, 16)
                    .update(bytes, 18, subjectSize())
                    .update(bytes, headersAt(), headerSize() + payloadSize());
            if (hash.finish() != record.getLong(bytes.length - 8)) {
                throw damaged(null);
            }
        } catch (IndexOutOfBoundsException e) {
            throw damaged(e);
        }
    }

    private BackupException damaged(@Nullable Exception cause) {
        String what = "a message of block " + number + " is damaged";
        return cause == null ? new BackupException(what) : new BackupException(what, cause);
    }

    private int subjectSize() {
        return record.getShort(16) & 0xffff;
    }

    private int headersAt() {
        return 18 + subjectSize() + (hasHeaders ? 4 : 0);
    }

    private int headerSize() {
        return hasHeaders ? record.getInt(18 + subjectSize()) : 0;
    }

    private int payloadSize() {
        return record.array().length - 8 - headersAt() - headerSize();
    }

    private Bytes slice(int from, int size) {
        return Bytes.wrap(record.array(), from, size);
    }
}
