package io.tidemark.raft.ratis;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.ratis.log.AppliedPosition;
import io.tidemark.raft.ratis.log.FlushSchedule;
import io.tidemark.storage.Store;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Flushes the store to make the applied entries of all groups durable, then purges their logs. Thread-safe. */
final class StoreFlusher {
    /** A log can also become purgeable without a flush, when a lagging member has caught up. */
    private static final long PURGE_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Map<GroupId, RatisGroup<?, ?, ?>> groups;
    private final Store store;
    private final LogPurger logs;
    private final FlushSchedule times = new FlushSchedule(System.nanoTime());
    private long purgedAtNanos = System.nanoTime();

    /** @param groups the members that run on this node; only read here */
    StoreFlusher(Map<GroupId, RatisGroup<?, ?, ?>> groups, Store store, LogPurger logs) {
        this.groups = groups;
        this.store = store;
        this.logs = logs;
    }

    /** Flushes if {@link FlushSchedule} says that a flush is due. */
    synchronized void flushIfDue() {
        long behind = groups.values().stream()
                .map(RatisGroup::machine)
                .mapToLong(machine -> Math.max(
                        0, machine.applied().index() - machine.durable().index()))
                .sum();
        boolean isPadded =
                groups.values().stream().anyMatch(group -> group.machine().hasUnflushedPadding());
        if (times.isDue(behind, store.unflushedBytes(), appliedBytes(), System.nanoTime()) || isPadded) {
            flush();
        } else if (System.nanoTime() - purgedAtNanos > PURGE_AFTER_NANOS) {
            purge();
        }
    }

    synchronized void flush() {
        Map<RatisGroup<?, ?, ?>, AppliedPosition> positions = new HashMap<>();
        groups.values().forEach(group -> positions.put(group, group.machine().applied()));
        long bytes = appliedBytes();
        store.flush();
        times.flushed(bytes, System.nanoTime());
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
