package io.tidemark.raft.ratis.apply;

import io.tidemark.raft.GroupId;
import io.tidemark.storage.runtime.MemoryErrors;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Starts, stops and repairs of groups: what may take long, one task of a group at a time. Any thread. */
public final class GroupTasks {
    /** Only one task at a time gets through. It is there for as long as any task of the group is. */
    private static final class Gate {
        private int tasks;
    }

    private final Executor slow;
    private final Map<GroupId, Gate> listeners = new ConcurrentHashMap<>();
    private volatile boolean closed;

    public GroupTasks(Executor slow) {
        this.slow = slow;
    }

    public <T> CompletableFuture<T> run(GroupId id, Callable<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            slow.execute(() -> {
                Gate listener = listeners.compute(id, (key, known) -> {
                    Gate used = known == null ? new Gate() : known;
                    used.tasks++;
                    return used;
                });
                try {
                    synchronized (listener) {
                        if (closed) {
                            throw GroupStateMachine.stopped();
                        }
                        result.complete(task.call());
                    }
                } catch (Throwable e) {
                    MemoryErrors.report(e);
                    result.completeExceptionally(e);
                } finally {
                    listeners.computeIfPresent(id, (key, used) -> --used.tasks == 0 ? null : used);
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

    /** No task begins after this. */
    public void close() {
        closed = true;
    }
}
