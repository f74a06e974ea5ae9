package io.tidemark.node.backend;

import io.tidemark.gateway.route.Routes;
import io.tidemark.gateway.subject.interest.Links;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this node connects to the hubs. Each node does, unless the cluster has a node of an earlier release:
 * then only the one whose name sorts first. A new sole owner waits longer than the previous one needs to disconnect,
 * because two would deliver every message twice. Any thread.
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
        return routes.present().stream().allMatch(other -> other.levels().newest() >= Links.Delivery.SHARED_HUB_LEVEL)
                || isFirst && System.nanoTime() - firstSince >= WAIT_NANOS;
    }
}
