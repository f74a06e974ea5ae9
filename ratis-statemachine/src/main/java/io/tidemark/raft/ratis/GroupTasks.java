package io.tidemark.raft.ratis;

import io.tidemark.raft.GroupId;
import io.tidemark.storage.MemoryErrors;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Starts, stops and repairs of groups: what may take long, one task of a group at a time. Any thread. */
final class GroupTasks {
    /** Only one task at a time gets through. It is there for as long as any task of the group is. */
    private static final class Door {
        private int tasks;
    }

    private final Executor slow;
    private final Map<GroupId, Door> doors = new ConcurrentHashMap<>();
    private volatile boolean closed;

    GroupTasks(Executor slow) {
        this.slow = slow;
    }

    <T> CompletableFuture<T> run(GroupId id, Callable<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            slow.execute(() -> {
                Door door = doors.compute(id, (key, known) -> {
                    Door used = known == null ? new Door() : known;
                    used.tasks++;
                    return used;
                });
                try {
                    synchronized (door) {
                        if (closed) {
                            throw GroupStateMachine.stopped();
                        }
                        result.complete(task.call());
                    }
                } catch (Throwable e) {
                    MemoryErrors.report(e);
                    result.completeExceptionally(e);
                } finally {
                    doors.computeIfPresent(id, (key, used) -> --used.tasks == 0 ? null : used);
                }
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(GroupStateMachine.stopped());
        }
        return result;
    }

    boolean isClosed() {
        return closed;
    }

    /** No task begins after this. */
    void close() {
        closed = true;
    }
}
