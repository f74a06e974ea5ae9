package io.tidemark.gateway.session.limit;

import java.util.concurrent.atomic.AtomicInteger;

/** One account's connection count on this node. Any thread. */
public final class AccountUse {
    private final AtomicInteger here = new AtomicInteger();
    private final Runnable onChange;
    private volatile boolean isLimited;

    /** {@code onChange} is called when {@link #limitedConnections} may have changed. */
    AccountUse(Runnable onChange) {
        this.onChange = onChange;
    }

    public void connections(int more) {
        here.addAndGet(more);
        if (isLimited) {
            onChange.run();
        }
    }

    /**
     * Decrements the count if it exceeds {@code max}. This is atomic, so concurrent callers close no more connections
     * than necessary.
     */
    public boolean leaveIfAbove(long max) {
        boolean leaves = here.getAndUpdate(count -> count > max ? count - 1 : count) > max;
        if (leaves) {
            onChange.run();
        }
        return leaves;
    }

    int connections() {
        return here.get();
    }

    /** Sets whether the account has a {@code max_connections}. */
    public void limited(boolean hasLimit) {
        if (isLimited != hasLimit) {
            isLimited = hasLimit;
            onChange.run();
        }
    }

    /** The count to report to other nodes: 0 if the account has no limit. */
    int limitedConnections() {
        return isLimited ? here.get() : 0;
    }
}
