package io.tidemark.gateway.backup;

import io.tidemark.storage.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Writes a backup in the format of nats-server 2.15: a compressed archive of the stream's state, then its consumers,
 * then its messages in order.
 *
 * <pre>
 *   archive   "NATSARC1" | entry* | end (five zeros)
 *   entry     name size | time (nanoseconds) | sequence | header size | payload size | name | headers | payload
 * </pre>
 *
 * Numbers are varints; the time is zig-zag encoded. Not thread-safe.
 */
public final class BackupWriter implements Closeable {
    static final byte[] MAGIC = "NATSARC1".getBytes(StandardCharsets.US_ASCII);
    static final String STATE = "state.json";
    static final String CONSUMERS = "consumers/";
    private static final int MAX_VARINT = 10;

    private final OutputStream out;
    private final byte[] varint = new byte[MAX_VARINT];

    /** Writes the first entry: the stream's state as JSON, which must include the number of consumers that follow. */
    public BackupWriter(OutputStream compressed, Bytes state, long timeNanos) throws IOException {
        out = new SnappyOutput(compressed);
        out.write(MAGIC);
        write(Bytes.utf8(STATE), timeNanos, 0, Bytes.EMPTY, state);
    }

    public void consumer(ArchivedConsumer consumer, long timeNanos) throws IOException {
        write(Bytes.utf8(CONSUMERS + consumer.name()), timeNanos, 0, Bytes.EMPTY, consumer.definition());
    }

    public void message(ArchivedMessage message) throws IOException {
        write(message.subject(), message.timeNanos(), message.sequence(), message.headers(), message.payload());
    }

    /** Writes the end marker. An archive without it is treated as truncated. */
    @Override
    public void close() throws IOException {
        out.write(new byte[5]);
        out.close();
    }

    private void write(Bytes name, long timeNanos, long sequence, Bytes headers, Bytes payload) throws IOException {
        varint(name.size());
        varint(timeNanos << 1 ^ timeNanos >> 63);
        varint(sequence);
        varint(headers.size());
        varint(payload.size());
        write(name);
        write(headers);
        write(payload);
    }

    private void write(Bytes bytes) throws IOException {
        out.write(bytes.array(), bytes.offset(), bytes.size());
    }

    private void varint(long value) throws IOException {
        int size = 0;
        long left = value;
        while ((left & ~0x7fL) != 0) {
            varint[size++] = (byte) (left & 0x7f | 0x80);
            left >>>= 7;
        }
        varint[size++] = (byte) left;
        out.write(varint, 0, size);
    }
}
