package io.tidemark.gateway.session.limit;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Counts the accounts' connections in the whole cluster, for their {@code max_connections} and {@code max_leafnodes}. Each is
 * counted under a {@link #key}. Any thread.
 */
public final class AccountConnections {
    private final Map<String, AccountUse> here = new ConcurrentHashMap<>();
    private volatile Map<String, Long> elsewhere = Map.of();
    private volatile Runnable watcher = () -> {};
    private volatile Supplier<CompletableFuture<Void>> recount = () -> CompletableFuture.completedFuture(null);

    /** The account's name for its clients; no account has a name like that for its leaf nodes. */
    public static String key(String account, boolean ofLeafs) {
        return ofLeafs ? account + " leafs" : account;
    }

    public AccountUse use(String key) {
        return here.computeIfAbsent(key, name -> new AccountUse(() -> watcher.run()));
    }

    public long inCluster(String key) {
        return use(key).connections() + elsewhere.getOrDefault(key, 0L);
    }

    /** Completed once the count is good enough to refuse a connection by: its client may have left another node just now. */
    public CompletableFuture<Void> settled(String key, long max) {
        boolean dependsOnOthers = max >= 0 && elsewhere.containsKey(key) && inCluster(key) >= max;
        return dependsOnOthers ? recount.get() : CompletableFuture.completedFuture(null);
    }

    /** {@code asking} has {@link #elsewhere} set anew; its result is completed then, or after a short while. */
    public void recountBy(Supplier<CompletableFuture<Void>> asking) {
        recount = asking;
    }

    /** The connections to this node, of the accounts that have some and a limit. */
    public Map<String, Long> limitedHere() {
        Map<String, Long> counts = new HashMap<>();
        here.forEach((account, use) -> {
            long count = use.limitedConnections();
            if (count > 0) {
                counts.put(account, count);
            }
        });
        return counts;
    }

    /** {@code onChange} is called on event loops whenever {@link #limitedHere} may have changed. */
    public void watch(Runnable onChange) {
        watcher = onChange;
    }

    /** Sets the connections to all other nodes, by account. */
    public void elsewhere(Map<String, Long> counts) {
        elsewhere = Map.copyOf(counts);
    }
}
