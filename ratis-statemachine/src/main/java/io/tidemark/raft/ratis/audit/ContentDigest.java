package io.tidemark.raft.ratis.audit;

import io.tidemark.raft.RaftTables;
import io.tidemark.raft.ReplicaExtent;
import io.tidemark.raft.ratis.proto.ContentReport;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Table;
import io.tidemark.storage.View;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Defines which parts of a group's content must be identical on all replicas, and computes their digests. */
final class ContentDigest {
    /** Faster than a scrub, because the view keeps deleted rows on disk until the digest is done. */
    private static final long ROWS_PER_SECOND = 100_000;

    private static final long ROWS_PER_PAUSE = 2_000;

    private ContentDigest() {}

    /** The host's own rows are excluded, because different builds write different ones. */
    static boolean compares(Table table) {
        return !table.name().equals(RaftTables.GROUP_STATE.name());
    }

    /**
     * Large values aren't compared, because two JVMs may compress them differently. The describing row contains the
     * value's checksum.
     */
    static boolean comparesValues(Table table) {
        return table.describedBy().isEmpty();
    }

    /** Slow. Large values aren't read; the scrub checks that each described value exists. */
    static ContentReport.Builder of(View content, List<Table> tables, Map<Integer, ReplicaExtent> extents)
            throws InterruptedException {
        ContentReport.Builder report = ContentReport.newBuilder();
        for (Table table : tables) {
            if (compares(table) && comparesValues(table)) {
                RowDigest digest = digest(content, table);
                if (digest.bytes() > 0) {
                    report.putDigests(table.name(), digest.sum());
                }
            }
        }
        extents.forEach((number, held) -> report.putStreams(
                number,
                ContentReport.Stream.newBuilder()
                        .setLastSequence(held.lastSequence())
                        .setMessages(held.messages())
                        .setOldestTimeNanos(held.oldestTimeNanos())
                        .setStopped(held.hasStopped())
                        .build()));
        return report;
    }

    private static RowDigest digest(View content, Table table) throws InterruptedException {
        RowDigest digest = new RowDigest();
        try (Cursor rows = content.scrub(table, Bytes.EMPTY, null)) {
            for (long count = 1; rows.next(); count++) {
                digest.add(rows);
                if (count % ROWS_PER_PAUSE == 0) {
                    TimeUnit.MILLISECONDS.sleep(1000 * ROWS_PER_PAUSE / ROWS_PER_SECOND);
                }
            }
        }
        return digest;
    }
}
