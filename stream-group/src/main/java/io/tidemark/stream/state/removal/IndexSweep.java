package io.tidemark.stream.state.removal;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.state.content.StreamContent;
import io.tidemark.stream.state.table.StreamTables;
import io.tidemark.stream.state.table.SubjectRows;
import io.tidemark.stream.state.table.SubjectSummary;
import io.tidemark.stream.state.table.Totals;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Removes the stale subject index entries that a {@link PrefixTruncation} left, one step per {@link #proceed}.
 * Summaries are corrected first, because the correction needs the index rows. Another truncation restarts the sweep.
 * After a {@link BlockOverlapRepair}, the sweep repairs the summaries' lower bounds instead.
 *
 * <pre>
 * SWEEP_ROW   phase (1): 0 summaries, 1 rows, 2 repair | the key to resume at
 * </pre>
 */
public final class IndexSweep {
    private static final int SUMMARIES = 0;
    private static final int ROWS = 1;
    private static final int BOUNDS = 2;

    private final StreamContent content;
    private final Totals totals;
    private final WriteBatch batch;
    private final List<StreamEffect> effects;
    private final Bytes prefix;
    private long work;

    public IndexSweep(StreamContent content, WriteBatch batch, List<StreamEffect> effects) {
        this.content = content;
        this.batch = batch;
        this.effects = effects;
        totals = content.totals;
        prefix = StreamTables.prefix(content.stream);
    }

    private static Bytes key(int stream) {
        return StreamTables.stateKey(stream, StreamTables.SWEEP_ROW);
    }

    void begin() {
        resumeWith(SUMMARIES, prefix);
    }

    public void beginRepair() {
        totals.hasWrongBounds = true;
        totals.write(batch, content.stream);
        resumeWith(BOUNDS, prefix);
    }

    private void resumeWith(int part, Bytes from) {
        batch.put(
                StreamTables.STATE,
                key(content.stream),
                new BytesWriter(1 + from.size()).u8(part).bytes(from).toBytes());
        effects.add(new StreamEffect.MaintenanceNeeded(content.stream));
    }

    /** Processes about {@code limit} rows. */
    public void proceed(long limit) {
        Bytes row = batch.get(StreamTables.STATE, key(content.stream));
        if (row == null) {
            return;
        }
        BytesReader place = new BytesReader(row);
        switch (place.u8()) {
            case SUMMARIES -> correctSummaries(place.rest(), limit);
            case ROWS -> dropRows(place.rest(), limit);
            default -> repairBounds(place.rest(), limit);
        }
    }

    private void repairBounds(Bytes from, long limit) {
        try (Cursor rows = batch.scan(StreamTables.SUBJECTS, from, prefix.prefixEnd())) {
            while (rows.next()) {
                if (work++ == limit) {
                    resumeWith(BOUNDS, rows.key());
                    return;
                }
                content.subjects.repairBound(
                        batch, rows.key().slice(prefix.size(), rows.key().size()), SubjectSummary.decode(rows.value()));
            }
        }
        totals.hasWrongBounds = false;
        totals.write(batch, content.stream);
        batch.delete(StreamTables.STATE, key(content.stream));
    }

    private void correctSummaries(Bytes from, long limit) {
        List<Bytes> stale = new ArrayList<>();
        Bytes next;
        try (Cursor rows = batch.scan(StreamTables.SUBJECTS, from, prefix.prefixEnd())) {
            while (work < limit && rows.next()) {
                SubjectSummary summary = SubjectSummary.decode(rows.value());
                work++;
                if (summary.isStale(totals)) {
                    stale.add(rows.key().slice(prefix.size(), rows.key().size()));
                    work += summary.isTruncated(totals) ? 1 : 1 + summary.count / 2;
                }
            }
            next = work >= limit && rows.next() ? rows.key() : null;
        }
        stale.forEach(subject -> content.subjects.correct(batch, subject));
        totals.hasStaleSummaries = next != null;
        totals.write(batch, content.stream);
        if (next == null) {
            resumeWith(ROWS, prefix);
        } else {
            resumeWith(SUMMARIES, next);
        }
    }

    private void dropRows(Bytes from, long limit) {
        List<Bytes> stale = new ArrayList<>();
        Bytes next = from;
        while (next != null && work < limit) {
            next = collectStale(next, limit, stale);
        }
        stale.forEach(key -> batch.delete(StreamTables.SUBJECT_BLOCKS, key));
        if (next == null) {
            batch.delete(StreamTables.STATE, key(content.stream));
        } else {
            resumeWith(ROWS, next);
        }
    }

    /**
     * Collects stale rows up to the first live one; the subject's later rows are live too. Returns the key to resume
     * at, or null at the end.
     */
    private @Nullable Bytes collectStale(Bytes from, long limit, List<Bytes> stale) {
        try (Cursor rows = batch.scan(StreamTables.SUBJECT_BLOCKS, from, prefix.prefixEnd())) {
            while (rows.next()) {
                Bytes key = rows.key();
                if (work >= limit) {
                    return key;
                }
                work += 2;
                if (SubjectRows.blockOf(key) >= totals.truncatedAt) {
                    return SubjectRows.withBlock(key, totals.lastSequence + 1);
                }
                stale.add(key);
            }
        }
        return null;
    }
}
