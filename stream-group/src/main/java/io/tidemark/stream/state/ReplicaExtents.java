package io.tidemark.stream.state;

import io.tidemark.raft.ReplicaExtent;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.stream.state.table.BlockInfo;
import io.tidemark.stream.state.table.StreamTables;
import io.tidemark.stream.state.table.Totals;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reports how much of each stream a replica holds. Reads only a few rows and tolerates inconsistencies between them.
 */
public final class ReplicaExtents {
    private ReplicaExtents() {}

    public static Map<Integer, ReplicaExtent> of(Reads content) {
        Map<Integer, ReplicaExtent> holdings = new TreeMap<>();
        for (StoredStream stored : StoredStream.all(content)) {
            int stream = stored.number();
            Totals totals = Totals.read(content, stream);
            boolean hasStopped =
                    content.get(StreamTables.STATE, StreamTables.stateKey(stream, StreamTables.STOP_ROW)) != null;
            holdings.put(
                    stream,
                    new ReplicaExtent(
                            totals.lastSequence, totals.messages, oldestTimeNanos(content, stream), hasStopped));
        }
        return holdings;
    }

    /** The time of the first block, which may start with deleted messages. */
    private static long oldestTimeNanos(Reads content, int stream) {
        Bytes prefix = StreamTables.prefix(stream);
        try (Cursor blocks = content.scan(StreamTables.BLOCK_INFO, prefix, prefix.prefixEnd())) {
            if (!blocks.next()) {
                return 0;
            }
            long firstSequence = new BytesReader(
                            blocks.key().slice(prefix.size(), blocks.key().size()))
                    .i64();
            return BlockInfo.decode(firstSequence, blocks.value()).timeNanos();
        }
    }
}
