package io.tidemark.meta;

import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Tracks whether more nodes may be about to join the cluster: nodes that are started together join one after the other.
 * Owned by the meta thread, except for {@link #isOpen()}.
 */
final class ArrivingNodes {
    /** Counted from the last change of nodes or leader; long enough for a node to start on a busy machine. */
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

    /** Called when the cluster's nodes or its leader have changed. */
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
