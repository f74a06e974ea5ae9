package io.tidemark.stream.state.consumer;

/**
 * A delivered message that is not yet settled.
 *
 * @param consumerSequence the consumer sequence of the first delivery
 * @param changedAtNanos the log time of the last delivery or nak
 * @param count the delivery count; 0 if the only delivery was taken back or the message was skipped
 * @param dueAtNanos the log time at which redelivery is due after a nak or take-back; 0 if the ack wait applies
 */
public record PendingDelivery(
        long streamSequence, long consumerSequence, long changedAtNanos, int count, long dueAtNanos) {}
