package io.tidemark.stream.command;

import java.util.List;

/**
 * One consumer's part of a {@link StreamCommand.RecordProgress}. Settlements are applied before deliveries.
 *
 * @param resets the consumer's reset count when the deliveries were chosen; after a further reset they are not recorded
 */
public record ConsumerProgress(
        String consumerId, List<Settlement> settlements, List<Delivery> deliveries, long resets) {
    public ConsumerProgress(String consumerId, List<Settlement> settlements, List<Delivery> deliveries) {
        this(consumerId, settlements, deliveries, 0);
    }

    public ConsumerProgress {
        settlements = List.copyOf(settlements);
        deliveries = List.copyOf(deliveries);
    }

    /**
     * An ack, nak or other outcome of a delivered message.
     *
     * @param delayNanos for {@code NAK}: the redelivery delay, or -1 if none was given
     * @param reason for {@code TERMINATE}: the client's reason, if it must be kept; otherwise empty
     * @param consumerSequence for {@code POSITION}: the consumer sequence of that delivery; otherwise 0
     */
    public record Settlement(Kind kind, long streamSequence, long delayNanos, String reason, long consumerSequence) {
        public Settlement(Kind kind, long streamSequence, long delayNanos) {
            this(kind, streamSequence, delayNanos, "", 0);
        }

        /** The client terminates a message. */
        public static Settlement terminate(long streamSequence, String reason) {
            return new Settlement(Kind.TERMINATE, streamSequence, -1, reason, 0);
        }

        /** The client has received all messages up to this one. */
        public static Settlement position(long streamSequence, long consumerSequence) {
            return new Settlement(Kind.POSITION, streamSequence, -1, "", consumerSequence);
        }

        /** The kind of settlement. The codes are stored in the log. */
        public enum Kind {
            ACK,
            TERMINATE,
            NAK,
            /**
             * Like {@link #SET_ASIDE}, in older logs: an interest stream released the message when its consumers
             * changed.
             */
            GIVE_UP,
            /**
             * A recorded delivery was never sent. The delivery count is decremented, and the message is redelivered
             * first.
             */
            TAKE_BACK,
            /** The position of a consumer without per-message acks: all messages up to the sequence were delivered. */
            POSITION,
            /** Delivered {@code max_deliver} times and not acked in time: no longer pending, but not settled either. */
            SET_ASIDE
        }
    }

    /**
     * A delivery that is about to be sent, or that is prefetched and waits for a pull request.
     *
     * @param count the delivery count, from 1. 0 marks the last delivery that was sent, and withdraws those recorded
     *     after it. {@link #PASSED_OVER} means that the message is skipped for now while later ones are delivered. A
     *     consumer without acks reports only its position and uses 2; older logs use 1, with which a purge could make
     *     the consumer lose count of its deliveries
     */
    public record Delivery(long streamSequence, long consumerSequence, int count) {
        public static final int PASSED_OVER = -1;
    }
}
