package io.tidemark.gateway.api.advisory;

import io.tidemark.gateway.api.request.RequestLimit;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Tells the system account when this node's disk has become full, and when its API has turned requests away. One thread. */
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

    /** Tells what has happened since the last look. */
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
