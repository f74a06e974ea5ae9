package io.tidemark.stream.state;

import io.tidemark.raft.AppliedEntry;
import io.tidemark.raft.Outcome;
import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.Reads;
import io.tidemark.storage.Table;
import io.tidemark.storage.WriteBatch;
import io.tidemark.storage.memory.MemoryStore;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.ProposerId;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamReply.FrameApplied;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import io.tidemark.stream.model.ZoneOffsets;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.read.MessageCursor;
import io.tidemark.stream.state.read.StreamReader;
import io.tidemark.stream.state.table.ReadBlocks;
import io.tidemark.stream.state.table.StreamTables;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** A stream's state machine on a memory store, one entry per command. */
public final class StreamHarness {
    public static final int STREAM = 7;
    public static final long START_NANOS = 1_700_000_000_000_000_000L;
    public static final long SECOND = 1_000_000_000L;

    private static final List<Table> TABLES = Stream.concat(
                    StreamTables.MESSAGE_TABLES.stream(), Stream.of(StreamTables.CONSUMERS))
            .toList();

    public final GroupStore store = new MemoryStore().open("group");
    public final List<StreamEffect> effects = new ArrayList<>();
    /** The rows that the last command touched. */
    public final VisitedRows rows = new VisitedRows();

    private final int maxRemoved;
    private StreamStateMachine machine;
    private final ProposerId proposer = new ProposerId(0xabcdefL, 1, 1);
    private long index;
    private long number;
    private long metaRevision;
    private boolean freeNeeded;
    public long timeNanos = START_NANOS;
    public ApplyVersion applyVersion = ApplyVersion.CURRENT;

    public StreamHarness() {
        this(10_000);
    }

    /** @param maxRemoved how many messages one command removes */
    public StreamHarness(int maxRemoved) {
        this.maxRemoved = maxRemoved;
        machine = new StreamStateMachine(maxRemoved);
        machine.open(store);
    }

    public StreamReply apply(StreamCommand command) {
        return apply(command, Proposals.entry(STREAM, command, () -> timeNanos).zones());
    }

    /** Applies the command as proposed by a leader whose JVM knows these zones. */
    StreamReply apply(StreamCommand command, List<ZoneOffsets> zones) {
        return apply(new Position(index + 1, 1, 1, timeNanos), new StreamEntry(STREAM, command, applyVersion, zones));
    }

    /** Runs the due actions and supplies the requested time zones, as the stream's leader does. */
    StreamReply runDue() {
        StreamReply reply = apply(new StreamCommand.Maintain(10_000));
        return neededZones().isEmpty() ? reply : apply(new StreamCommand.Maintain(10_000, neededZones()));
    }

    /** The time zones that the last command requested. */
    List<String> neededZones() {
        return effects.stream()
                .filter(StreamEffect.ZoneNeeded.class::isInstance)
                .map(effect -> ((StreamEffect.ZoneNeeded) effect).zone())
                .toList();
    }

    StreamReply apply(Position position, StreamEntry entry) {
        index = position.index();
        rows.take();
        AppliedEntry<StreamReply, StreamEffect> applied =
                AppliedEntry.of(machine, rows.counting(store), position, List.of(entry));
        Outcome<StreamReply, StreamEffect> outcome = applied.outcomes().get(0);
        store.write(VisitedRows.counted(applied.batch()));
        effects.clear();
        effects.addAll(outcome.effects());
        freeNeeded |= effects.contains(new StreamEffect.MaintenanceNeeded(STREAM));
        return outcome.reply();
    }

    public FrameOutcome frame(FrameOperation operation) {
        StreamCommand.Frame frame = nextFrame(operation);
        return ((FrameApplied) apply(frame)).outcome();
    }

    public StreamCommand.Frame nextFrame(FrameOperation operation) {
        return new StreamCommand.Frame(proposer, ++number, 4, timeNanos + 600 * SECOND, operation);
    }

