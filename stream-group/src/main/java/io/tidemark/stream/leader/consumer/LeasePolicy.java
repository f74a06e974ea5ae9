package io.tidemark.stream.leader.consumer;

/** Whether a consumer's client pulls so quickly that lending the consumer to the client's node pays. */
final class LeasePolicy {
    private static final int QUICK_PULLS = 4;
    private static final long QUICK_NANOS = 20_000_000L;
    private static final long REST_NANOS = 500_000_000L;

    private int quickPulls;
    private long servedAtNanos;
    private long restsUntilNanos = Long.MIN_VALUE;

    /** @param isPlain whether a borrower would take the pull */
    void pulled(boolean isPlain, long nowNanos) {
        boolean isQuick = isPlain && nowNanos - servedAtNanos <= QUICK_NANOS && nowNanos >= restsUntilNanos;
        quickPulls = isQuick ? Math.min(QUICK_PULLS, quickPulls + 1) : 0;
        servedAtNanos = nowNanos;
    }

    boolean isKeen() {
        return quickPulls == QUICK_PULLS;
    }

    /** A loan has ended that was used: the client's next pull is in time. */
    void fed(long nowNanos) {
        servedAtNanos = nowNanos;
    }

    /** A loan was in vain, or kept another client waiting: the next one has to wait. */
    void rest(long nowNanos) {
        quickPulls = 0;
        restsUntilNanos = nowNanos + REST_NANOS;
    }
}
