package io.tidemark.stream.command;

import io.tidemark.stream.model.message.MessageBlock;
import java.util.List;

/** What a stream's leader should know or do because of an applied command. Names the stream by its short number. */
public sealed interface StreamEffect {
    int stream();

    /**
     * Messages were stored under consecutive sequences.
     *
     * @param previous for a stream that republishes: the last sequence before on each message's subject, 0 where there was
     *     none; else empty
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

    /** Messages went: by limits, age, purge, delete, roll-up or acks. */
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

    /** A consumer begins anew: nothing that was delivered before counts. */
    record ConsumerReset(int stream, String consumerId) implements StreamEffect {}

    /** A consumer was marked as inactive: ask the meta group to remove it. */
    record ConsumerInactive(int stream, String consumerId) implements StreamEffect {}

    /** Pending messages that the stream lost otherwise than by a purge or a roll-up: a terminated advisory each. */
    record PendingRemoved(int stream, String consumerId, List<RemovedDelivery> deliveries) implements StreamEffect {
        public PendingRemoved {
            deliveries = List.copyOf(deliveries);
        }
    }

    /**
     * Something that a consumer gave up waits to be brought to the stream of this name.
     *
     * @param lost how many older ones have gone for it, because too many wait
     */
    record DeadLetterWaits(int stream, String target, int lost) implements StreamEffect {}

    /** There is something left to free. */
    record FreeNeeded(int stream) implements StreamEffect {}

    /** An atomic batch was given up: {@code timeout}, {@code large}, {@code incomplete} or {@code unsupported}. */
    record BatchAbandoned(int stream, String batchId, String reason) implements StreamEffect {}

    /** Something became due at a time, by the log's clock: a {@code Free} is wanted then. */
    record DueAt(int stream, long atNanos) implements StreamEffect {}

    /** A schedule is due, and waits for a {@code Free} that names its time zone. */
    record ZoneNeeded(int stream, String zone) implements StreamEffect {}

    /** Inclusive on both ends. */
    record SequenceRange(long first, long last) {}

    /** A delivery whose message went. */
    record RemovedDelivery(long streamSequence, long consumerSequence, int count) {}

    /** Why messages went. */
    enum Cause {
        LIMITS,
        AGE,
        PURGE,
        DELETE,
        ROLLUP,
        ACKED
    }
}
