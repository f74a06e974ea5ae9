package io.tidemark.stream.command;

import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.message.MessageBlock;
import java.util.List;

/**
 * A change to one stream, as it stands in the Raft log.
 *
 * <p>A command carries whatever varies (time, ids, inboxes): apply asks nobody.
 */
public sealed interface StreamCommand {
    Kind kind();

    /** Each has its own field in the log's entry: see {@code EntryRecord} in the proto file. */
    enum Kind {
        FRAME,
        RECORD_PROGRESS,
        CONFIGURE,
        PUT_CONSUMER,
        REMOVE_CONSUMER,
        REMOVE_EXPIRED,
        FREE,
        MARK_INACTIVE,
        PLACE,
        RESET_CONSUMER,
        TAKE,
        DROP,
        LEAVE,
        RECEIVE,
        HANDED_ON
    }

    /**
     * The next numbered operation of a proposer. Number 1 opens it.
     *
     * @param number counts from 1, never skips
     * @param window how many frames may be unanswered; so many outcomes are kept
     * @param openUntilNanos log time up to which apply may open this proposer, and after which it may be closed
     */
    record Frame(ProposerId proposer, long number, int window, long openUntilNanos, FrameOperation operation)
            implements StreamCommand {
        @Override
        public Kind kind() {
            return Kind.FRAME;
        }

        /** The same number for another operation. */
        public Frame with(FrameOperation other) {
            return new Frame(proposer, number, window, openUntilNanos, other);
        }
    }

    /**
     * What a consumer's leader is about to deliver and what its clients have acked, in this order: acks first. Judged in
     * apply against what the log holds before it.
     *
     * @param judgedAlone a refused delivery costs only itself. False in entries of older logs, where it refused all behind it
     */
    record RecordProgress(List<ConsumerProgress> consumers, boolean judgedAlone) implements StreamCommand {
        public RecordProgress {
            consumers = List.copyOf(consumers);
        }

        public RecordProgress(List<ConsumerProgress> consumers) {
            this(consumers, true);
        }

        @Override
        public Kind kind() {
            return Kind.RECORD_PROGRESS;
        }
    }

    /** Use this config from here on; refused where {@code metaRevision} is older than the highest seen. */
    record Configure(String streamId, StreamConfig config, long createdAtNanos, long metaRevision)
            implements StreamCommand {
        @Override
        public Kind kind() {
            return Kind.CONFIGURE;
        }
    }

    /** Create or update a consumer. The first apply of an id fixes the start sequence. */
    record PutConsumer(String consumerId, ConsumerConfig config, long createdAtNanos, long metaRevision)
            implements StreamCommand {
        @Override
        public Kind kind() {
            return Kind.PUT_CONSUMER;
        }
    }

    /** Remove a consumer and what is known of its acks. Nothing happens where the id isn't there. */
    record RemoveConsumer(String consumerId, long metaRevision) implements StreamCommand {
        @Override
        public Kind kind() {
            return Kind.REMOVE_CONSUMER;
        }
    }

    /** Remove the messages that were stored at or before {@code cutoffNanos} (epoch), as the leader's timer found. */
    record RemoveExpired(long cutoffNanos) implements StreamCommand {
        @Override
        public Kind kind() {
            return Kind.REMOVE_EXPIRED;
        }
    }

    /**
     * Do up to {@code limit} messages' worth of what is due by the log's time, free the space of as many that are gone
     * already, and close proposers whose time is over.
     *
     * @param zones the time zones that due schedules wait for; the entry carries their offsets
     */
    record Free(int limit, List<String> zones, long roomBytes) implements StreamCommand {
        public Free {
            zones = List.copyOf(zones);
        }

        /** With any room for what schedules publish. */
        public Free(int limit, List<String> zones) {
            this(limit, zones, Long.MAX_VALUE);
        }

        public Free(int limit) {
            this(limit, List.of());
        }

        @Override
        public Kind kind() {
            return Kind.FREE;
        }
    }

