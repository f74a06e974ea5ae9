package io.tidemark.stream.leader.consumer;

import io.tidemark.stream.model.Durations;

/**
 * When a consumer was used last, and whether it is to be removed because that is too long ago. Counts from this leader's
 * readiness on.
 */
public final class InactivityTimer {
    /** The meta group may not have been there when it was asked to remove the consumer. */
    private static final long ASK_AGAIN_NANOS = 10_000_000_000L;

    private long thresholdNanos;
    private long usedAtNanos;
    private long askAtNanos = Long.MAX_VALUE;
    private boolean isMarking;

    /** @param newThresholdNanos 0: it is never removed */
    void configure(long newThresholdNanos, long nowNanos) {
        thresholdNanos = newThresholdNanos;
        usedAtNanos = nowNanos;
        askAtNanos = Long.MAX_VALUE;
        isMarking = false;
    }

    void used(long nowNanos) {
        usedAtNanos = nowNanos;
    }

    /** This leader itself was held up: that doesn't count against its consumers. */
    public void pausedFor(long nanos) {
        usedAtNanos += nanos;
    }

    /** True once the consumer is to be marked in the log, unless it turns out to be in use. */
    boolean isOver(long nowNanos) {
        return thresholdNanos > 0 && !isMarking && nowNanos >= usedAtNanos + Durations.bounded(thresholdNanos);
    }

    void marking() {
        isMarking = true;
    }

    /** The mark didn't reach the log: try again later. */
    public void markFailed(long nowNanos) {
        isMarking = false;
        usedAtNanos = nowNanos;
    }

    /** The log has the mark, and the meta group was asked to remove the consumer. */
    public void asked(long nowNanos) {
        isMarking = true;
        askAtNanos = nowNanos + ASK_AGAIN_NANOS;
    }

    /** True where the consumer should have been removed by now. */
    public boolean isAskedInVain(long nowNanos) {
        return nowNanos >= askAtNanos;
    }

    long nextDeadlineNanos() {
        return thresholdNanos > 0 && !isMarking ? usedAtNanos + Durations.bounded(thresholdNanos) : askAtNanos;
    }
}
