package io.tidemark.stream.state.consumer;

import static io.tidemark.stream.state.table.StreamTables.CONSUMERS;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.Reads;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import java.util.BitSet;

/** The messages that an ack-based retention policy keeps for one consumer, as seen in one view. Not thread-safe. */
public final class ConsumerInterest {
    private final Reads reads;
    private final int stream;
    private final String id;

    /** The consumer needs every message after this sequence. */
    private final long passed;

    private final long floor;
    private final long firstGivenUp;

    /** The first sequence of the most recently read page of pending messages. The next field holds their offsets. */
    private long page = -1;

    private final BitSet pending = new BitSet();

    public ConsumerInterest(Reads reads, int stream, ConsumerSnapshot consumer) {
        this.reads = reads;
        this.stream = stream;
        id = consumer.id();
        floor = consumer.position().floorStream();
        passed = consumer.config().ackPolicy() == AckPolicy.FLOW_CONTROL
                ? floor
                : consumer.position().deliveredStream();
        firstGivenUp = new ExhaustedMessages(stream)
                .between(reads, id, 0, Long.MAX_VALUE, 1).stream().findFirst().orElse(Long.MAX_VALUE);
    }

    /**
     * Whether a message that matches the consumer's filter is undelivered, awaits an ack, or has exhausted {@code
     * max_deliver}.
     */
    public boolean includes(long sequence) {
        return sequence > passed
                || isPending(sequence)
                || sequence >= firstGivenUp
                        && reads.get(CONSUMERS, ConsumerTables.exhaustedKey(stream, id, sequence)) != null;
    }

    /** The lowest sequence that the consumer may need. */
    public long first() {
        return Math.min(floor + 1, firstGivenUp);
    }

    private boolean isPending(long sequence) {
        if (page != SequenceMap.firstOf(sequence)) {
            page = SequenceMap.firstOf(sequence);
            pending.clear();
            Bytes row =
                    reads.get(CONSUMERS, ConsumerTables.pendingKey(ConsumerTables.consumerPrefix(stream, id), page));
            if (row != null) {
                PendingPages.decode(page, row).forEach(each -> pending.set((int) (each.streamSequence() - page)));
            }
        }
        return pending.get((int) (sequence - page));
    }
}
