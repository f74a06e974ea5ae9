package io.tidemark.stream.state;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.StorageException;
import io.tidemark.stream.command.StreamCommand.Configure;
import io.tidemark.stream.model.StreamState;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamTemplate;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.consumer.ConsumerReader;
import io.tidemark.stream.state.consumer.ConsumerSnapshot;
import io.tidemark.stream.state.read.MessageCursor;
import io.tidemark.stream.state.read.StreamReader;
import io.tidemark.stream.state.table.BlockInfo;
import io.tidemark.stream.state.table.BlockLog;
import io.tidemark.stream.state.table.ChainRow;
import io.tidemark.stream.state.table.GroupRows;
import io.tidemark.stream.state.table.ReadBlocks;
import io.tidemark.stream.state.table.StreamTables;
import io.tidemark.stream.state.table.Totals;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads one stream of a replica without a leader, for recoveries and offline backups. Not thread-safe. */
public record StoredStream(Reads content, int number) {
    /** A range of sequences, inclusive. */
    public record Span(long first, long last) {}

    /** Receives messages in ascending order. */
    public interface MessageSink {
        void accept(StoredMessage message) throws IOException;
    }

    /** The streams that have rows in the content. */
    public static List<StoredStream> all(Reads content) {
        List<StoredStream> streams = new ArrayList<>();
        for (Bytes from = StreamTables.prefix(GroupRows.STREAM + 1); from != null; ) {
            try (Cursor rows = content.scan(StreamTables.STATE, from, null)) {
                if (!rows.next()) {
                    break;
                }
                int number = new BytesReader(rows.key()).i32();
                streams.add(new StoredStream(content, number));
                from = StreamTables.prefix(number).prefixEnd();
            }
        }
        return streams;
    }

    /** The highest meta revision at which the content's group has dropped a stream. */
    public static long droppedAtRevision(Reads content) {
        return GroupRows.droppedAtRevision(content);
    }

    /** The last applied config; null if there was none. */
    public @Nullable Configure configured() {
        return StreamTables.configured(content, number);
    }

    /** The config as a backup records it. */
    public StreamConfig shownConfig() {
        return ChainRow.shown(
                content,
                number,
                StreamTemplate.ownedBy("", Objects.requireNonNull(configured()).config()));
    }

    /** Whether the stream has moved to a group of its own, so that this copy is frozen. */
    public boolean hasLeft() {
        return GroupSplit.isDone(content, number);
    }

    /** The highest meta revision that the stream or its consumers have applied. */
    public long metaRevision() {
        return Math.max(Totals.read(content, number).metaRevision, new ConsumerReader(content, number).revision());
    }

    /** The state without the first message's time, which would need a block. */
    public StreamState totals() {
        return Totals.read(content, number).state(0);
    }

    /** The consumers, without their pending deliveries. */
    public List<ConsumerSnapshot> consumers() {
        ConsumerReader reader = new ConsumerReader(content, number);
        return reader.ids().stream()
                .map(reader::outline)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Passes all readable messages to the sink, and returns the sequences that can't be read. */
    public List<Span> read(MessageSink sink) throws IOException {
        List<Span> unreadable = new ArrayList<>();
        StreamState totals = totals();
        long next = Math.max(1, totals.firstSequence());
        while (next <= totals.lastSequence()) {
            try (MessageCursor messages = reader().scan(SubjectFilter.ALL, next)) {
                while (messages.next()) {
                    StoredMessage message = messages.message();
                    sink.accept(message);
                    next = message.sequence() + 1;
                }
                break;
            } catch (StorageException | IllegalStateException e) {
                next = skipDamage(next, totals.lastSequence(), sink, unreadable);
            }
        }
        return unreadable;
    }

    /** A scan may fail on a block that it only passes, so this reads the next message alone. Returns where to go on. */
    private long skipDamage(long from, long last, MessageSink sink, List<Span> unreadable) throws IOException {
        BlockLog blocks = BlockLog.reading(number, Totals.read(content, number), ReadBlocks.NONE);
        long first = from;
        long end = from;
        try {
            first = blocks.nextLive(content, from);
            if (first == 0) {
                return last + 1;
            }
            BlockInfo block = Objects.requireNonNull(blocks.holding(content, first));
            end = block.previousLive(block.firstSequence() + block.count() - 1);
            StoredMessage message = reader().find(first);
            if (message != null) {
                sink.accept(message);
            }
            return first + 1;
        } catch (StorageException | IllegalStateException e) {
            end = Math.max(first, end);
            boolean continues = !unreadable.isEmpty()
                    && unreadable.get(unreadable.size() - 1).last() + 1 == first;
            unreadable.add(new Span(
                    continues ? unreadable.remove(unreadable.size() - 1).first() : first, end));
            return end + 1;
        }
    }

    private StreamReader reader() {
        return StreamReader.forClients(content, number, ReadBlocks.NONE, true);
    }
}
