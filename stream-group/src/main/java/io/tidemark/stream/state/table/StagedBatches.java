package io.tidemark.stream.state.table;

import static io.tidemark.stream.state.table.StreamTables.STAGED;

import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEffect.BatchAbandoned;
import io.tidemark.stream.model.ApiLevel;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.Text;
import io.tidemark.stream.model.ZoneOffsets;
import io.tidemark.stream.model.message.HeaderBlock;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.state.header.PublishHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Uncommitted atomic batches and their messages. They are replicated with the stream's state, so a new leader can
 * continue them. The number of batches, messages and bytes is bounded, and idle batches time out. Not thread-safe.
 */
public final class StagedBatches {
    private static final int MAX_BATCHES = 50;
    private static final int MAX_MESSAGES = 1000;
    private static final long MAX_BYTES = 64 << 20;
    private static final int MAX_ID_LENGTH = 64;
    private static final long IDLE_NANOS = 10_000_000_000L;
    private static final int ZONE_ROWS = 1 << 30;
    private static final String COMMIT = "Nats-Batch-Commit";

    private final int stream;
    private final SortedMap<String, Batch> open = new TreeMap<>();

    public StagedBatches(int stream) {
        this.stream = stream;
    }

    /** An open batch. {@code number} is part of the batch's row keys. */
    private record Batch(String id, long number, int messages, long bytes, long usedAtNanos) {
        Bytes encode() {
            return new BytesWriter(96)
                    .varint(messages)
                    .varint(bytes)
                    .i64(usedAtNanos)
                    .utf8(id)
                    .toBytes();
        }

        static Batch decode(long number, Bytes row) {
            BytesReader reader = new BytesReader(row);
            int messages = (int) reader.varint();
            long bytes = reader.varint();
            long usedAtNanos = reader.i64();
            return new Batch(reader.rest().utf8(), number, messages, bytes, usedAtNanos);
        }
    }

    /**
     * The result of adding a message. If {@code refused} and {@code complete} are both null, the message was staged.
     *
     * @param zones the time zones that the messages of a complete batch refer to
     */
    public record Step(@Nullable Rejected refused, @Nullable MessageBlock complete, List<ZoneOffsets> zones) {
        private static final Step STAGED_ONLY = new Step(null, null, List.of());
    }

    public void open(Reads reads) {
        open.clear();
        Bytes prefix = StreamTables.prefix(stream);
        Bytes from = prefix;
        while (true) {
            try (Cursor cursor = reads.scan(STAGED, from, prefix.prefixEnd())) {
                if (!cursor.next()) {
                    return;
                }
                long number = new BytesReader(cursor.key().slice(4, 12)).i64();
                Batch batch = Batch.decode(number, cursor.value());
                open.put(batch.id, batch);
                from = key(number + 1, 0);
            }
        }
    }

    public long bytes() {
        return open.values().stream().mapToLong(Batch::bytes).sum();
    }

    public static boolean isAny(Reads reads, int stream) {
        Bytes prefix = StreamTables.prefix(stream);
        try (Cursor cursor = reads.scan(STAGED, prefix, prefix.prefixEnd())) {
            return cursor.next();
        }
    }

    /** Adds a message to its batch. A commit message completes the batch. */
    public Step take(
            WriteBatch batch,
            Position position,
            PublishHeaders headers,
            MessageBlock.Walk message,
            @Nullable ZoneOffsets zone,
            List<StreamEffect> effects) {
        String id = String.valueOf(headers.batchId);
        if (id.length() > MAX_ID_LENGTH) {
            return refused(JetStreamApiError.BATCH_ID_INVALID.rejected());
        }
        int sequence = sequence(headers.batchSequence);
        if (sequence < 0) {
            return refused(JetStreamApiError.BATCH_SEQUENCE_MISSING.rejected());
        }
        Batch known = open.get(id);
        String commit = headers.batchCommit;
        boolean isEnd = "eob".equals(commit);
        Rejected refusal = validate(headers, commit, isEnd, sequence, known, message);
        if (refusal != null) {
            if (known != null) {
                drop(batch, known);
            }
            String reason = known == null && sequence != 1 ? "" : reason(refusal);
            if (!reason.isEmpty()) {
                effects.add(new BatchAbandoned(stream, id, reason));
            }
            return refused(refusal);
        }
        Batch before = known == null ? new Batch(id, nextNumber(), 0, 0, position.timeNanos()) : known;
        Batch after = before;
        if (!isEnd) {
            MessageBlock single = new MessageBlock.Builder(message.record().size() + 16)
                    .addRecord(message.record())
                    .build();
            batch.put(STAGED, key(before.number, sequence), single.bytes());
            if (zone != null) {
                batch.put(STAGED, key(before.number, ZONE_ROWS + sequence), zone.encode());
            }
            after = new Batch(
                    id, before.number, sequence, before.bytes + message.record().size(), position.timeNanos());
        }
        if (commit == null) {
            open.put(id, after);
            batch.put(STAGED, key(after.number, 0), after.encode());
            return Step.STAGED_ONLY;
        }
        MessageBlock complete = messages(batch, after, isEnd);
        List<ZoneOffsets> zones = zones(batch, after);
        drop(batch, after);
        return new Step(null, complete, zones);
    }

