package io.tidemark.stream.state.table;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.model.message.HeaderBlock;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.message.StoredMessage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The queues of dead letters that a stream's consumers send to other streams. The entry that terminates or exhausts a
 * message also stores a copy here. The copy stays until the target stream has stored it, even if the original message
 * is removed.
 *
 * <pre>
 *   key                                           value
 *   stream (4), 0x00                              the last number assigned (8)
 *   stream (4), name of the target, 0x00, 0 (8)   queued messages (8), bytes (8), lower bound of the numbers (8)
 *   stream (4), name of the target, 0x00, number  MessageBlock of one message
 * </pre>
 */
public final class DeadLetters {
    private static final String HEADER = "Dead-Letter-";
    private static final long NANOS_PER_SECOND = 1_000_000_000L;
    public static final Bounds MAX_WAITING = new Bounds(100_000, 1L << 30);
    /** The most dead letters dropped per added one. State from an older build may far exceed the bounds. */
    private static final int MAX_LOST = 1_000;

    private DeadLetters() {}

    /**
     * Why and when a message was dead-lettered, and after how many deliveries.
     *
     * @param atNanos the log time, since the epoch
     */
    public record DeadLetterInfo(String stream, String consumer, String reason, int deliveries, long atNanos) {}

    /** The limits of one target's queue. Beyond them, the oldest dead letters are dropped. */
    public record Bounds(long messages, long bytes) {}

    /** @param first a lower bound of the queued numbers, so that scans skip the deleted rows */
    private record Waiting(long messages, long bytes, long first) {
        private Waiting with(Bytes copy) {
            return new Waiting(messages + 1, bytes + copy.size(), first);
        }

        private Waiting without(long number, Bytes copy) {
            return new Waiting(messages - 1, bytes - copy.size(), number + 1);
        }

        private boolean exceeds(Bounds bounds) {
            return messages > bounds.messages || bytes > bounds.bytes;
        }
    }

    public static MessageBlock copy(StoredMessage message, DeadLetterInfo why) {
        return new MessageBlock.Builder(
                        256 + message.headers().size() + message.payload().size())
                .add(Bytes.utf8(message.subject()), headers(message, why), message.payload())
                .build();
    }

    /** Returns the number of older dead letters dropped to make room. */
    public static int add(WriteBatch batch, int stream, String target, MessageBlock copy, Bounds bounds) {
        Waiting waiting = waiting(batch, stream, target).with(copy.bytes());
        put(batch, stream, target, copy.bytes());
        long fewest = waiting.messages - MAX_LOST;
        Waiting left = waiting.exceeds(bounds)
                ? drop(
                        batch,
                        stream,
                        target,
                        waiting,
                        Long.MAX_VALUE - 1,
                        now -> now.exceeds(bounds) && now.messages > fewest)
                : waiting;
        write(batch, stream, target, left);
        return (int) (waiting.messages - left.messages);
    }

    /**
     * Deletes the oldest dead letters up to {@code lastNumber}, while {@code isTooMuch} holds. Returns the remainder.
     */
    private static Waiting drop(
            WriteBatch batch,
            int stream,
            String target,
            Waiting waiting,
            long lastNumber,
            Predicate<Waiting> isTooMuch) {
        Waiting left = waiting;
        List<Bytes> gone = new ArrayList<>();
        try (Cursor oldest = scan(batch, stream, target, waiting.first, lastNumber)) {
            while (isTooMuch.test(left) && oldest.next()) {
                left = left.without(number(oldest.key()), oldest.value());
                gone.add(oldest.key());
            }
        }
        gone.forEach(key -> batch.delete(StreamTables.DEAD_LETTERS, key));
        return left;
    }

    private static void put(WriteBatch batch, int stream, String target, Bytes copy) {
        Bytes last = batch.get(StreamTables.DEAD_LETTERS, lastNumberKey(stream));
        long number = (last == null ? 0 : new BytesReader(last).i64()) + 1;
        batch.put(
                StreamTables.DEAD_LETTERS,
                lastNumberKey(stream),
                new BytesWriter(8).i64(number).toBytes());
        batch.put(StreamTables.DEAD_LETTERS, key(stream, target, number), copy);
    }

    /** Reads the queue's summary row, or counts the queue if there is none: older builds wrote no summary. */
    private static Waiting waiting(Reads reads, int stream, String target) {
        Bytes row = reads.get(StreamTables.DEAD_LETTERS, key(stream, target, 0));
        if (row != null) {
            return waiting(row);
        }
        Waiting waiting = new Waiting(0, 0, 1);
        try (Cursor cursor = scan(reads, stream, target, 1, Long.MAX_VALUE - 1)) {
            while (cursor.next()) {
                waiting = waiting.with(cursor.value());
            }
        }
        return waiting;
    }

    private static Waiting waiting(Bytes row) {
        BytesReader reader = new BytesReader(row);
        return new Waiting(reader.i64(), reader.i64(), reader.i64());
    }

    /** Writes the queue's summary row, even for an empty queue, so that the next scan skips the deleted rows. */
    private static void write(WriteBatch batch, int stream, String target, Waiting waiting) {
        batch.put(
                StreamTables.DEAD_LETTERS,
                key(stream, target, 0),
                new BytesWriter(24)
                        .i64(waiting.messages)
                        .i64(waiting.bytes)
                        .i64(waiting.first)
                        .toBytes());
    }

