package io.tidemark.node.backend;

import io.tidemark.gateway.route.Routes;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Whether this node holds its cluster's links to hubs: the one whose name comes first of those that see each other. Two at once
 * would bring each message twice, so a node waits longer than another one needs to give up. Any thread.
 */
public final class HubLinkOwner implements BooleanSupplier {
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final String name;
    private final Supplier<@Nullable Backend> backend;
    private long firstSince = System.nanoTime();
    private boolean wasFirst;

    public HubLinkOwner(String name, Supplier<@Nullable Backend> backend) {
        this.name = name;
        this.backend = backend;
    }

    @Override
    public synchronized boolean getAsBoolean() {
        Backend behind = backend.get();
        Routes routes = behind == null ? null : behind.routes().orElse(null);
        if (routes == null) {
            return true;
        }
        boolean isFirst = routes.present().stream()
                .allMatch(other -> name.compareTo(other.id().node()) < 0);
        if (isFirst && !wasFirst) {
            firstSince = System.nanoTime();
        }
        wasFirst = isFirst;
        return isFirst && System.nanoTime() - firstSince >= WAIT_NANOS;
    }
}
