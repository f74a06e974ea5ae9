package io.tidemark.stream.state;

import io.tidemark.raft.Outcome;
import io.tidemark.raft.Position;
import io.tidemark.raft.ReplicaExtent;
import io.tidemark.raft.ReplicatedStateMachine;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.Reads;
import io.tidemark.storage.StorageException;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamCodec;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamCommand.Configure;
import io.tidemark.stream.command.StreamCommand.Drop;
import io.tidemark.stream.command.StreamCommand.Leave;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.state.table.GroupRows;
import io.tidemark.stream.state.table.StreamTables;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The Raft state machine of a stream group: dispatches each command to the stream that the entry names. */
public final class StreamStateMachine implements ReplicatedStateMachine<StreamEntry, StreamReply, StreamEffect> {
    private static final int MAX_REMOVED = 10_000;

    /**
     * One group's caches may use the maximum heap size divided by this value. The usual 16 groups then use an eighth of
     * the heap.
     */
    private static final int HEAP_SHARE = 128;

    private final OpenStreams streams;
    private @Nullable GroupStore store;

    public StreamStateMachine() {
        this(MAX_REMOVED);
    }

    /** @param maxRemoved the maximum number of messages that one command removes; must be equal on all replicas */
    public StreamStateMachine(int maxRemoved) {
        streams = new OpenStreams(maxRemoved, Runtime.getRuntime().maxMemory() / HEAP_SHARE);
    }

    @Override
    public StreamEntry decode(Bytes bytes) {
        return StreamCodec.decodeEntry(bytes);
    }

    @Override
    public void open(GroupStore content) {
        store = content;
        streams.clear();
    }

    @Override
    public Outcome<StreamReply, StreamEffect> apply(Position position, StreamEntry entry, WriteBatch batch) {
        List<StreamEffect> effects = new ArrayList<>();
        StreamReply reply = apply(position, entry, batch, effects);
        return new Outcome<>(reply, effects);
    }

    @Override
    public boolean erases(StreamEntry entry, StreamReply reply) {
        return entry.command() instanceof StreamCommand.Frame frame
                && frame.operation() instanceof FrameOperation.Delete delete
                && delete.erase() == FrameOperation.Erase.OVERWRITE
                && reply instanceof StreamReply.FrameApplied applied
                && applied.outcome() instanceof StreamReply.FrameOutcome.Deleted;
    }

    @Override
    public Map<Integer, ReplicaExtent> extents(Reads content) {
        return ReplicaExtents.of(content);
    }

    /**
     * Halts the streams whose commands cannot be applied, identically on all replicas. Commands of other streams are
     * applied normally.
     */
    @Override
    public List<Outcome<StreamReply, StreamEffect>> refuse(
            Position position, List<StreamEntry> entries, RuntimeException cause, WriteBatch batch) {
        Map<Integer, RuntimeException> causes = causes(position, entries, cause);
        for (StreamEntry entry : entries) {
            ReplicatedStream stream = streams.find(entry.stream(), batch);
            RuntimeException own = causes.get(entry.stream());
            if (stream != null && own != null) {
                stream.stop(position, highestRevision(entries), own, entry.rules(), batch);
            }
        }
        return entries.stream()
                .map(entry -> causes.containsKey(entry.stream()) && streams.find(entry.stream(), batch) == null
                        ? notCreated(causes.get(entry.stream()))
                        : apply(position, entry, batch))
                .toList();
    }

    /** Applies each stream's commands in isolation and collects the exceptions by stream. Changes no state. */
    private Map<Integer, RuntimeException> causes(
            Position position, List<StreamEntry> entries, RuntimeException cause) {
        GroupStore content = Objects.requireNonNull(store);
        Map<Integer, List<StreamEntry>> byStream = new TreeMap<>();
        entries.forEach(entry -> byStream.computeIfAbsent(entry.stream(), number -> new ArrayList<>())
                .add(entry));
        if (byStream.size() == 1) {
            return Map.of(entries.get(0).stream(), cause);
        }
        Map<Integer, RuntimeException> causes = new TreeMap<>();
        byStream.forEach((number, own) -> {
            WriteBatch trial = content.batch();
            try {
                own.forEach(entry -> apply(position, entry, trial));
            } catch (StorageException e) {
                throw e;
            } catch (RuntimeException e) {
                causes.put(number, e);
            }
        });
        open(content);
        return causes;
    }

    private static Outcome<StreamReply, StreamEffect> notCreated(RuntimeException cause) {
        return Outcome.of(new StreamReply.Refused(JetStreamApiError.STORE_FAILED.with(cause.toString())));
    }

    private static long highestRevision(List<StreamEntry> entries) {
        return entries.stream()
                .map(StreamEntry::command)
                .filter(Configure.class::isInstance)
                .mapToLong(command -> ((Configure) command).metaRevision())
                .max()
                .orElse(0);
    }

    private StreamReply apply(Position position, StreamEntry entry, WriteBatch batch, List<StreamEffect> effects) {
        int number = entry.stream();
        StreamCommand command = entry.command();
        if (command instanceof Drop drop) {
            return drop(number, drop, batch);
        }
        ReplicatedStream stream = streams.find(number, batch);
        if (stream == null && GroupSplit.isDone(batch, number)) {
            return command instanceof Leave ? new StreamReply.Done() : new StreamReply.Left();
        }
        if (command instanceof Leave) { // even if never configured here: the new group will configure the stream
            return leave(position, number, batch, effects);
        }
        if (stream != null) {
            StreamReply reply = stream.apply(position, entry, batch, effects);
            streams.used(number, stream);
            return reply;
        }
        if (command instanceof Configure configure) {
            return create(number, configure, entry.rules(), batch, effects);
        }
        return new StreamReply.UnknownStream();
    }

    private StreamReply create(
            int number, Configure command, ApplyVersion rules, WriteBatch batch, List<StreamEffect> effects) {
        long droppedAt = GroupRows.droppedAtRevision(batch);
        if (command.metaRevision() < droppedAt) {
            return new StreamReply.Refused(JetStreamApiError.STREAM_INVALID_CONFIG.with("revision "
                    + command.metaRevision() + " is older than " + droppedAt + ", at which a stream was dropped"));
        }
        streams.create(number, command, rules, batch, effects);
        return new StreamReply.Done();
    }

    private StreamReply leave(Position position, int number, WriteBatch batch, List<StreamEffect> effects) {
        GroupSplit.note(batch, number, position.timeNanos());
        streams.remove(number);

        effects.add(new StreamEffect.Left(number));
        return new StreamReply.Done();
    }

    private StreamReply drop(int number, Drop command, WriteBatch batch) {
        streams.remove(number);
        StreamTables.deleteAll(number, batch);
        GroupRows.dropped(batch, command.metaRevision());
        return new StreamReply.Done();
    }
}
