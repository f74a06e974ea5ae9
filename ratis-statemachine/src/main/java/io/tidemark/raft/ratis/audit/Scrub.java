package io.tidemark.raft.ratis.audit;

import io.tidemark.raft.Leadership;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.CorruptException;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Table;
import io.tidemark.storage.View;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads everything that one replica stores, in passes made of small steps, and repairs corruption when possible. Each
 * step opens its own view, so a pass doesn't keep deleted rows on disk. One thread calls {@link #step}; any thread may
 * call the other methods.
 */
final class Scrub {
    private static final Logger LOG = LoggerFactory.getLogger(Scrub.class);
    private static final long STEP_BYTES = 1 << 20;

    /** A fixed cost per row, added to its size: small rows cost processor time rather than disk time. */
    private static final long ROW_BYTES = 256;

    private static final int TICKETS_MAX = 16;

    /** The progress of one pass. Used by the thread that calls {@code step}. */
    private static final class Pass {
        private final long number;

        /** An urgent pass has a waiting caller; it isn't throttled and skips the log. */
        private final boolean isUrgent;

        /** The corruption that a reader had reported before the pass began, if any. */
        private final @Nullable String suspicion;

        private int table;
        private Bytes from = Bytes.EMPTY;
        private long logIndex = -1;
        private long repairedRows;
        private boolean hasFoundDamage;

        Pass(long number, boolean isUrgent, @Nullable String suspicion) {
            this.number = number;
            this.isUrgent = isUrgent;
            this.suspicion = suspicion;
        }
    }

    private final Replica replica;
    private final List<Table> tables;
    private final RowRepair repair;
    private final Supplier<AuditSchedule> schedule;

    // Guarded by this.
    /** For each ticket, the number of the first pass that can satisfy it. */
    private final Map<Long, Long> tickets = new HashMap<>();

    private @Nullable Pass pass;
    private boolean isUrgentPassWanted;
    private @Nullable String suspicion;
    private long begunPasses;
    private long endedPasses;
    private long lastCleanPass;
    private long idleSinceNanos = System.nanoTime();
    private long readBytes;
    private long repairedRows;
    private long repairedAtNanos;
    private String damage = "";

    Scrub(Replica replica, List<Table> tables, RowRepair repair, Supplier<AuditSchedule> schedule) {
        this.replica = replica;
        this.tables = tables;
        this.repair = repair;
        this.schedule = schedule;
    }

    /** Records corruption that a reader has found, and requests an urgent pass. */
    synchronized void suspect(Throwable cause) {
        suspicion = String.valueOf(cause.getMessage());
        isUrgentPassWanted = true;
    }

    /** Whether a pass that began after the first call with this ticket has finished with no corruption left. */
    synchronized boolean isWhole(long ticket) {
        Long needed = tickets.get(ticket);
        if (needed == null) {
            if (tickets.size() >= TICKETS_MAX) {
                tickets.clear();
            }
            tickets.put(ticket, begunPasses + 1);
            isUrgentPassWanted = true;
        }
        return needed != null && lastCleanPass >= needed && damage.isEmpty();
    }

    synchronized boolean isUrgent() {
        return isUrgentPassWanted || (pass != null && pass.isUrgent);
    }

    /** How long the next pass is overdue; negative if it isn't due yet. */
    synchronized long overdueNanos(long nowNanos) {
        AuditSchedule times = schedule.get();
        long restNanos =
                (endedPasses == 0 ? times.pause() : damage.isEmpty() ? times.round() : times.retry()).toNanos();
        return nowNanos - idleSinceNanos - restNanos;
    }

    /** The corruption that couldn't be repaired; empty if none. */
    synchronized String damage() {
        return damage;
    }

    synchronized long passes() {
        return endedPasses;
    }

    synchronized long readBytes() {
        return readBytes;
    }

    synchronized long repairedRows() {
        return repairedRows;
    }

    /** Reads the next part. Returns the number of bytes that count towards the scrub's rate limit. */
    long step() throws InterruptedException, IOException {
        Pass current = current();
        if (current.table < tables.size()) {
            long cost = readRows(current, tables.get(current.table));
            return current.isUrgent ? 0 : cost;
        }
        Optional<Replica.Segment> segment =
                current.isUrgent ? Optional.empty() : replica.checkLogAfter(current.logIndex);
        if (segment.isPresent()) {
            current.logIndex = segment.get().lastIndex();
            count(segment.get().bytes());
            return segment.get().bytes();
        }
        if (current.repairedRows > 0) {
            repair.flush();
            LOG.warn(
                    "damaged rows were repaired from other replicas group={} name={} rows={}",
                    replica.id(),
                    replica.name(),
                    current.repairedRows);
        }
        end(current, replica.leadership().role() == Leadership.Role.DOWN);
        return 0;
    }

