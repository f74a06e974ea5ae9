package io.tidemark.stream.state.consumer;

import static io.tidemark.stream.state.table.StreamTables.CONSUMERS;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.Reads;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import java.util.BitSet;

/** Which messages a stream that retains by acks keeps for one consumer, as one view sees it. One thread. */
public final class ConsumerInterest {
    private final Reads reads;
    private final int stream;
    private final String id;

    /** It needs all behind this sequence. */
    private final long passed;

    private final long floor;
    private final long firstGivenUp;

    /** The first sequence of the page of pending messages that was read last, and their offsets. */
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

    /** Whether a message that passes the consumer's filter is yet to be delivered, awaits an ack, or was given up. */
    public boolean includes(long sequence) {
        return sequence > passed
                || isPending(sequence)
                || sequence >= firstGivenUp
                        && reads.get(CONSUMERS, ConsumerTables.givenUpKey(stream, id, sequence)) != null;
    }

    /** It needs nothing before. */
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
