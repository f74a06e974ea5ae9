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
 * Reads all that one replica stores, in passes of small steps, and repairs what it can. Each step has a view of its own, so a
 * pass keeps no deleted rows on the disk. One thread calls {@link #step}; any thread may call the rest.
 */
final class Scrub {
    private static final Logger LOG = LoggerFactory.getLogger(Scrub.class);
    private static final long STEP_BYTES = 1 << 20;

    /** What a row counts beside its bytes: small rows cost processor time rather than the disk's. */
    private static final long ROW_BYTES = 256;

    private static final int TICKETS_MAX = 16;

    /** How far a pass has come. Used by the thread that steps. */
    private static final class Pass {
        private final long number;

        /** Somebody waits for it: it isn't slowed down, and leaves the log out. */
        private final boolean isUrgent;

        /** What a reader had met when the pass began. */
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
    /** The first pass that answers each ticket. */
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

    /** A reader has met damage. */
    synchronized void suspect(Throwable cause) {
        suspicion = String.valueOf(cause.getMessage());
        isUrgentPassWanted = true;
    }

    /** Whether a pass that began after the first call with this ticket has left no damage. */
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

    /** For how long a pass has been due; negative if it isn't yet. */
    synchronized long overdueNanos(long nowNanos) {
        AuditSchedule times = schedule.get();
        long restNanos =
                (endedPasses == 0 ? times.pause() : damage.isEmpty() ? times.round() : times.retry()).toNanos();
        return nowNanos - idleSinceNanos - restNanos;
    }

    /** What couldn't be repaired; empty if nothing. */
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

    /** Reads the next part. Returns the bytes that count for the scrub's rate. */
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

    /** A step has failed for another reason than damage: the pass begins again after a pause. */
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

    /** Each row that describes a large value must have one. */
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
        // A view from before a repair still shows the damage. Without a repair, the reader has met what a scrub can't
        // see.
        boolean isExplained = repairedRows > 0
                && (current.repairedRows > 0
                        || nowNanos - repairedAtNanos < schedule.get().retry().toNanos());
        if (current.suspicion != null && !isExplained) {
            found(current, current.suspicion);
        }
        // What has stopped the replica may be damage that no scrub sees: it counts until a repair, or until the replica
        // runs.
        if (!current.hasFoundDamage && (damage.isEmpty() || isExplained || !isDown)) {
            damage = "";
            lastCleanPass = current.number;
        }
        endedPasses++;
        idleSinceNanos = nowNanos;
        pass = null;
    }
}
