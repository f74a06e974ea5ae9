package io.tidemark.stream.state.consumer;

/** How many of a consumer's messages wait for an ack, and how many of those were delivered more than once. */
public record AckPendingCounts(long delivered, long redelivered) {
    static final AckPendingCounts NONE = new AckPendingCounts(0, 0);

    AckPendingCounts minus(AckPendingCounts other) {
        return new AckPendingCounts(delivered - other.delivered, redelivered - other.redelivered);
    }

    AckPendingCounts plus(AckPendingCounts other) {
        return new AckPendingCounts(delivered + other.delivered, redelivered + other.redelivered);
    }
}
