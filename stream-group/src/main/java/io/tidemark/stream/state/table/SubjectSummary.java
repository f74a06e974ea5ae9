package io.tidemark.stream.state.table;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import org.jspecify.annotations.Nullable;

/**
 * What is known of one subject without its messages. {@code last} is exact; {@code first} is null where only a lower bound
 * is known. One or two messages stand here alone; of more, {@link SubjectRows} tell where they are.
 *
 * <pre>
 *   count | first bound, 0 where the messages stand here alone | last | first, where it is known and isn't the last
 *   a place: sequence | its position in the block | size
 * </pre>
 */
public final class SubjectSummary {
    /** The size of a message isn't known: its block must be read. */
    public static final long UNKNOWN_SIZE = 0;

    /** So many messages need no rows. */
    static final int MAX_ALONE = 2;

    public long count;
    /** Whether there are rows of its messages. */
    public boolean isListed;
    /** No message of the subject lies below it. */
    public long firstBound;

    public @Nullable Place first;

    public Place last;

    SubjectSummary(Place only) {
        firstBound = only.sequence();
        first = only;
        last = only;
    }

    /**
     * Where a message is.
     *
     * @param block the first sequence of its block
     * @param size what it counts for the stream's bytes; {@link #UNKNOWN_SIZE}
     */
    public record Place(long sequence, long block, long size) {}

    public static SubjectSummary decode(Bytes bytes) {
        BytesReader reader = new BytesReader(bytes);
        long count = reader.varint();
        long firstBound = reader.varint();
        SubjectSummary summary = new SubjectSummary(place(reader));
        summary.count = count;
        summary.isListed = firstBound > 0;
        if (count > 1) {
            summary.first = reader.remaining() == 0 ? null : place(reader);
        }
        Place first = summary.first;
        summary.firstBound = summary.isListed || first == null ? firstBound : first.sequence;
        return summary;
    }

    /** Whether it may count messages that a {@code PrefixTruncation} has removed. */
    public boolean isStale(Totals totals) {
        return firstBound < totals.cutAt;
    }

    /** Whether a {@code PrefixTruncation} has removed all its messages. */
    public boolean isCutOff(Totals totals) {
        return last.sequence < totals.cutAt;
    }

    /** The summary of the newest {@code left} messages, none of which lies below {@code bound}. */
    SubjectSummary newest(long left, long bound) {
        SubjectSummary rest = new SubjectSummary(last);
        rest.count = left;
        rest.isListed = isListed;
        if (left > 1) {
            rest.first = null;
            rest.firstBound = bound;
        }
        return rest;
    }

    /** Keeps one message only, which needs no row. */
    void leave(Place only) {
        first = only;
        last = only;
        firstBound = only.sequence;
        isListed = false;
    }

    Bytes encode() {
        BytesWriter writer = new BytesWriter(48).varint(count).varint(isListed ? firstBound : 0);
        write(writer, last);
        Place known = first;
        if (known != null && count > 1) {
            write(writer, known);
        }
        return writer.toBytes();
    }

    private static void write(BytesWriter writer, Place place) {
        writer.varint(place.sequence).varint(place.sequence - place.block).varint(place.size);
    }

    private static Place place(BytesReader reader) {
        long sequence = reader.varint();
        return new Place(sequence, sequence - reader.varint(), reader.varint());
    }
}