    private List<ZoneOffsets> zones(Reads reads, Batch of) {
        List<ZoneOffsets> zones = new ArrayList<>();
        try (Cursor rows = reads.scan(STAGED, key(of.number, ZONE_ROWS), key(of.number + 1, 0))) {
            while (rows.next()) {
                zones.add(ZoneOffsets.decode(rows.value()));
            }
        }
        return zones;
    }

    private @Nullable Rejected validate(
            PublishHeaders headers,
            @Nullable String commit,
            boolean isEnd,
            int sequence,
            @Nullable Batch known,
            MessageBlock.Walk message) {
        if (commit != null && !commit.equals("1") && !isEnd) {
            return JetStreamApiError.BATCH_COMMIT_INVALID.rejected();
        }
        if (sequence == 0 || sequence != (known == null ? 1 : known.messages + 1) || isEnd && known == null) {
            return JetStreamApiError.BATCH_INCOMPLETE.rejected();
        }
        if (headers.requiredLevel != null && !ApiLevel.isOffered(headers.requiredLevel)) {
            return JetStreamApiError.REQUIRED_API_LEVEL.rejected();
        }
        if (known == null && open.size() >= MAX_BATCHES) {
            return JetStreamApiError.BATCHES_IN_FLIGHT.rejected();
        }
        if (!isEnd && sequence > MAX_MESSAGES) {
            return JetStreamApiError.BATCH_TOO_LARGE.with(Integer.toString(MAX_MESSAGES));
        }
        long bytes = known == null ? 0 : known.bytes;
        return !isEnd && bytes + message.record().size() > MAX_BYTES
                ? JetStreamApiError.BATCH_TOO_LARGE.with(MAX_BYTES + " bytes")
                : null;
    }

    /** The reason for the batch-abandoned advisory; empty if no advisory is sent. */
    private static String reason(Rejected refusal) {
        return switch (refusal.error()) {
            case BATCH_TOO_LARGE -> "large";
            case REQUIRED_API_LEVEL -> "unsupported";
            case BATCH_INCOMPLETE -> "incomplete";
            default -> "";
        };
    }

    /** Negative if the header is missing or not a number. */
    private static int sequence(@Nullable String text) {
        try {
            return text == null ? -1 : (int) Math.min(Integer.MAX_VALUE, Text.parseLong(text));
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    private long nextNumber() {
        long highest = 0;
        for (Batch batch : open.values()) {
            highest = Math.max(highest, batch.number);
        }
        return highest + 1;
    }

    /**
     * All messages in order. If an unstored end-of-batch message completed the batch, the last one gets the commit
     * header.
     */
    private MessageBlock messages(WriteBatch batch, Batch of, boolean isEnded) {
        MessageBlock.Builder all = new MessageBlock.Builder((int) of.bytes + 16);
        for (int sequence = 1; sequence <= of.messages; sequence++) {
            Bytes row = batch.get(STAGED, key(of.number, sequence));
            if (row == null) {
                throw new IllegalStateException(
                        "stream " + stream + ": batch " + of.id + " has no message " + sequence);
            }
            MessageBlock.Walk message = MessageBlock.parse(row).walk();
            message.next();
            if (isEnded && sequence == of.messages) {
                all.add(message.subjectBytes(), HeaderBlock.with(message.headers(), COMMIT, "1"), message.payload());
            } else {
                all.addRecord(message.record());
            }
        }
        return all.build();
    }

    /** Abandons the batches that have been idle for too long. */
    public void expire(WriteBatch batch, long nowNanos, List<StreamEffect> effects) {
        for (Batch each : new ArrayList<>(open.values())) {
            if (nowNanos - each.usedAtNanos >= IDLE_NANOS) {
                drop(batch, each);
                effects.add(new BatchAbandoned(stream, each.id, "timeout"));
            }
        }
    }

    /** The next time at which {@link #expire} must run; {@link Long#MAX_VALUE} for never. */
    public long expiresAtNanos() {
        long earliest = Long.MAX_VALUE;
        for (Batch each : open.values()) {
            earliest = Math.min(earliest, each.usedAtNanos + IDLE_NANOS);
        }
        return earliest;
    }

    private void drop(WriteBatch batch, Batch which) {
        open.remove(which.id);
        StreamTables.deleteRows(batch, STAGED, key(which.number, 0), key(which.number + 1, 0));
    }

    private static Step refused(Rejected refusal) {
        return new Step(refusal, null, List.of());
    }

    private Bytes key(long number, int sequence) {
        return new BytesWriter(16).i32(stream).i64(number).i32(sequence).toBytes();
    }
}
