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
 * Looks after members that have failed: closes them at once, and opens them again after a while. Knows those that can't run
 * here any more because their log or their content is damaged. Any thread.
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

    /** The groups that can't run here, with the reason by name. */
    Map<GroupId, String> damaged() {
        return Map.copyOf(damaged);
    }

    /** The group starts anew, or is gone. */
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

    /** Opens the members again that need it. */
    void tick() {
        for (RatisGroup<?, ?, ?> group : groups.values()) {

            if (group.isStuck()) {
                reopen(group);
            } else if (group.isDown()) {
                revive(group);
            }
        }
    }

    /** A stuck group's division is closed and opened again; the caller doesn't wait for it. */
    void reopen(RatisGroup<?, ?, ?> group) {
        repair(group, () -> {
            if (group.isStuck()) {
                openAgain(group);
            }
        });
    }

    /** The member has failed, or Ratis has closed its division: it is opened again, with growing pauses. */
    private void revive(RatisGroup<?, ?, ?> group) {
        repair(group, () -> {
            if (group.isDown()
                    && !damaged.containsKey(group.id())
                    && group.retry().begin(System.nanoTime())) {
                group.backlog().failed();
                openAgain(group);
            }
        });
    }

    private void openAgain(RatisGroup<?, ?, ?> group) throws IOException {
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
            group.failed(e); // A division that was opened by half looks like one that is starting.
            throw e;
        }
    }

    /** Apply, the log or a read failed: the division is of no use any more, and if it leads, another must. */
    void failed(RatisGroup<?, ?, ?> group, Throwable cause) {
        divisions.cutOff(group.id()); // At once: it would go on to acknowledge what it has in memory.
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

    /** The member's content is wrong or damaged: it stops for good, so that the others take it out and fill it again. */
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

    /** A write, a sync or a read of the member's log has failed, whatever else has failed before. */
    void logFailed(RatisGroup<?, ?, ?> group) {
        if (files.distrustLog(group.id())) {
            repair(group, () -> files.keepDistrust(group.id()));
        }
    }

    private interface Repair {
        void run() throws IOException;
    }

    /** What is done to a member that is still the one that runs. Nobody waits for it, so a failure is logged here. */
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
