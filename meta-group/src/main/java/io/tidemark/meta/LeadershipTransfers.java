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

/** Planned changes of a group's leader: this node's services first record what the next leader should know. Any thread. */
public final class LeadershipTransfers {
    /** Services rest for some seconds once they have retired: attempts that keep failing must not make that for ever. */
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

    /** Sets what each hand-over waits for; it has to end by itself. */
    public void retireBy(Function<GroupId, CompletableFuture<?>> retire) {
        retirement = retire;
    }

    /** Has the successor lead a group that this node leads. */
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
