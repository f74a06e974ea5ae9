package io.tidemark.gateway.api.advisory;

import io.tidemark.gateway.api.request.RequestLimit;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Publishes advisories in the system account when this node's disk becomes full and when the API's request limit
 * rejects requests. Used by a single thread.
 */
public final class ResourceAdvisories {
    public static final Duration LOOK_EVERY = Duration.ofSeconds(2);

    private final Advisories advisories;
    private final String systemAccount;
    private final BooleanSupplier isDiskFull;
    private final RequestLimit requests;
    private boolean wasDiskFull;

    public ResourceAdvisories(
            Advisories advisories, String systemAccount, BooleanSupplier isDiskFull, RequestLimit requests) {
        this.advisories = advisories;
        this.systemAccount = systemAccount;
        this.isDiskFull = isDiskFull;
        this.requests = requests;
    }

    /** Publishes the advisories for events since the last call. */
    public void tick() {
        boolean isFull = isDiskFull.getAsBoolean();
        if (isFull && !wasDiskFull) {
            advisories.outOfStorage(systemAccount);
        }
        wasDiskFull = isFull;
        long refused = requests.takeRefused();
        if (refused > 0) {
            advisories.apiLimitReached(systemAccount, refused);
        }
    }
}
