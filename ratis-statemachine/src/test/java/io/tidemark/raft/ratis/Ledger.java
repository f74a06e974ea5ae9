package io.tidemark.raft.ratis;

import io.tidemark.raft.Outcome;
import io.tidemark.raft.Position;
import io.tidemark.raft.ReplicaExtent;
import io.tidemark.raft.ReplicatedStateMachine;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.Reads;
import io.tidemark.storage.Table;
import io.tidemark.storage.WriteBatch;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * A test state machine that stores messages as a stream does: a large value and a row that describes it. Faults can be
 * injected.
 */
final class Ledger implements ReplicatedStateMachine<Register.Put, Long, String> {
    static final Table INFO = new Table("info", Table.Values.SMALL);
    static final Table MESSAGES = new Table("messages", Table.Values.LARGE, INFO.name());

    /** Transforms a message as this replica reads it, to simulate divergence. */
    volatile UnaryOperator<Bytes> reading = UnaryOperator.identity();

    /** Transforms a message as this replica stores it, to simulate a JVM that compresses differently. */
    volatile UnaryOperator<Bytes> packing = UnaryOperator.identity();

    /** Whether apply also deletes a row that doesn't exist. */
    volatile boolean isWasteful;

    static long count(Reads content) {
        try (Cursor rows = content.scanBackward(INFO, Bytes.EMPTY, null)) {
            return rows.next() ? new BytesReader(rows.key()).i64() : 0;
        }
    }

    @Override
    public Register.Put decode(Bytes bytes) {
        return new Register.Put(bytes);
    }

    @Override
    public void open(GroupStore store) {}

    @Override
    public Outcome<Long, String> apply(Position position, Register.Put command, WriteBatch batch) {
        long number = count(batch) + 1;
        Bytes message = reading.apply(command.payload());
        batch.put(MESSAGES, Register.key(number), packing.apply(message));
        batch.put(
                INFO,
                Register.key(number),
                new BytesWriter(12)
                        .i64(position.timeNanos())
                        .i32(message.hashCode())
                        .toBytes());
        if (isWasteful) {
            batch.delete(INFO, Register.key(0));
        }
        return new Outcome<>(number, List.of());
    }

    @Override
    public Map<Integer, ReplicaExtent> extents(Reads content) {
        Bytes first = content.get(INFO, Register.key(1));
        long count = count(content);
        return Map.of(1, new ReplicaExtent(count, count, first == null ? 0 : new BytesReader(first).i64(), false));
    }
}