    /** Abandons the pass after a step failed for a reason other than corruption. The pass restarts after a delay. */
    synchronized void abandon() {
        pass = null;
        isUrgentPassWanted = false;
        tickets.clear();
        long nowNanos = System.nanoTime();
        idleSinceNanos += overdueNanos(nowNanos) + schedule.get().retry().toNanos();
    }

    private synchronized Pass current() {
        if (pass == null || (isUrgentPassWanted && !pass.isUrgent)) {
            pass = new Pass(++begunPasses, isUrgentPassWanted, suspicion);
            isUrgentPassWanted = false;
            suspicion = null;
        }
        return pass;
    }

    private long readRows(Pass current, Table table) throws InterruptedException {
        long bytes = 0;
        long cost = 0;
        Set<Bytes> keys = new HashSet<>();
        try (View view = replica.store().view();
                Cursor rows = view.scrub(table, current.from, null)) {
            Bytes end = null;
            while (end == null && rows.next()) {
                if (cost >= STEP_BYTES) {
                    end = rows.key();
                } else {
                    long size = rows.key().size() + readValue(current, table, rows);
                    keys.add(rows.key());
                    bytes += size;
                    cost += size + ROW_BYTES;
                }
            }
            findMissing(current, table, view, end, keys);
            if (end != null) {
                current.from = end;
                return cost;
            }
        } catch (CorruptException e) {
            found(current, "table " + table.name() + ": " + e.getMessage());
        } finally {
            count(bytes);
        }
        current.table++;
        current.from = Bytes.EMPTY;
        return cost;
    }

    private long readValue(Pass current, Table table, Cursor row) throws InterruptedException {
        try {
            return row.value().size();
        } catch (CorruptException e) {
            repair(current, table, row.key(), String.valueOf(e.getMessage()));
            return STEP_BYTES / 16;
        }
    }

    /** Checks that a large value exists for each describing row. */
    private void findMissing(Pass current, Table table, View view, @Nullable Bytes end, Set<Bytes> present)
            throws InterruptedException {
        Table describing = repair.describing(table).orElse(null);
        if (describing != null) {
            try (Cursor descriptions = view.scrub(describing, current.from, end)) {
                while (descriptions.next()) {
                    if (!present.contains(descriptions.key())) {
                        repair(current, table, descriptions.key(), "it is missing");
                    }
                }
            }
        }
    }

    private void repair(Pass current, Table table, Bytes key, String cause) throws InterruptedException {
        if (repair.repair(replica, table, key)) {
            repaired(current);
        } else {
            found(current, "row " + key + " of table " + table.name() + ": " + cause);
        }
    }

    private synchronized void count(long bytes) {
        readBytes += bytes;
    }

    private synchronized void repaired(Pass current) {
        current.repairedRows++;
        repairedRows++;
        repairedAtNanos = System.nanoTime();
    }

    private synchronized void found(Pass current, String what) {
        if (!current.hasFoundDamage) {
            current.hasFoundDamage = true;
            damage = what;
            LOG.error(
                    "the scrub can't repair a damaged replica group={} name={} cause={}",
                    replica.id(),
                    replica.name(),
                    what);
        }
    }

    private synchronized void end(Pass current, boolean isDown) {
        long nowNanos = System.nanoTime();
        // A view opened before a repair still shows the corruption. If there was no repair, the reader has found
        // corruption that a scrub can't detect.
        boolean isExplained = repairedRows > 0
                && (current.repairedRows > 0
                        || nowNanos - repairedAtNanos < schedule.get().retry().toNanos());
        if (current.suspicion != null && !isExplained) {
            found(current, current.suspicion);
        }
        // The replica may have been stopped by corruption that no scrub detects, so the damage stays recorded until a
        // repair or until the replica runs again.
        if (!current.hasFoundDamage && (damage.isEmpty() || isExplained || !isDown)) {
            damage = "";
            lastCleanPass = current.number;
        }
        endedPasses++;
        idleSinceNanos = nowNanos;
        pass = null;
    }
}
