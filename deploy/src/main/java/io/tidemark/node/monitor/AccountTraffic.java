package io.tidemark.node.monitor;

import io.tidemark.gateway.session.Sessions;
import io.tidemark.gateway.session.info.LeafInfo;
import io.tidemark.gateway.session.info.SessionInfo;
import io.tidemark.gateway.session.info.SessionInfo.Traffic;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts connections and traffic per account. The traffic of a connection is accumulated when it closes; open
 * connections are read on demand. Any thread.
 */
public final class AccountTraffic {
    private static final long RECENT_NANOS = Duration.ofSeconds(1).toNanos();

    private final Sessions sessions;
    private final Map<String, Use> ended = new ConcurrentHashMap<>();
    private Map<String, Use> last = Map.of();
    private long lastAtNanos;

    public AccountTraffic(Sessions sessions) {
        this.sessions = sessions;
    }

    /** One account's counts. Connections and subscriptions are those currently open. */
    public record Use(int connections, int leafs, int subscriptions, Traffic traffic, long slowConsumers) {
        static final Use NONE = new Use(0, 0, 0, new Traffic(0, 0, 0, 0, 0), 0);

        private Use plus(Use other) {
            Traffic more = other.traffic;
            return new Use(
                    connections + other.connections,
                    leafs + other.leafs,
                    subscriptions + other.subscriptions,
                    new Traffic(
                            traffic.messagesIn() + more.messagesIn(),
                            traffic.bytesIn() + more.bytesIn(),
                            traffic.messagesOut() + more.messagesOut(),
                            traffic.bytesOut() + more.bytesOut(),
                            traffic.stalls() + more.stalls()),
                    slowConsumers + other.slowConsumers);
        }
    }

    /** Adds the traffic of a closed connection. */
    public void ended(SessionInfo closed) {
        int slow = closed.reason().startsWith("Slow Consumer") ? 1 : 0;
        ended.merge(closed.account(), new Use(0, 0, 0, closed.traffic(), slow), Use::plus);
    }

    /** Whether a connection of the account has closed. */
    boolean hasEnded(String account) {
        return ended.containsKey(account);
    }

    /** The current counts of all accounts that have or had clients. */
    public Map<String, Use> now() {
        Map<String, Use> all = new TreeMap<>(ended);
        Collection<SessionInfo> open = sessions.open();
        for (SessionInfo session : open) {
            all.merge(
                    session.account(), new Use(1, 0, session.subscriptions().count(), session.traffic(), 0), Use::plus);
        }
        for (LeafInfo leaf : sessions.leafs()) {
            all.merge(leaf.session().account(), new Use(0, 1, 0, Use.NONE.traffic(), 0), Use::plus);
        }
        return all;
    }

    /** Counts that may be up to a second old. For events, of which there may be thousands at once. */
    public synchronized Use recent(String account) {
        long now = System.nanoTime();
        if (last.isEmpty() || now - lastAtNanos > RECENT_NANOS) {
            last = now();
            lastAtNanos = now;
        }
        return last.getOrDefault(account, Use.NONE);
    }
}
