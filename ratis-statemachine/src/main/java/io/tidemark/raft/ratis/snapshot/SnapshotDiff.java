package io.tidemark.raft.ratis.snapshot;

import com.google.protobuf.ByteString;
import io.tidemark.raft.ratis.audit.RowDigest;
import io.tidemark.raft.ratis.proto.RangeDigest;
import io.tidemark.raft.ratis.proto.RangeRow;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.StagedRange;
import io.tidemark.storage.Table;
import io.tidemark.storage.WriteBatch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Computes the difference between a local range and the snapshot of a donor, and stages exactly that difference. For
 * parts that are equal on both sides, only digests are transferred. If a table has a describing table, the describing
 * rows are compared first, so that equal large values aren't even read.
 */
public final class SnapshotDiff {
    private final SnapshotSenderClient donor;
    private final List<Table> tables;
    private final Reads own;
    private final StagedRange staged;

    /** Whether {@link #own} is complete. Only then can describing rows be trusted to represent their large values. */
    private final boolean isWhole;

    /**
     * @param own the local content, which is to be made equal to the donor's
     * @param staged receives the changes to that content
     */
    public SnapshotDiff(
            SnapshotSenderClient donor, List<Table> tables, Reads own, StagedRange staged, boolean isWhole) {
        this.donor = donor;
        this.tables = tables;
        this.own = own;
        this.staged = staged;
        this.isWhole = isWhole;
    }

    /** Stages the changes that make the range equal to the donor's, byte for byte. */
    public void run() throws InterruptedException {
        donor.checkFits(tables);
        for (Table table : tables) {
            Table description = isWhole ? description(table) : null;
            if (!donor.has(table)) {
                staged.write(cleared(table, Bytes.EMPTY, null));
            } else if (description != null && donor.has(description)) {
                compare(table, description, Bytes.EMPTY, null);
            } else {
                compare(table, table, Bytes.EMPTY, null);
            }
        }
    }

    private @Nullable Table description(Table table) {
        return tables.stream()
                .filter(other -> other.name().equals(table.describedBy()))
                .findFirst()
                .orElse(null);
    }

    /** @param looked the table whose rows are compared: {@code table} itself, or its describing table */
    private void compare(Table table, Table looked, Bytes first, @Nullable Bytes end) throws InterruptedException {
        Bytes from = first;
        Bytes differsFrom = null;
        for (boolean isLast = false; !isLast; ) {
            if (isEmpty(looked, from, end)) {
                // All of the donor's rows in this span are missing locally.
                fetch(table, differsFrom == null ? from : differsFrom, end);
                return;
            }
            SnapshotSenderClient.Digests part = donor.digests(looked, from, end, !looked.equals(table));
            for (RangeDigest digest : part.digests().getDigestsList()) {
                Bytes to = digest.getTo().isEmpty() ? null : SnapshotSender.bytes(digest.getTo());
                boolean isSame = digest.getSum().equals(sum(looked, from, to));
                if (isSame && differsFrom != null) {
                    differs(table, looked, differsFrom, from);
                    differsFrom = null;
                } else if (!isSame && differsFrom == null) {
                    differsFrom = from;
                }
                from = to == null ? from : to;
            }
            isLast = part.isLast();
        }
        if (differsFrom != null) {
            differs(table, looked, differsFrom, end);
        }
    }

    /** Handles a span in which the rows, or their describing rows, differ. */
    private void differs(Table table, Table looked, Bytes from, @Nullable Bytes to) throws InterruptedException {
        if (looked.equals(table)) {
            fetch(table, from, to);
        } else {
            compare(table, table, from, to);
        }
    }

    private boolean isEmpty(Table table, Bytes from, @Nullable Bytes to) {
        try (Cursor rows = own.scan(table, from, to)) {
            return !rows.next();
        }
    }

    private ByteString sum(Table table, Bytes from, @Nullable Bytes to) {
        RowDigest digest = new RowDigest();
        try (Cursor rows = own.scan(table, from, to)) {
            while (rows.next()) {
                digest.add(rows);
            }
        }
        return digest.sum();
    }

    private void fetch(Table table, Bytes first, @Nullable Bytes end) throws InterruptedException {
        WriteBatch batch = cleared(table, first, end);
        for (Bytes from = first; from != null; ) {
            SnapshotSenderClient.Rows part = donor.rows(table, from, end);
            for (RangeRow row : part.rows()) {
                batch.put(table, SnapshotSender.bytes(row.getKey()), SnapshotSender.bytes(row.getValue()));
            }
            staged.write(batch);
            batch = staged.batch();
            from = part.next();
        }
    }

    private WriteBatch cleared(Table table, Bytes first, @Nullable Bytes end) {
        WriteBatch batch = staged.batch();
        if (!isEmpty(table, first, end)) {
            batch.deleteRange(table, first, end);
        }
        return batch;
    }
}
