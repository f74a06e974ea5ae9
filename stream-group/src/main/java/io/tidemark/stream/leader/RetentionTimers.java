package io.tidemark.stream.leader;

import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.leader.context.LazyView;
import io.tidemark.stream.leader.context.LeaderLog;
import io.tidemark.stream.leader.context.LeaderScope;
import io.tidemark.stream.model.Durations;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Timers that propose a stream's maintenance commands: expiry by {@code max_age}, actions that are due for single
 * messages, and freeing space. Owned by the leader's thread.
 */
final class RetentionTimers {
    private static final int FREE_LIMIT = 10_000;
    private static final long FREE_INTERVAL_NANOS = 600_000_000_000L;
    private static final long SWEEP_INTERVAL_NANOS = 250_000_000L;
    private static final long MIN_AGE_WAIT_NANOS = 5_000_000L;
    private static final long RETRY_NANOS = 100_000_000L;

    private final LeaderLog log;
    private final LongSupplier epochNanos;
    private final Set<String> neededZones = new TreeSet<>();
    private boolean isExpiring;
    private long nextAgeCheckNanos;
    private boolean isFreeing;
    private boolean isFreeNeeded;
    private long nextFreeNanos;
    /** When the next action on a message is due; {@link Long#MAX_VALUE} if there is none. */
    private long nextDueNanos = Long.MAX_VALUE;

    RetentionTimers(LeaderLog log, LongSupplier epochNanos, long nowNanos) {
        this.log = log;
        this.epochNanos = epochNanos;
        nextAgeCheckNanos = nowNanos;
        nextFreeNanos = nowNanos + FREE_INTERVAL_NANOS;
    }

    /** Requests a {@code Free} command. */
    void free() {
        isFreeNeeded = true;
    }

    /** Notes that a schedule is waiting for this time zone's rules. */
    void needs(String zone) {
        neededZones.add(zone);
        isFreeNeeded = true;
    }

    /** Notes that an action is due at {@code atNanos} since the epoch; 0 means never. */
    void dueAt(long atNanos, long nowNanos) {
        if (atNanos > 0) {
            long leftNanos = Durations.bounded(atNanos - epochNanos.getAsLong());
            nextDueNanos = Math.min(nextDueNanos, nowNanos + Math.max(MIN_AGE_WAIT_NANOS, leftNanos));
        }
    }

    /** Called when the stream's config has changed. */
    void configured(long nowNanos) {
        nextAgeCheckNanos = nowNanos;
    }

    /** Called when messages have arrived; one of them may be the next to expire. */
    void arrived(long nowNanos) {
        if (nextAgeCheckNanos == Long.MAX_VALUE) {
            nextAgeCheckNanos = nowNanos;
        }
    }

    void advance(@Nullable LeaderScope scope, LazyView view, long nowNanos) {
        if (scope != null && !isExpiring && nowNanos >= nextAgeCheckNanos) {
            sweep(scope.config().limits().maxAgeNanos(), view, nowNanos);
        }
        if (!isFreeing && (isFreeNeeded || nowNanos >= Math.min(nextFreeNanos, nextDueNanos))) {
            proposeFree(nowNanos);
        }
    }

    /** Proposes the removal of expired messages, or computes when the next message expires. */
    private void sweep(long maxAgeNanos, LazyView view, long nowNanos) {
        long firstTimeNanos = maxAgeNanos == 0 ? 0 : view.reader().firstAgingTimeNanos();
        if (firstTimeNanos == 0) {
            nextAgeCheckNanos = Long.MAX_VALUE;
            return;
        }
        long leftNanos = firstTimeNanos + Durations.bounded(maxAgeNanos) - epochNanos.getAsLong();
        if (leftNanos > 0) {
            nextAgeCheckNanos = nowNanos + Math.max(MIN_AGE_WAIT_NANOS, leftNanos);
            return;
        }
        nextAgeCheckNanos = nowNanos + SWEEP_INTERVAL_NANOS;
        long cutoffNanos = epochNanos.getAsLong() - maxAgeNanos;
        // After {@code max_age} was raised, an earlier cutoff would bring back messages that the running removal has
        // hidden.
        if (cutoffNanos >= view.reader().expiringUpToNanos()) {
            isExpiring = true;
            log.propose(new StreamCommand.RemoveExpired(cutoffNanos), (reply, failure) -> isExpiring = false);
        }
    }

    private void proposeFree(long nowNanos) {
        isFreeing = true;
        isFreeNeeded = false;
        nextFreeNanos = nowNanos + FREE_INTERVAL_NANOS;
        nextDueNanos = Long.MAX_VALUE;
        StreamCommand.Maintain free = new StreamCommand.Maintain(FREE_LIMIT, List.copyOf(neededZones));
        neededZones.clear();
        log.propose(free, (reply, failure) -> {
            isFreeing = false;
            if (failure != null) {
                nextFreeNanos = nowNanos + RETRY_NANOS;
            }
        });
    }

    /** {@link Long#MIN_VALUE} means at once. */
    long nextDeadlineNanos(boolean isOpen) {
        if (isFreeNeeded && !isFreeing) {
            return Long.MIN_VALUE;
        }
        long deadline = isFreeing ? nextFreeNanos : Math.min(nextFreeNanos, nextDueNanos);
        return isOpen && !isExpiring ? Math.min(deadline, nextAgeCheckNanos) : deadline;
    }
}
