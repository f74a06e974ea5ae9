package io.tidemark.raft.ratis.proposal;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Limits the bytes in flight, against both its own maximum and an optional enclosing budget. Thread-safe. */
public final class ByteBudget {
    private final long maxBytes;
    private final @Nullable ByteBudget enclosing;
    private final AtomicLong taken = new AtomicLong();

    public ByteBudget(long maxBytes, @Nullable ByteBudget enclosing) {
        this.maxBytes = maxBytes;
        this.enclosing = enclosing;
    }

    boolean take(long bytes) {
        if (taken.addAndGet(bytes) > maxBytes || (enclosing != null && !enclosing.take(bytes))) {
            taken.addAndGet(-bytes);
            return false;
        }
        return true;
    }

    /** Whether only the last fifth is left, which is reserved for owners with few bytes queued. */
    boolean isNearlySpent() {
        return taken.get() > maxBytes - maxBytes / 5 || (enclosing != null && enclosing.isNearlySpent());
    }

    void giveBack(long bytes) {
        taken.addAndGet(-bytes);
        if (enclosing != null) {
            enclosing.giveBack(bytes);
        }
    }
}
