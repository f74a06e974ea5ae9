package io.tidemark.stream.state.table;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.CorruptException;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.model.config.ChainRules;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.message.ChainHead;
import org.jspecify.annotations.Nullable;

/**
 * The head of a tamper-evident stream. The row exists from the stream's creation on, and only such streams have one.
 * It outlives the newest message, so the chain continues after a purge.
 */
public final class ChainRow {
    private ChainRow() {}

    /** Null if the stream has no hash chain. */
    public static @Nullable ChainHead read(Reads reads, int stream) {
        Bytes row = reads.get(StreamTables.STATE, StreamTables.stateKey(stream, StreamTables.CHAIN_ROW));
        return row == null
                ? null
                : ChainHead.parse(row.utf8())
                        .orElseThrow(() -> new CorruptException("stream " + stream + " has a damaged chain head"));
    }

    public static void write(WriteBatch batch, int stream, ChainHead head) {
        batch.put(
                StreamTables.STATE, StreamTables.stateKey(stream, StreamTables.CHAIN_ROW), Bytes.utf8(head.toString()));
    }

    /** The config as clients see it: with the head, if the stream has one. */
    public static StreamConfig shown(Reads reads, int stream, StreamConfig config) {
        ChainHead head = ChainRules.isChained(config) ? read(reads, stream) : null;
        return head == null ? config : head.shownIn(config);
    }
}
