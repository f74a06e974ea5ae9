package io.tidemark.stream.state.table;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import org.jspecify.annotations.Nullable;

/**
 * One subject's message count and first and last message. {@code last} is exact; {@code first} is null if only a lower
 * bound is known. Up to two messages are stored inline; with more, {@link SubjectRows} hold the locations.
 *
 * <pre>
 *   count | first bound, 0 if the messages are inline | last | first, if known and different from last
 *   a place: sequence | offset in the block | size
 * </pre>
 */
public final class SubjectSummary {
    /** The message's size is unknown, so its block must be read. */
    public static final long UNKNOWN_SIZE = 0;

    /** Up to this many messages are stored inline, without index rows. */
    static final int MAX_ALONE = 2;

    public long count;
    /** Whether the subject has index rows. */
    public boolean isListed;
    /** A lower bound of the subject's sequences. */
    public long firstBound;

    public @Nullable Location first;

    public Location last;

    SubjectSummary(Location only) {
        firstBound = only.sequence();
        first = only;
        last = only;
    }

    /**
     * A message's location.
     *
     * @param block the first sequence of the message's block
     * @param size the message's contribution to the stream's byte count, or {@link #UNKNOWN_SIZE}
     */
    public record Location(long sequence, long block, long size) {}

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
        Location first = summary.first;
        summary.firstBound = summary.isListed || first == null ? firstBound : first.sequence;
        return summary;
    }

    /** Whether the count may include messages that a {@code PrefixTruncation} has removed. */
    public boolean isStale(Totals totals) {
        return firstBound < totals.truncatedAt;
    }

    /** Whether a {@code PrefixTruncation} has removed all of the subject's messages. */
    public boolean isTruncated(Totals totals) {
        return last.sequence < totals.truncatedAt;
    }

    /** The summary of the newest {@code left} messages, none of which is below {@code bound}. */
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

    /** Reduces the summary to one inline message. */
    void leave(Location only) {
        first = only;
        last = only;
        firstBound = only.sequence;
        isListed = false;
    }

    Bytes encode() {
        BytesWriter writer = new BytesWriter(48).varint(count).varint(isListed ? firstBound : 0);
        write(writer, last);
        Location known = first;
        if (known != null && count > 1) {
            write(writer, known);
        }
        return writer.toBytes();
    }

    private static void write(BytesWriter writer, Location place) {
        writer.varint(place.sequence).varint(place.sequence - place.block).varint(place.size);
    }

    private static Location place(BytesReader reader) {
        long sequence = reader.varint();
        return new Location(sequence, sequence - reader.varint(), reader.varint());
    }
}
