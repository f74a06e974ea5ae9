package io.tidemark.meta;

import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Whether further nodes may be on their way into the cluster: nodes that are started together come one after the other.
 * Owned by the meta thread, but for {@link #isOpen()}.
 */
final class ArrivingNodes {
    /** After the last change of nodes or leader: long enough for a node that starts on a busy machine. */
    private static final long OPEN_MILLIS = 3_000;

    private final ScheduledExecutorService thread;
    private Set<String> nodes = Set.of();
    private long changes;
    private volatile boolean open;

    ArrivingNodes(ScheduledExecutorService thread) {
        this.thread = thread;
    }

    boolean isOpen() {
        return open;
    }

    void nodesAre(Set<String> names) {
        if (!names.equals(nodes)) {
            nodes = names;
            changed();
        }
    }

    /** The cluster has another node or another leader. */
    void changed() {
        open = true;
        long change = ++changes;
        thread.schedule(() -> endAfter(change), OPEN_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void endAfter(long change) {
        if (change == changes) {
            open = false;
        }
    }
}