    public StreamCommand.Configure nextConfigure(StreamConfig config) {
        return new StreamCommand.Configure("id", config, START_NANOS, ++metaRevision);
    }

    public StreamCommand.PutConsumer nextConsumer(ConsumerConfig config) {
        return new StreamCommand.PutConsumer(config.name(), config, START_NANOS, ++metaRevision);
    }

    public StreamCommand.RemoveConsumer nextRemoval(String consumerId) {
        return new StreamCommand.RemoveConsumer(consumerId, ++metaRevision);
    }

    public FrameOutcome.Appended append(MessageBlock block) {
        return (FrameOutcome.Appended) frame(new FrameOperation.Append(block));
    }

    /** Repeats the purge until nothing is left, as real callers do. Returns how many messages were removed. */
    public long purge(FrameOperation.Purge purge) {
        long count = 0;
        for (FrameOperation.Purge next = purge; next != null; ) {
            FrameOutcome.Purged purged = (FrameOutcome.Purged) frame(next);
            count += purged.count();
            next = purged.rest();
        }
        return count;
    }

    /** Frees the remaining messages, as the stream's leader does. */
    public void free() {
        while (freeNeeded) {
            freeNeeded = false;
            apply(new StreamCommand.Maintain(maxRemoved));
        }
    }

    public void reopen() {
        machine = new StreamStateMachine(maxRemoved);
        machine.open(store);
    }

    public StreamReader reader() {
        return new StreamReader(store, STREAM);
    }

    /** The store, for reads that {@link #rows} counts from now on. */
    public Reads counted() {
        rows.take();
        return rows.counting(store).batch();
    }

    /** Appends one block. */
    public void publish(int count, IntFunction<String> subjectOf) {
        MessageBlock.Builder block = new MessageBlock.Builder(64);
        for (int i = 0; i < count; i++) {
            block.add(Bytes.utf8(subjectOf.apply(i)), Bytes.EMPTY, Bytes.utf8("x"));
        }
        append(block.build());
    }

    public void configure(String... options) {
        apply(nextConfigure(
                Configs.parse(Stream.concat(Stream.of("S"), Stream.of(options)).toList())));
    }

    /** The first sequence that a scan finds; 0 if there is none. */
    static long nextSequence(StreamReader reader, SubjectFilter filter, long from) {
        try (MessageCursor messages = reader.scan(filter, from)) {
            return messages.next() ? messages.message().sequence() : 0;
        }
    }

    /** The sequences that a client can read. */
    public List<Long> visible() {
        List<Long> sequences = new ArrayList<>();
        try (MessageCursor messages =
                StreamReader.forClients(store, STREAM, ReadBlocks.NONE, true).scan(SubjectFilter.ALL, 1)) {
            while (messages.next()) {
                sequences.add(messages.message().sequence());
            }
        }
        return sequences;
    }

    /** All rows of all tables. */
    public String dump() {
        return dump(store);
    }

    static String dump(GroupStore store) {
        StringBuilder rows = new StringBuilder();
        for (Table table : TABLES) {
            try (Cursor cursor = store.scan(table, Bytes.EMPTY, null)) {
                while (cursor.next()) {
                    rows.append(table.name())
                            .append(' ')
                            .append(java.util.HexFormat.of()
                                    .formatHex(cursor.key().toArray()))
                            .append(" = ")
                            .append(java.util.HexFormat.of()
                                    .formatHex(cursor.value().toArray()))
                            .append('\n');
                }
            }
        }
        return rows.toString();
    }

    /** A copy of all rows, opened by another state machine. */
    StreamHarness copy() {
        StreamHarness copy = new StreamHarness(maxRemoved);
        WriteBatch batch = copy.store.batch();
        for (Table table : TABLES) {
            try (Cursor cursor = store.scan(table, Bytes.EMPTY, null)) {
                while (cursor.next()) {
                    batch.put(table, cursor.key(), cursor.value());
                }
            }
        }
        copy.store.write(batch);
        copy.reopen();
        return copy;
    }
}
