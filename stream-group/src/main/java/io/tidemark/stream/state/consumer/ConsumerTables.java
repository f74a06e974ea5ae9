package io.tidemark.stream.state.consumer;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import org.jspecify.annotations.Nullable;

/**
 * The row layout of the consumers table. Every key starts with the stream number (4 bytes).
 *
 * <pre>
 *   key                                                       value
 *   0                                                         highest meta revision (8)
 *   1, id size (1), id, 0                                     definition: revision, created, last in snapshot, config
 *   1, id size (1), id, 1                                     position: delivered, floor, inactive, changed at, resets,
 *                                                             pending counts
 *   1, id size (1), id, 2, first stream sequence (8)          a page of pending messages: {@link PendingPages}
 *   2, id size (1), id, stream sequence (8)                   empty: see {@link ExhaustedMessages}
 * </pre>
 *
 * Values begin with a version byte; numbers are varints.
 */
public final class ConsumerTables {

    static final int DEFINITION = 0;
    static final int POSITION = 1;
    static final int PENDING = 2;

    private static final int VERSION = 1;
    private static final int CONSUMER = 1;
    private static final int GIVEN_UP = 2;

    private ConsumerTables() {}

    public static Bytes revisionKey(int stream) {
        return new BytesWriter(16).i32(stream).u8(0).toBytes();
    }

    /** The key prefix shared by all consumers of a stream. */
    static Bytes consumersPrefix(int stream) {
        return new BytesWriter(16).i32(stream).u8(CONSUMER).toBytes();
    }

    public static Bytes consumerPrefix(int stream, String id) {
        Bytes name = Bytes.utf8(id);
        return new BytesWriter(16 + name.size())
                .i32(stream)
                .u8(CONSUMER)
                .u8(name.size())
                .bytes(name)
                .toBytes();
    }

    static Bytes exhaustedKey(int stream, String id, long sequence) {
        Bytes name = Bytes.utf8(id);
        return new BytesWriter(24 + name.size())
                .i32(stream)
                .u8(GIVEN_UP)
                .u8(name.size())
                .bytes(name)
                .i64(sequence)
                .toBytes();
    }

    public static Bytes definitionKey(Bytes prefix) {
        return new BytesWriter(prefix.size() + 1).bytes(prefix).u8(DEFINITION).toBytes();
    }

    public static Bytes positionKey(Bytes prefix) {
        return new BytesWriter(prefix.size() + 1).bytes(prefix).u8(POSITION).toBytes();
    }

    /** @param firstSequence the page's first sequence */
    static Bytes pendingKey(Bytes prefix, long firstSequence) {
        return new BytesWriter(prefix.size() + 9)
                .bytes(prefix)
                .u8(PENDING)
                .i64(firstSequence)
                .toBytes();
    }

    /** Extracts the consumer ID from any of a consumer's keys. */
    static String idOf(Bytes key) {
        int size = key.at(5) & 0xff;
        return key.slice(6, 6 + size).utf8();
    }

    /** The row type: {@code DEFINITION}, {@code POSITION} or {@code PENDING}. */
    static int kindOf(Bytes key) {
        return key.at(6 + (key.at(5) & 0xff));
    }

    static long firstSequenceOf(Bytes pendingKey) {
        return new BytesReader(pendingKey.slice(pendingKey.size() - 8, pendingKey.size())).i64();
    }

    public static Bytes encode(ConsumerDefinition definition) {
        return new BytesWriter(64 + definition.config().size())
                .u8(VERSION)
                .varint(definition.revision())
                .varint(definition.createdAtNanos())
                .varint(definition.snapshotLast())
                .bytes(definition.config())
                .toBytes();
    }

    static ConsumerDefinition definition(Bytes value) {
        BytesReader reader = versioned(value);
        return new ConsumerDefinition(reader.varint(), reader.varint(), reader.varint(), reader.rest());
    }

    /** The counts are omitted if null. */
    public static Bytes encode(ConsumerPosition position, @Nullable AckPendingCounts unsettled) {
        BytesWriter writer = new BytesWriter(64)
                .u8(VERSION)
                .varint(position.deliveredConsumer())
                .varint(position.deliveredStream())
                .varint(position.deliveredAtNanos())
                .varint(position.floorConsumer())
                .varint(position.floorStream())
                .varint(position.ackedAtNanos())
                .u8(position.inactive() ? 1 : 0)
                .varint(position.changedAtIndex());
        if (position.resets() > 0 || unsettled != null) {
            writer.varint(position.resets());
        }
        if (unsettled != null) {
            writer.varint(unsettled.delivered()).varint(unsettled.redelivered());
        }
        return writer.toBytes();
    }

    /** The pending counts in a position row; null if the row has none. */
    static @Nullable AckPendingCounts unsettled(Bytes value) {
        BytesReader reader = versioned(value);
        position(reader);
        return reader.remaining() == 0 ? null : new AckPendingCounts(reader.varint(), reader.varint());
    }

    static ConsumerPosition position(Bytes value) {
        return position(versioned(value));
    }

    private static ConsumerPosition position(BytesReader reader) {
        return new ConsumerPosition(
                reader.varint(),
                reader.varint(),
                reader.varint(),
                reader.varint(),
                reader.varint(),
                reader.varint(),
                reader.u8() == 1,
                reader.varint(),
                reader.remaining() == 0 ? 0 : reader.varint());
    }

    private static BytesReader versioned(Bytes value) {
        BytesReader reader = new BytesReader(value);
        int version = reader.u8();
        if (version != VERSION) {
            throw new IllegalStateException("consumer row: version " + version + " expected " + VERSION);
        }
        return reader;
    }
}
