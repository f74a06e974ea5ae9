package io.tidemark.meta;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Performs planned leadership transfers. Before each, this node's services record the state that the next leader needs.
 * Thread-safe.
 */
public final class LeadershipTransfers {
    /**
     * After a failed transfer, the preparation is skipped for this long. It pauses the services for some seconds, so
     * repeated failures would pause them forever.
     */
    private static final long SPARED_SECONDS = 30;

    private final BiFunction<GroupId, PeerId, CompletableFuture<Void>> transfer;
    private final ScheduledExecutorService thread;
    private final Set<GroupId> spared = ConcurrentHashMap.newKeySet();
    private volatile Function<GroupId, CompletableFuture<?>> retirement =
            group -> CompletableFuture.completedFuture(null);

    LeadershipTransfers(
            BiFunction<GroupId, PeerId, CompletableFuture<Void>> transfer, ScheduledExecutorService thread) {
        this.transfer = transfer;
        this.thread = thread;
    }

    /** Sets the preparation that each transfer waits for; it needs its own timeout. */
    public void retireBy(Function<GroupId, CompletableFuture<?>> retire) {
        retirement = retire;
    }

    /** Transfers the leadership of a group that this node leads to the successor. */
    public CompletableFuture<Void> begin(GroupId group, PeerId successor) {
        if (spared.contains(group)) {
            return transfer.apply(group, successor);
        }
        return retirement
                .apply(group)
                .thenCompose(retired -> transfer.apply(group, successor))
                .whenComplete((done, failure) -> {
                    if (failure != null && spared.add(group)) {
                        Runnable end = () -> spared.remove(group);
                        thread.schedule(end, SPARED_SECONDS, TimeUnit.SECONDS);
                    }
                });
    }
}