    /**
     * A <em>placed append</em>: store messages that another stream or a backup held, under the sequences and with the times
     * that they had there. Nothing is judged and nobody else is asked; the stream's limits hold, and so do the messages'
     * own times to live. A message whose place the stream has passed already is left out, so the same command, or one that
     * overlaps with it, may come again.
     *
     * @param messages with their times: see {@link MessageBlock.Builder#at}; without them the log's time counts
     * @param places a sequence for each message, ascending; what lies between them was removed
     * @param lastSequence the stream goes on behind this one, even where no message is placed there; 0: behind the last
     * @param heedsLimits a full stream takes only what it has room for, and refuses the rest. False for backups, and in
     *     entries of older logs
     */
    record Place(MessageBlock messages, List<SequenceRange> places, long lastSequence, boolean heedsLimits)
            implements StreamCommand {
        public Place {
            places = List.copyOf(places);
        }

        /** Whatever the limits say. */
        public Place(MessageBlock messages, List<SequenceRange> places, long lastSequence) {
            this(messages, places, lastSequence, false);
        }

        @Override
        public Kind kind() {
            return Kind.PLACE;
        }
    }

    /** The consumer had nobody for its inactivity threshold; the mark is cleared by any later {@code PutConsumer}. */
    record MarkInactive(String consumerId) implements StreamCommand {
        @Override
        public Kind kind() {
            return Kind.MARK_INACTIVE;
        }
    }

    /**
     * Let a consumer go on from another sequence of the stream, with nothing pending. Propose it only while none of its
     * deliveries is on the way to the log: those were chosen by its old position.
     *
     * @param nextSequence 0: the one behind its ack floor
     * @param consumerSequence the last one that counts as given; 0 to count anew
     */
    record ResetConsumer(String consumerId, long nextSequence, long consumerSequence) implements StreamCommand {
        @Override
        public Kind kind() {
            return Kind.RESET_CONSUMER;
        }
    }

    /**
     * Store what was read from another stream. It comes once: nothing happens where the stream has gone on from another
     * place there meanwhile.
     *
     * @param source which of the stream's sources, see {@link io.tidemark.stream.model.config.StreamSource#key}
     * @param previous up to where that source was read before, as this stream's log says; 0: nothing was
     * @param lastSequence up to where it is read with these messages
     * @param origin tells the stream that was read from others that had its name before; empty in older logs
     * @param heedsLimits a full stream takes only what it has room for, and refuses the rest: the source is read up to there.
     *     False in entries of older logs
     */
    record Take(
            String source, long previous, MessageBlock messages, long lastSequence, String origin, boolean heedsLimits)
            implements StreamCommand {
        /** Whatever the limits say. */
        public Take(String source, long previous, MessageBlock messages, long lastSequence, String origin) {
            this(source, previous, messages, lastSequence, origin, false);
        }

        @Override
        public Kind kind() {
            return Kind.TAKE;
        }
    }

    /**
     * Store what the consumers of another stream have given up. Each message comes once: those with numbers up to the last
     * one that this stream has got from the sender are passed over.
     *
     * @param sender the other stream's id
     * @param numbers which the sender has given the messages, ascending
     */
    record Receive(String sender, List<SequenceRange> numbers, MessageBlock messages) implements StreamCommand {
        public Receive {
            numbers = List.copyOf(numbers);
        }

        @Override
        public Kind kind() {
            return Kind.RECEIVE;
        }
    }

    /**
     * The stream of this name has stored the dead letters that were for it, up to a number: they go.
     *
     * @param isRefused it has refused the one of that number, which waits again, behind the others
     */
    record HandedOn(String target, long lastNumber, boolean isRefused) implements StreamCommand {
        @Override
        public Kind kind() {
            return Kind.HANDED_ON;
        }
    }

    /**
     * The stream goes on in a group of its own, with what this one holds here: nothing changes it from here on, and who asks
     * for it has to look there.
     */
    record Leave() implements StreamCommand {
        @Override
        public Kind kind() {
            return Kind.LEAVE;
        }
    }

    /**
     * The stream isn't in this group any more: forget all of it.
     *
     * @param metaRevision of the image that says so: who has an older one can't bring the stream back
     */
    record Drop(long metaRevision) implements StreamCommand {
        @Override
        public Kind kind() {
            return Kind.DROP;
        }
    }
}
