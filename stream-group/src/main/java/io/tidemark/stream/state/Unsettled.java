package io.tidemark.stream.state;

/** How many of a consumer's messages wait for an ack, and how many of those were delivered more than once. */
public record Unsettled(long delivered, long redelivered) {
    static final Unsettled NONE = new Unsettled(0, 0);

    Unsettled minus(Unsettled other) {
        return new Unsettled(delivered - other.delivered, redelivered - other.redelivered);
    }

    Unsettled plus(Unsettled other) {
        return new Unsettled(delivered + other.delivered, redelivered + other.redelivered);
    }
}
