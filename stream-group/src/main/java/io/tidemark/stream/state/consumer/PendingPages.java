package io.tidemark.stream.state.consumer;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes the rows of pending messages. One row covers {@link SequenceMap#PAGE} adjacent stream sequences and is
 * run-length encoded. The messages of a run have consecutive stream and consumer sequences and are otherwise equal.
 *
 * <pre>
 *   version (1), then for each run, as varints:
 *   stream sequences skipped since the previous run (first run: since the start of the page)
 *   messages - 1
 *   first consumer sequence minus the previous run's last (first run: the absolute value)
 *   time, count, due at: each minus the previous run's value, zigzag-encoded
 * </pre>
 */
final class PendingPages {
    private static final int VERSION = 2;
    private static final PendingDelivery NONE = new PendingDelivery(0, 0, 0, 0, 0);

    private PendingPages() {}

    /** @param page at least one delivery, ascending, all in the same page */
    static Bytes encode(List<PendingDelivery> page) {
        BytesWriter writer = new BytesWriter(64).u8(VERSION);
        long nextStream = SequenceMap.firstOf(page.get(0).streamSequence());
        PendingDelivery before = NONE;
        for (int from = 0; from < page.size(); ) {
            PendingDelivery first = page.get(from);
            PendingDelivery last = first;
            int to = from + 1;
            while (to < page.size() && isNext(last, page.get(to))) {
                last = page.get(to);
                to++;
            }
            writer.varint(first.streamSequence() - nextStream)
                    .varint(to - from - 1L)
                    .varint(first.consumerSequence() - before.consumerSequence())
                    .varint(zigzag(first.changedAtNanos() - before.changedAtNanos()))
                    .varint(zigzag(first.count() - (long) before.count()))
                    .varint(zigzag(first.dueAtNanos() - before.dueAtNanos()));
            nextStream = last.streamSequence() + 1;
            before = last;
            from = to;
        }
        return writer.toBytes();
    }

    private static BytesReader runs(Bytes value) {
        BytesReader reader = new BytesReader(value);
        int version = reader.u8();
        if (version != VERSION) {
            throw new IllegalStateException("pending row: version " + version + " expected " + VERSION);
        }
        return reader;
    }

    static List<PendingDelivery> decode(long firstSequence, Bytes value) {
        BytesReader reader = runs(value);
        List<PendingDelivery> page = new ArrayList<>();
        long nextStream = firstSequence;
        PendingDelivery last = NONE;
        while (reader.remaining() > 0) {
            long stream = nextStream + reader.varint();
            long more = reader.varint();
            last = new PendingDelivery(
                    stream,
                    last.consumerSequence() + reader.varint(),
                    last.changedAtNanos() + unzigzag(reader.varint()),
                    (int) (last.count() + unzigzag(reader.varint())),
                    last.dueAtNanos() + unzigzag(reader.varint()));
            page.add(last);
            for (long i = 0; i < more; i++) {
                last = new PendingDelivery(
                        last.streamSequence() + 1,
                        last.consumerSequence() + 1,
                        last.changedAtNanos(),
                        last.count(),
                        last.dueAtNanos());
                page.add(last);
            }
            nextStream = last.streamSequence() + 1;
        }
        return page;
    }

    /** Counts a row's messages between two stream sequences (inclusive) without expanding the runs. */
    static AckPendingCounts count(long firstSequence, Bytes value, long from, long upTo) {
        BytesReader reader = runs(value);
        long next = firstSequence;
        long deliveries = 0;
        long delivered = 0;
        long redelivered = 0;
        while (reader.remaining() > 0) {
            long first = next + reader.varint();
            next = first + reader.varint() + 1;
            reader.varint(); // consumer sequence
            reader.varint(); // time
            deliveries += unzigzag(reader.varint());
            reader.varint(); // due at
            long messages = Math.max(0, Math.min(next - 1, upTo) - Math.max(first, from) + 1);
            delivered += deliveries > 0 ? messages : 0;
            redelivered += deliveries > 1 ? messages : 0;
        }
        return new AckPendingCounts(delivered, redelivered);
    }

    private static boolean isNext(PendingDelivery last, PendingDelivery next) {
        return next.streamSequence() == last.streamSequence() + 1
                && next.consumerSequence() == last.consumerSequence() + 1
                && next.changedAtNanos() == last.changedAtNanos()
                && next.count() == last.count()
                && next.dueAtNanos() == last.dueAtNanos();
    }

    private static long zigzag(long value) {
        return value << 1 ^ value >> 63;
    }

    private static long unzigzag(long value) {
        return value >>> 1 ^ -(value & 1);
    }
}
