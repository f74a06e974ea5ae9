package io.tidemark.stream.state.consumer;

import static io.tidemark.stream.state.table.StreamTables.CONSUMERS;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.state.table.StreamTables;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Messages that reached a consumer's {@code max_deliver} without being settled. They are no longer pending, but
 * interest and work queue retention still keep them. Each has one row; the in-memory fields are a cache. Not
 * thread-safe.
 */
public final class ExhaustedMessages {
    private final int stream;
    /** The lowest exhausted sequence of each consumer that has any. */
    private final TreeMap<String, Long> lowest = new TreeMap<>();

    /** A lower bound across all consumers, so that a removal below the bound need not check each consumer. */
    private long lowestOfAll;

    public ExhaustedMessages(int stream) {
        this.stream = stream;
    }

    public void open(Reads reads, Iterable<String> consumers) {
        lowest.clear();
        lowestOfAll = 0;
        consumers.forEach(consumer -> find(reads, consumer, 0));
    }

    private void find(Reads reads, String consumer, long from) {
        List<Long> next = between(reads, consumer, from, Long.MAX_VALUE, 1);
        if (next.isEmpty()) {
            lowest.remove(consumer);
        } else {
            lowest.put(consumer, next.get(0));
        }
    }

    public void add(WriteBatch batch, String consumer, long sequence) {
        batch.put(CONSUMERS, ConsumerTables.exhaustedKey(stream, consumer, sequence), Bytes.EMPTY);
        lowest.merge(consumer, sequence, Math::min);
        lowestOfAll = Math.min(lowestOfAll, sequence);
    }

    public boolean holds(Reads reads, String consumer, long sequence) {
        return first(consumer) <= sequence
                && reads.get(CONSUMERS, ConsumerTables.exhaustedKey(stream, consumer, sequence)) != null;
    }

    /** The consumer's lowest exhausted sequence; {@link Long#MAX_VALUE} if there is none. */
    public long first(String consumer) {
        return lowest.getOrDefault(consumer, Long.MAX_VALUE);
    }

    /** Handles a late ack: removes and returns up to {@code limit} exhausted sequences in the range. */
    public List<Long> settle(WriteBatch batch, String consumer, long first, long last, int limit) {
        if (first(consumer) > last) {
            return List.of();
        }
        List<Long> settled = between(batch, consumer, first, last, limit);
        settled.forEach(sequence -> batch.delete(CONSUMERS, ConsumerTables.exhaustedKey(stream, consumer, sequence)));
        if (settled.contains(lowest.get(consumer))) {
            find(batch, consumer, settled.get(settled.size() - 1) + 1);
        }
        return settled;
    }

    /** Removes the rows below the stream's new first sequence. */
    public void trim(WriteBatch batch, long firstSequence) {
        if (firstSequence <= lowestOfAll) {
            return;
        }
        List<String> behind = lowest.entrySet().stream()
                .filter(each -> each.getValue() < firstSequence)
                .map(Map.Entry::getKey)
                .toList();
        for (String consumer : behind) {
            drop(batch, consumer, first(consumer), firstSequence);
            find(batch, consumer, firstSequence);
        }
        lowestOfAll = lowest.values().stream().min(Long::compare).orElse(Long.MAX_VALUE);
    }

    /** Removes the rows of a consumer that was reset or deleted. */
    public void forget(WriteBatch batch, String consumer) {
        Long first = lowest.remove(consumer);
        if (first != null) {
            drop(batch, consumer, first, Long.MAX_VALUE);
        }
    }

    private void drop(WriteBatch batch, String consumer, long first, long end) {
        StreamTables.deleteRows(
                batch,
                CONSUMERS,
                ConsumerTables.exhaustedKey(stream, consumer, first),
                ConsumerTables.exhaustedKey(stream, consumer, end));
    }

    /** Up to {@code limit} exhausted sequences between two sequences (inclusive). */
    List<Long> between(Reads reads, String consumer, long first, long last, int limit) {
        List<Long> found = new ArrayList<>();
        Bytes from = ConsumerTables.exhaustedKey(stream, consumer, first);
        Bytes end = ConsumerTables.exhaustedKey(stream, consumer, last == Long.MAX_VALUE ? last : last + 1);
        try (Cursor cursor = reads.scan(CONSUMERS, from, end)) {
            while (found.size() < limit && cursor.next()) {
                found.add(ConsumerTables.firstSequenceOf(cursor.key()));
            }
        }
        return found;
    }
}
