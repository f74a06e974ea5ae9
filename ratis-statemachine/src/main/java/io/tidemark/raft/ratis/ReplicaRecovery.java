package io.tidemark.raft.ratis;

import io.tidemark.raft.DamagedGroupException;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.ratis.apply.GroupTasks;
import io.tidemark.raft.ratis.log.GroupFiles;
import io.tidemark.storage.CorruptException;
import io.tidemark.storage.Store;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers failed members: closes them immediately and reopens them after a backoff. Also tracks the members that can
 * no longer run here because their log or content is corrupt. Thread-safe.
 */
final class ReplicaRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRecovery.class);

    private final Map<GroupId, RatisGroup<?, ?, ?>> groups;
    private final Divisions divisions;
    private final GroupFiles files;
    private final Store store;
    private final GroupTasks tasks;
    private final Map<GroupId, String> damaged = new ConcurrentHashMap<>();

    /** @param groups the members that run on this node; only read here */
    ReplicaRecovery(
            Map<GroupId, RatisGroup<?, ?, ?>> groups,
            Divisions divisions,
            GroupFiles files,
            Store store,
            GroupTasks tasks) {
        this.groups = groups;
        this.divisions = divisions;
        this.files = files;
        this.store = store;
        this.tasks = tasks;
    }

    /** The groups that can't run on this node, each with the reason. */
    Map<GroupId, String> damaged() {
        return Map.copyOf(damaged);
    }

    /** Clears the record of damage, because the group is restarting or has been removed. */
    void forget(GroupId id) {
        damaged.remove(id);
    }

    DamagedGroupException damaged(GroupId id, String name, DamagedGroupException cause) {
        damaged.put(id, cause.getMessage());
        LOG.error("group can't run here group={} name={} cause={}", id, name, cause.getMessage());
        return cause;
    }

    DamagedGroupException unreadable(GroupId id, Exception cause) throws IOException {
        return new DamagedGroupException("group " + id + ": " + noteUnreadable(id, cause));
    }

    private String noteUnreadable(GroupId id, Throwable cause) throws IOException {
        String reason = "its content can't be read: " + cause.getMessage();
        LOG.error("group can't run here group={} cause={}", id, reason);
        try {
            files.noteDamage(id, reason);
        } finally {
            damaged.put(id, reason);
        }
        return reason;
    }

    /** Opens the member's division. */
    void open(RatisGroup<?, ?, ?> group, Divisions.Examined log) throws IOException {
        try {
            divisions.open(group, log);
        } catch (IOException | RuntimeException e) {
            if (CorruptException.isCauseOf(e)) {
                throw unreadable(group.id(), e);
            }
            throw e;
        }
    }

    /** Reopens the members that are stuck or down. */
    void tick() {
        for (RatisGroup<?, ?, ?> group : groups.values()) {

            if (group.isStuck()) {
                reopen(group);
            } else if (group.isDown()) {
                revive(group);
            }
        }
    }

    /** Asynchronously closes and reopens a stuck group's division. */
    void reopen(RatisGroup<?, ?, ?> group) {
        repair(group, () -> {
            if (group.isStuck()) {
                openAgain(group);
            }
        });
    }

    /** Reopens a member that has failed or whose division Ratis has closed, with growing delays between attempts. */
    private void revive(RatisGroup<?, ?, ?> group) {
        repair(group, () -> {
            if (group.isDown()
                    && !damaged.containsKey(group.id())
                    && group.retry().begin(System.nanoTime())) {
                group.catchUp().failed();
                openAgain(group);
            }
        });
    }

    /** Closes and reopens the division. Must run as a task of the group. */
    void openAgain(RatisGroup<?, ?, ?> group) throws IOException {
        LOG.info("reopening the replica's division group={} name={}", group.id(), group.name());
        divisions.close(group);
        store.flush();
        Divisions.Examined log;
        try {
            files.prepare(group.id(), List.of());
            log = divisions.examine(group.id(), group.store());
        } catch (DamagedGroupException e) {
            throw damaged(group.id(), group.name(), e);
        } catch (CorruptException e) {
            throw unreadable(group.id(), e);
        }
        group.renew();
        try {
            open(group, log);
        } catch (IOException | RuntimeException | Error e) {
            group.failed(e); // A half-opened division would look like one that is starting.
            throw e;
        }
    }

    /**
     * Closes the division after a failure of apply, the log or a read. The division is unusable, and if it is the
     * leader, another member must take over.
     */
    void failed(RatisGroup<?, ?, ?> group, Throwable cause) {
        divisions.cutOff(group.id()); // Immediately, or it would keep acknowledging entries that it has only in memory.
        boolean isLost = CorruptException.isCauseOf(cause) && !group.audit().suspect(cause);
        repair(group, () -> {
            try {
                if (isLost) {
                    noteUnreadable(group.id(), cause);
                }
            } finally {
                divisions.close(group);
            }
        });
    }

    /**
     * Permanently stops a member whose content is wrong or corrupt, so that the group removes it and rebuilds it from a
     * snapshot.
     */
    void giveUp(RatisGroup<?, ?, ?> group, String reason) {
        repair(group, () -> {
            DamagedGroupException cause = new DamagedGroupException(reason);
            try {
                group.failed(cause);
                files.noteDamage(group.id(), reason);
            } finally {
                damaged.put(group.id(), reason);
            }
        });
    }

    /** Marks the member's log as untrusted after a failed write, sync or read, regardless of any earlier failure. */
    void logFailed(RatisGroup<?, ?, ?> group) {
        if (files.distrustLog(group.id())) {
            repair(group, () -> files.keepDistrust(group.id()));
        }
    }

    private interface Repair {
        void run() throws IOException;
    }

    /**
     * Runs the repair unless the member has been replaced or removed. No caller waits for the result, so a failure is
     * logged here.
     */
    private void repair(RatisGroup<?, ?, ?> group, Repair repair) {
        tasks.run(group.id(), () -> {
                    if (groups.get(group.id()) == group) {
                        repair.run();
                    }
                    return null;
                })
                .whenComplete((done, thrown) -> {
                    if (thrown != null && !tasks.isClosed()) {
                        LOG.error("group={} name={} failed and can't be recovered", group.id(), group.name(), thrown);
                    }
                });
    }
}
