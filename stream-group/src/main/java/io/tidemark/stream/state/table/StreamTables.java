package io.tidemark.stream.state.table;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.Table;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.StreamCodec;
import io.tidemark.stream.command.StreamCommand.Configure;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The tables and row layout of a stream. Every key starts with the stream number (4 bytes).
 *
 * <pre>
 *   table           key                                     value
 *   stream_state    0                                       the last Configure, encoded as a log entry
 *                   1                                       Totals
 *                   2 to 4                                  unfinished removals, see RemovalRows
 *                   5                                       StreamHalt: the entry that cannot be applied
 *                   6                                       sequence (8) below which no message is subject to max_age
 *                   7, source key                           SourcePositions
 *                   8                                       the log time (8) at which the stream left the group
 *                   9                                       next and last sequence (8, 8) of a TtlScan
 *                   10                                      ChainRow, as text
 *                   11                                      empty: the stream is closed, see CloseIfUnused
 *                   12, sequence (8)                        ScheduleRow
 *                   32                                      progress of the subject index cleanup, see IndexSweep
 *                   33                                      PurgeRequests
 *   stream_state    under the reserved stream number 0: GroupRows
 *   blocks          first sequence (8)                      MessageBlock, plain or in the format of CompressedBlocks
 *   block_info      first sequence (8)                      BlockInfo: live messages, the entry that wrote the block
 *   subjects        subject                                 SubjectSummary: count, first, last
 *   subject_blocks  subject, 0x00, block's sequence (8)     Offsets of the subject's live messages in that block;
 *                                                           only if the summary does not list them all
 *   dedup           message id                              sequence (8), stored at (nanos, 8)
 *   dedup_order     stored at (8), sequence (8)             the ids stored at that time
 *   due             at (nanos, 8), sequence (8)             DueTable.Kind: the action due for the message
 *   staged          batch's number (8), 0 (4)               StagedBatches.Batch
 *                   batch's number (8), its sequence (4)    MessageBlock of one message
 *                   batch's number (8), 2^30 + sequence (4) ZoneOffsets that the message refers to
 *   dead_letters    see DeadLetters                         MessageBlock of one message
 *   proposers       gateway (8), loop (4), counter (8)      last number, window, open until
 *   outcomes        proposer's key, number mod window (4)   number (8), the reply
 * </pre>
 */
public final class StreamTables {
    public static final Table CONSUMERS = new Table("consumers", Table.Values.SMALL);
    public static final Table STATE = new Table("stream_state", Table.Values.SMALL);
    public static final Table BLOCKS = new Table("blocks", Table.Values.LARGE, "block_info");
    public static final Table BLOCK_INFO = new Table("block_info", Table.Values.SMALL);
    public static final Table SUBJECTS = new Table("subjects", Table.Values.SMALL);
    public static final Table SUBJECT_BLOCKS = new Table("subject_blocks", Table.Values.SMALL);
    public static final Table DEDUP = new Table("dedup", Table.Values.SMALL);
    public static final Table DEDUP_ORDER = new Table("dedup_order", Table.Values.SMALL);
    public static final Table DUE = new Table("due", Table.Values.SMALL);
    public static final Table STAGED = new Table("staged", Table.Values.LARGE);
    public static final Table DEAD_LETTERS = new Table("dead_letters", Table.Values.LARGE);
    public static final Table PROPOSERS = new Table("proposers", Table.Values.SMALL);
    public static final Table OUTCOMES = new Table("outcomes", Table.Values.SMALL);

    /** The tables for messages and frames: all except {@code CONSUMERS}. */
    public static final List<Table> MESSAGE_TABLES = List.of(
            STATE,
            BLOCKS,
            BLOCK_INFO,
            SUBJECTS,
            SUBJECT_BLOCKS,
            DEDUP,
            DEDUP_ORDER,
            DUE,
            STAGED,
            DEAD_LETTERS,
            PROPOSERS,
            OUTCOMES);

    public static final int CONFIGURE_ROW = 0;
    public static final int TOTALS_ROW = 1;
    public static final int PURGE_ROW = 2;
    public static final int SUBJECT_LIMIT_ROW = 3;
    public static final int INTEREST_ROW = 4;
    public static final int STOP_ROW = 5;
    public static final int AGED_ROW = 6;
    static final int SOURCE_ROW = 7;
    public static final int LEFT_ROW = 8;
    public static final int TTL_SCAN_ROW = 9;
    static final int CHAIN_ROW = 10;
    public static final int CLOSED_ROW = 11;
    public static final int SCHEDULE_ROW = 12;
    public static final int SWEEP_ROW = 32;
    static final int ASKED_PURGE_ROW = 33;

    private static final int MAX_SINGLE = 1000;
    private static final int MAX_SINGLE_LARGE = 32;

    private StreamTables() {}

    /**
     * Deletes a key range, row by row if the range is small, as it usually is. Each range deletion slows all reads of
     * the table until the table is flushed.
     */
    public static void deleteRows(WriteBatch batch, Table table, Bytes from, @Nullable Bytes to) {
        List<Bytes> keys = new ArrayList<>();
        // A scan also reads the values.
        int most = table.values() == Table.Values.LARGE ? MAX_SINGLE_LARGE : MAX_SINGLE;
        try (Cursor rows = batch.scan(table, from, to)) {
            while (keys.size() <= most && rows.next()) {
                keys.add(rows.key());
            }
        }
        if (keys.size() > most) {
            batch.deleteRange(table, from, to);
        } else {
            keys.forEach(key -> batch.delete(table, key));
        }
    }

    /** Deletes all of the stream's rows in the group. */
    public static void deleteAll(int stream, WriteBatch batch) {
        Bytes prefix = prefix(stream);
        MESSAGE_TABLES.forEach(table -> deleteRows(batch, table, prefix, prefix.prefixEnd()));
        deleteRows(batch, CONSUMERS, prefix, prefix.prefixEnd());
    }

    public static Bytes prefix(int stream) {
        return new BytesWriter(4).i32(stream).toBytes();
    }

    public static Bytes stateKey(int stream, int row) {
        return new BytesWriter(5).i32(stream).u8(row).toBytes();
    }

    static Bytes sequenceKey(int stream, long sequence) {
        return new BytesWriter(12).i32(stream).i64(sequence).toBytes();
    }

    /** The last Configure that was applied; null if there was none. */
    public static @Nullable Configure configured(Reads reads, int stream) {
        Bytes row = reads.get(STATE, stateKey(stream, CONFIGURE_ROW));
        return row == null ? null : (Configure) StreamCodec.decodeEntry(row).command();
    }
}
