package io.tidemark.raft.ratis;

import io.tidemark.raft.GroupId;
import io.tidemark.storage.Store;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Makes durable what all groups have applied, and has their logs purged behind it. Any thread. */
final class Flushes {
    private static final long FLUSH_AT_BYTES = 64 << 20;

    /** A start after a crash applies them again, however small they are. */
    private static final long FLUSH_AT_ENTRIES = 20_000;

    private static final long FLUSH_AFTER_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** Logs may go without a flush, too: once a member has caught up. */
    private static final long PURGE_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Map<GroupId, RatisGroup<?, ?, ?>> groups;
    private final Store store;
    private final LogKeeping logs;
    private long flushedAtNanos = System.nanoTime();
    private long purgedAtNanos = flushedAtNanos;
    private long bytesAtFlush;

    /** @param groups the members that run on this node; only read here */
    Flushes(Map<GroupId, RatisGroup<?, ?, ?>> groups, Store store, LogKeeping logs) {
        this.groups = groups;
        this.store = store;
        this.logs = logs;
    }

    /** Flushes where much has been applied since the last time, or that was long ago. */
    synchronized void flushWhereDue() {
        long behind = groups.values().stream()
                .map(RatisGroup::machine)
                .mapToLong(machine -> Math.max(
                        0, machine.applied().index() - machine.durable().index()))
                .sum();
        boolean old = System.nanoTime() - flushedAtNanos > FLUSH_AFTER_NANOS;
        boolean much = store.unflushedBytes() > FLUSH_AT_BYTES || appliedBytes() - bytesAtFlush > FLUSH_AT_BYTES;
        if (behind > FLUSH_AT_ENTRIES || behind > 0 && (old || much)) {
            flush();
        } else if (System.nanoTime() - purgedAtNanos > PURGE_AFTER_NANOS) {
            purge();
        }
    }

    synchronized void flush() {
        Map<RatisGroup<?, ?, ?>, Applied> positions = new HashMap<>();
        groups.values().forEach(group -> positions.put(group, group.machine().applied()));
        bytesAtFlush = appliedBytes();
        store.flush();
        flushedAtNanos = System.nanoTime();
        positions.forEach((group, position) -> {
            if (position.index() > group.machine().durable().index()) {
                group.machine().durable(position);
            }
        });
        purge();
    }

    private void purge() {
        logs.purge();
        purgedAtNanos = System.nanoTime();
    }

    private long appliedBytes() {
        return groups.values().stream()
                .mapToLong(group -> group.machine().appliedBytes())
                .sum();
    }
}
