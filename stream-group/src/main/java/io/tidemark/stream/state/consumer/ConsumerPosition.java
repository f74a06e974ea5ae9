package io.tidemark.stream.state.consumer;

/**
 * A consumer's delivery position and ack floor. Times are nanoseconds since the epoch, or 0 if unset.
 *
 * @param deliveredConsumer the last consumer sequence assigned
 * @param deliveredStream the highest stream sequence delivered
 * @param floorConsumer the ack floor as a consumer sequence
 * @param floorStream the ack floor as a stream sequence
 * @param inactive whether the consumer is marked inactive, which asks the meta group to delete it
 * @param changedAtIndex the log index of the last change to this position or to a pending delivery
 * @param resets the number of times the consumer was reset
 */
public record ConsumerPosition(
        long deliveredConsumer,
        long deliveredStream,
        long deliveredAtNanos,
        long floorConsumer,
        long floorStream,
        long ackedAtNanos,
        boolean inactive,
        long changedAtIndex,
        long resets) {
    public ConsumerPosition(
            long deliveredConsumer,
            long deliveredStream,
            long deliveredAtNanos,
            long floorConsumer,
            long floorStream,
            long ackedAtNanos,
            boolean inactive,
            long changedAtIndex) {
        this(
                deliveredConsumer,
                deliveredStream,
                deliveredAtNanos,
                floorConsumer,
                floorStream,
                ackedAtNanos,
                inactive,
                changedAtIndex,
                0);
    }
}