    private static Bytes headers(StoredMessage message, DeadLetterInfo why) {
        Bytes headers = HeaderBlock.without(message.headers(), name -> name.startsWith(HEADER));
        headers = HeaderBlock.with(headers, HEADER + "Stream", why.stream());
        headers = HeaderBlock.with(headers, HEADER + "Consumer", why.consumer());
        headers = HeaderBlock.with(headers, HEADER + "Sequence", Long.toString(message.sequence()));
        headers = HeaderBlock.with(headers, HEADER + "Deliveries", Integer.toString(why.deliveries()));
        headers = HeaderBlock.with(headers, HEADER + "Reason", why.reason());
        Instant at = Instant.ofEpochSecond(why.atNanos() / NANOS_PER_SECOND, why.atNanos() % NANOS_PER_SECOND);
        return HeaderBlock.with(headers, HEADER + "Time", at.toString());
    }

    /** Removes the dead letters up to this number, which the target has stored. */
    public static void remove(WriteBatch batch, int stream, String target, long lastNumber) {
        Waiting waiting = waiting(batch, stream, target);
        write(batch, stream, target, drop(batch, stream, target, waiting, lastNumber, left -> true));
    }

    /** Moves a dead letter that the target refused to the end of the queue. */
    public static void putBehind(WriteBatch batch, int stream, String target, long number) {
        Bytes key = key(stream, target, number);
        Bytes copy = batch.get(StreamTables.DEAD_LETTERS, key);
        if (copy != null) {
            Waiting waiting = waiting(batch, stream, target);
            batch.delete(StreamTables.DEAD_LETTERS, key);
            put(batch, stream, target, copy);
            long first;
            try (Cursor oldest = scan(batch, stream, target, waiting.first, Long.MAX_VALUE - 1)) {
                oldest.next();
                first = number(oldest.key());
            }
            write(batch, stream, target, new Waiting(waiting.messages, waiting.bytes, first));
        }
    }

    public static long waitingBytes(Reads reads, int stream) {
        return targets(reads, stream).stream()
                .mapToLong(target -> waiting(reads, stream, target).bytes)
                .sum();
    }

    /** The names of the target streams that have queued dead letters. */
    public static List<String> targets(Reads reads, int stream) {
        List<String> targets = new ArrayList<>();
        Bytes all = StreamTables.prefix(stream);
        Bytes from = new BytesWriter(5).i32(stream).u8(1).toBytes();
        while (true) {
            try (Cursor cursor = reads.scan(StreamTables.DEAD_LETTERS, from, all.prefixEnd())) {
                if (!cursor.next()) {
                    return targets;
                }
                Bytes key = cursor.key();
                Bytes target = key.slice(4, key.size() - 9);
                boolean isEmpty = number(key) == 0 && waiting(cursor.value()).messages == 0;
                if (!isEmpty) {
                    targets.add(target.utf8());
                }
                from = key(stream, target.utf8() + "\u0001", 0);
            }
        }
    }

    /**
     * A page of one target's queue, oldest first.
     *
     * @param numbers ascending; empty if the queue is empty
     */
    public record Page(List<SequenceRange> numbers, MessageBlock messages) {}

    /** Reads at most {@code maxBytes}, but at least one message. Numbers below {@code from} are already removed. */
    public static Page page(Reads reads, int stream, String target, long from, int maxBytes) {
        MessageBlock.Builder builder = new MessageBlock.Builder(maxBytes / 4);
        List<SequenceRange> numbers = new ArrayList<>();
        Bytes row = reads.get(StreamTables.DEAD_LETTERS, key(stream, target, 0));
        long first = row == null ? from : Math.max(from, waiting(row).first);
        try (Cursor cursor = scan(reads, stream, target, first, Long.MAX_VALUE - 1)) {
            while (cursor.next()
                    && (numbers.isEmpty() || builder.size() + cursor.value().size() <= maxBytes)) {
                long number = number(cursor.key());
                MessageBlock.Walk walk = MessageBlock.parse(cursor.value()).walk();
                walk.next();
                builder.addRecord(walk.record());
                numbers.add(new SequenceRange(number, number));
            }
        }
        return new Page(numbers, builder.build());
    }

    /** Scans a target's queue between two numbers (inclusive). */
    private static Cursor scan(Reads reads, int stream, String target, long first, long last) {
        return reads.scan(StreamTables.DEAD_LETTERS, key(stream, target, first), key(stream, target, last + 1));
    }

    private static long number(Bytes key) {
        return new BytesReader(key.slice(key.size() - 8, key.size())).i64();
    }

    private static Bytes lastNumberKey(int stream) {
        return new BytesWriter(5).i32(stream).u8(0).toBytes();
    }

    private static Bytes key(int stream, String target, long number) {
        Bytes name = Bytes.utf8(target);
        return new BytesWriter(13 + name.size())
                .i32(stream)
                .bytes(name)
                .u8(0)
                .i64(number)
                .toBytes();
    }
}
