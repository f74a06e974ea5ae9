package io.tidemark.stream.command;

import io.tidemark.stream.model.message.MessageBlock;
import java.util.List;

/**
 * A notification from apply to the stream's leader about a change or about work to do. Identifies the stream by its
 * number.
 */
public sealed interface StreamEffect {
    int stream();

    /**
     * Messages were stored under consecutive sequences.
     *
     * @param previous if the stream republishes, the previous sequence on each message's subject, or 0 for none;
     *     otherwise empty
     */
    record MessagesArrived(int stream, long firstSequence, long timeNanos, MessageBlock block, List<Long> previous)
            implements StreamEffect {
        public MessagesArrived {
            previous = List.copyOf(previous);
        }

        public boolean isRepublished() {
            return !previous.isEmpty();
        }
    }

    /** Messages were removed by limits, age, a purge, a delete, a rollup or acks. */
    record MessagesRemoved(int stream, Cause cause, List<SequenceRange> ranges) implements StreamEffect {
        public MessagesRemoved {
            ranges = List.copyOf(ranges);
        }
    }

    /** The config was set. */
    record Configured(int stream) implements StreamEffect {}

    /** The stream has left the group. */
    record Left(int stream) implements StreamEffect {}

    /** A consumer was created, or its config changed. */
    record ConsumerPut(int stream, String consumerId) implements StreamEffect {}

    record ConsumerRemoved(int stream, String consumerId) implements StreamEffect {}

    /** A consumer was reset. All earlier deliveries are void. */
    record ConsumerReset(int stream, String consumerId) implements StreamEffect {}

    /** A consumer was marked as inactive: ask the meta group to remove it. */
    record ConsumerInactive(int stream, String consumerId) implements StreamEffect {}

    /** Pending messages were removed other than by a purge or rollup. Each gets a terminated advisory. */
    record PendingRemoved(int stream, String consumerId, List<RemovedDelivery> deliveries) implements StreamEffect {
        public PendingRemoved {
            deliveries = List.copyOf(deliveries);
        }
    }

    /**
     * A dead letter is queued for the named stream.
     *
     * @param lost the number of older dead letters dropped because the queue is full
     */
    record DeadLetterWaits(int stream, String target, int lost) implements StreamEffect {}

    /** Maintenance work remains, so the leader must propose a {@code Free}. */
    record MaintenanceNeeded(int stream) implements StreamEffect {}

    /** An atomic batch was abandoned: {@code timeout}, {@code large}, {@code incomplete} or {@code unsupported}. */
    record BatchAbandoned(int stream, String batchId, String reason) implements StreamEffect {}

    /** Work is due at the given log time, so the leader must propose a {@code Free} then. */
    record DueAt(int stream, long atNanos) implements StreamEffect {}

    /** A schedule is due, and waits for a {@code Free} that names its time zone. */
    record ZoneNeeded(int stream, String zone) implements StreamEffect {}

    /** Inclusive on both ends. */
    record SequenceRange(long first, long last) {}

    /** A pending delivery whose message was removed. */
    record RemovedDelivery(long streamSequence, long consumerSequence, int count) {}

    /** The reason why messages were removed. */
    enum Cause {
        LIMITS,
        AGE,
        PURGE,
        DELETE,
        ROLLUP,
        ACKED
    }
}
