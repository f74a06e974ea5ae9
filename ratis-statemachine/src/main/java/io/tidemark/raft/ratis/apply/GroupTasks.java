package io.tidemark.raft.ratis.apply;

import io.tidemark.raft.GroupId;
import io.tidemark.storage.runtime.MemoryErrors;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Runs slow group operations (start, stop, repair) in the background, one at a time per group. Thread-safe. */
public final class GroupTasks {
    /** A per-group lock, which exists as long as the group has any task. */
    private static final class Gate {
        private int tasks;
    }

    private final Executor slow;
    private final Map<GroupId, Gate> gates = new ConcurrentHashMap<>();
    private volatile boolean closed;

    public GroupTasks(Executor slow) {
        this.slow = slow;
    }

    public <T> CompletableFuture<T> run(GroupId id, Callable<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            slow.execute(() -> {
                Gate gate = gates.compute(id, (key, known) -> {
                    Gate used = known == null ? new Gate() : known;
                    used.tasks++;
                    return used;
                });
                try {
                    synchronized (gate) {
                        if (closed) {
                            throw GroupStateMachine.stopped();
                        }
                        result.complete(task.call());
                    }
                } catch (Throwable e) {
                    MemoryErrors.report(e);
                    result.completeExceptionally(e);
                } finally {
                    gates.computeIfPresent(id, (key, used) -> --used.tasks == 0 ? null : used);
                }
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(GroupStateMachine.stopped());
        }
        return result;
    }

    public boolean isClosed() {
        return closed;
    }

    /** No task starts after this call. */
    public void close() {
        closed = true;
    }
}
