package io.tidemark.gateway.session;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Counts the accounts' connections in the whole cluster, for their {@code max_connections}. Any thread. */
public final class AccountConnections {
    private final Map<String, AccountUse> here = new ConcurrentHashMap<>();
    private volatile Map<String, Long> elsewhere = Map.of();
    private volatile Runnable watcher = () -> {};

    AccountUse use(String account) {
        return here.computeIfAbsent(account, name -> new AccountUse(() -> watcher.run()));
    }

    long inCluster(String account) {
        return use(account).connections() + elsewhere.getOrDefault(account, 0L);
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
