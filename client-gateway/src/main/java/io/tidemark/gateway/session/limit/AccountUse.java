package io.tidemark.gateway.session.limit;

import java.util.concurrent.atomic.AtomicInteger;

/** What an account's connections to this node use together. Any thread. */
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

    /** Counts one less where there are more than {@code max}: of those who ask at once, no more go than have to. */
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

    /** The connections that other nodes have to know of: none where the account has no limit. */
    int limitedConnections() {
        return isLimited ? here.get() : 0;
    }
}
