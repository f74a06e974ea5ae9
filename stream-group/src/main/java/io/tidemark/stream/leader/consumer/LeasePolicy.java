package io.tidemark.stream.leader.consumer;

/** Decides whether a client pulls fast enough that leasing its consumer to the client's node pays off. */
final class LeasePolicy {
    private static final int QUICK_PULLS = 4;
    private static final long QUICK_NANOS = 20_000_000L;
    private static final long REST_NANOS = 500_000_000L;

    private int quickPulls;
    private long servedAtNanos;
    private long restsUntilNanos = Long.MIN_VALUE;

    /** @param isPlain whether a leaseholder could serve the pull */
    void pulled(boolean isPlain, long nowNanos) {
        boolean isQuick = isPlain && nowNanos - servedAtNanos <= QUICK_NANOS && nowNanos >= restsUntilNanos;
        quickPulls = isQuick ? Math.min(QUICK_PULLS, quickPulls + 1) : 0;
        servedAtNanos = nowNanos;
    }

    boolean shouldOffer() {
        return quickPulls == QUICK_PULLS;
    }

    /** Called after a lease that was used, so that the client's next pull still counts as quick. */
    void leaseUsed(long nowNanos) {
        servedAtNanos = nowNanos;
    }

    /** Delays the next lease after one that was unused or kept another client waiting. */
    void backOff(long nowNanos) {
        quickPulls = 0;
        restsUntilNanos = nowNanos + REST_NANOS;
    }
}
