package io.tidemark.stream.leader.consumer;

import io.tidemark.stream.model.Durations;

/**
 * Tracks when a consumer was last used, and whether it has exceeded its inactive threshold and must be removed. The
 * timer starts when this leader becomes ready.
 */
public final class InactivityTimer {
    /** The meta group may have been unavailable when it was asked to remove the consumer. */
    private static final long ASK_AGAIN_NANOS = 10_000_000_000L;

    private long thresholdNanos;
    private long usedAtNanos;
    private long askAtNanos = Long.MAX_VALUE;
    private boolean isMarking;

    /** @param newThresholdNanos 0 if the consumer is never removed */
    void configure(long newThresholdNanos, long nowNanos) {
        thresholdNanos = newThresholdNanos;
        usedAtNanos = nowNanos;
        askAtNanos = Long.MAX_VALUE;
        isMarking = false;
    }

    void used(long nowNanos) {
        usedAtNanos = nowNanos;
    }

    /** Discounts a pause of the leader's own process, which must not count against its consumers. */
    public void pausedFor(long nanos) {
        usedAtNanos += nanos;
    }

    /** True once the consumer should be marked inactive in the log, unless it turns out to be in use. */
    boolean isOver(long nowNanos) {
        return thresholdNanos > 0 && !isMarking && nowNanos >= usedAtNanos + Durations.bounded(thresholdNanos);
    }

    void marking() {
        isMarking = true;
    }

    /** Called when the mark didn't reach the log; it is retried later. */
    public void markFailed(long nowNanos) {
        isMarking = false;
        usedAtNanos = nowNanos;
    }

    /** Called when the log has the mark and the meta group was asked to remove the consumer. */
    public void asked(long nowNanos) {
        isMarking = true;
        askAtNanos = nowNanos + ASK_AGAIN_NANOS;
    }

    /** True if the consumer should have been removed by now. */
    public boolean isAskedInVain(long nowNanos) {
        return nowNanos >= askAtNanos;
    }

    long nextDeadlineNanos() {
        return thresholdNanos > 0 && !isMarking ? usedAtNanos + Durations.bounded(thresholdNanos) : askAtNanos;
    }
}
