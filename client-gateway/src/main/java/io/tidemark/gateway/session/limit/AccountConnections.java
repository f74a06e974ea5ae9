package io.tidemark.gateway.session.limit;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Counts each account's connections across the cluster, to enforce {@code max_connections} and {@code max_leafnodes}.
 * Clients and leaf nodes are counted under separate {@link #key}s. Any thread.
 */
public final class AccountConnections {
    private final Map<String, AccountUse> here = new ConcurrentHashMap<>();
    private volatile Map<String, Long> elsewhere = Map.of();
    private volatile Runnable watcher = () -> {};
    private volatile Supplier<CompletableFuture<Void>> recount = () -> CompletableFuture.completedFuture(null);

    /** The counter key: the account name for clients, and for leaf nodes a string that is not a valid account name. */
    public static String key(String account, boolean ofLeafs) {
        return ofLeafs ? account + " leafs" : account;
    }

    public AccountUse use(String key) {
        return here.computeIfAbsent(key, name -> new AccountUse(() -> watcher.run()));
    }

    public long inCluster(String key) {
        return use(key).connections() + elsewhere.getOrDefault(key, 0L);
    }

    /**
     * Completes when the count is recent enough to refuse a connection: the client may have just disconnected from
     * another node.
     */
    public CompletableFuture<Void> settled(String key, long max) {
        boolean dependsOnOthers = max >= 0 && elsewhere.containsKey(key) && inCluster(key) >= max;
        return dependsOnOthers ? recount.get() : CompletableFuture.completedFuture(null);
    }

    /**
     * Sets how to refresh {@link #elsewhere}. The future of {@code asking} completes after the refresh or a short
     * timeout.
     */
    public void recountBy(Supplier<CompletableFuture<Void>> asking) {
        recount = asking;
    }

    /** This node's connection counts, for the accounts that have connections and a limit. */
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

    /** Sets the total connection counts of all other nodes, by account. */
    public void elsewhere(Map<String, Long> counts) {
        elsewhere = Map.copyOf(counts);
    }
}
