package io.tidemark.stream;

import io.tidemark.raft.Group;
import io.tidemark.raft.GroupListener;
import io.tidemark.raft.Leadership;
import io.tidemark.raft.Outcome;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.Position;
import io.tidemark.storage.View;
import io.tidemark.stream.LocalStreams.LeaderWatcher;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.leader.StepDownReason;
import io.tidemark.stream.leader.StreamLeader;
import io.tidemark.stream.leader.context.BlockCache;
import io.tidemark.stream.leader.desired.DesiredStream;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfig.Storage;
import io.tidemark.stream.state.GroupSplit;
import io.tidemark.stream.state.read.StreamReader;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One Raft group on this node. Dispatches the group's events to its streams, which can be added and removed while the
 * group runs.
 */
final class HostedGroup implements GroupListener<StreamReply, StreamEffect> {
    private static final Logger LOG = LoggerFactory.getLogger(HostedGroup.class);

    /**
     * In a group with more streams than this, idle streams start only after the other groups' elections have had the
     * CPU.
     */
    private static final int STARTED_AT_ONCE = 32;

    private static final long ELECTIONS_NANOS = 750_000_000L;

    private final String name;
    private final GroupRuntime runtime;
    private final BlockCache blocks;
    private final SourcePageBudget pages;
    private final StoreUsage usage;
    private final LeaderWatcher watcher;
    private final Map<Integer, HostedStream> streams = new ConcurrentSkipListMap<>();

    /** For each stream that is leaving the group, a future that completes once this replica has applied the split. */
    private final Map<Integer, CompletableFuture<Void>> departures = new ConcurrentHashMap<>();

    /** Each stream's storage usage as of the last query; owned by the querying thread. */
    private final Map<Integer, ReplicaUsage> held = new TreeMap<>();
    /** Streams whose size may have changed since it was last read. */
    private final Set<Integer> changed = ConcurrentHashMap.newKeySet();

    private volatile @Nullable Group<StreamEntry, StreamReply> group;
    /** True from the first sign of leadership. Entries applied from then on are passed to the stream leaders. */
    private volatile boolean isLeading;
    /** True once the group is being stopped here: Raft may still elect a member that is about to stop. */
    private volatile boolean isOver;

    HostedGroup(
            String name,
            Set<Integer> streams,
            GroupRuntime runtime,
            BlockCache blocks,
            SourcePageBudget pages,
            StoreUsage usage,
            LeaderWatcher watcher) {
        this.name = name;
        this.runtime = runtime;
        this.blocks = blocks;
        this.pages = pages;
        this.usage = usage;
        this.watcher = watcher;
        streams.forEach(stream -> this.streams.put(stream, hosted(stream)));
    }

    private HostedStream hosted(int number) {
        return new HostedStream(
                number,
                runtime,
                blocks,
                pages,
                (command, propose) -> usage.guard(
                        this,
                        number,
                        command,
                        () -> propose.apply(usage.withRoom(this, number, command)),
                        StreamReply.Refused::new));
    }

    Set<Integer> streams() {
        return streams.keySet();
    }

    /** Ignored if the stream isn't in this group (any more). */
    void desired(int number, DesiredStream desired) {
        HostedStream stream = streams.get(number);
        if (stream != null) {
            stream.desired(desired);
        }
    }

    /** Passes the stream's leader to {@code use} on the leader's thread, or null if this node isn't the leader. */
    void withLeader(int number, Consumer<@Nullable StreamLeader> use) {
        HostedStream stream = streams.get(number);
        if (stream == null) {
            use.accept(null);
        } else {
            stream.withLeader(use);
        }
    }

    /** False if the stream is known not to use interest retention. */
    boolean mayRetainByInterest(int number) {
        HostedStream stream = streams.get(number);
        return stream == null || stream.mayRetainByInterest();
    }

    /** Null until the group is attached. */
    @Nullable
    Group<StreamEntry, StreamReply> group() {
        return group;
    }

    /** Creates the streams' leaders if this node leads the group. */
    synchronized void attach(Group<StreamEntry, StreamReply> attached) {
        group = attached;
        changed.addAll(streams.keySet());
        leadIfElected(List.copyOf(streams.values()));
    }

    /** Adds a stream to the group. */
    void add(int number) {
        join(hosted(number), number);
        Group<StreamEntry, StreamReply> attached = group;
        Leadership known = attached == null ? null : attached.leadership();
        if (known != null && (known.isLeader() || known.leader() != null)) {
            watcher.leads(number, known.isLeader() ? null : known.leader());
        }
    }

    private synchronized void join(HostedStream added, int number) {
        streams.put(number, added);
        changed.add(number);
        leadIfElected(List.of(added));
    }

    /** Removes a deleted stream; the group keeps running. */
    void remove(int number) {
        end(number, HostedStream::deleted);
    }

    /** Removes a stream that has moved to its own group. */
    void left(int number) {
        end(number, HostedStream::follow);
        CompletableFuture<Void> departure = departures.remove(number);
        if (departure != null) {
            departure.complete(null);
        }
    }

    private synchronized void end(int number, Consumer<HostedStream> stop) {
        HostedStream stream = streams.remove(number);
        changed.add(number);
        if (stream != null) {
            stop.accept(stream);
        }
    }

    /**
     * Completes once this replica has applied the stream's split from the group. After that, this group no longer
     * changes the stream.
     */
    CompletableFuture<Void> departure(int stream) {
        CompletableFuture<Void> departure = departures.computeIfAbsent(stream, number -> new CompletableFuture<>());
        lookForDepartures();
        return departure;
    }

    private void lookForDepartures() {
        Group<StreamEntry, StreamReply> attached = group;
        if (attached != null && !departures.isEmpty()) {
            try (View view = attached.localView()) {
                departures.forEach((stream, departure) -> {
                    if (GroupSplit.isDone(view, stream)) {
                        departure.complete(null);
                    }
                });
            }
        }
    }

    private void leadIfElected(List<HostedStream> led) {
        Group<StreamEntry, StreamReply> attached = group;
        if (isLeading && !isOver && attached != null) {
            led.forEach(stream -> stream.lead(attached));
            if (led.size() <= STARTED_AT_ONCE) {
                startInTurn(led.iterator());
            } else {
                runtime.later(ELECTIONS_NANOS, () -> startInTurn(led.iterator()));
            }
        }
    }

    /**
     * Starts the leaders one at a time, so that a stream that a client is waiting for doesn't queue behind thousands of
     * idle ones.
     */
    private static void startInTurn(Iterator<HostedStream> rest) {
        if (rest.hasNext()) {
            rest.next().withLeader(started -> startInTurn(rest));
        }
    }

    /**
     * Prepares for another member to serve the streams' consumers. Completes once the log holds the state that the next
     * leader needs.
     */
    CompletableFuture<?> prepareStepDown(StepDownReason why) {
        return CompletableFuture.allOf(streams.values().stream()
                .map(stream -> stream.prepareStepDown(why))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Stops the streams' leaders, because the group is stopping on this node. */
    void detach() {
        isOver = true;
        end(HostedStream::follow);
    }

    /** Called when the group's streams were deleted. */
    void deleted() {
        isOver = true;
        end(HostedStream::deleted);
    }

    private synchronized void end(Consumer<HostedStream> stop) {
        isLeading = false;
        streams.values().forEach(stop);
    }

    /** See {@link HostedStream#confirm}. */
    void confirm(long metaRevision) {
        streams.values().forEach(stream -> stream.confirm(metaRevision));
    }

    /** Null if the stream isn't configured here yet. Calls of this method and {@link #held} must not overlap. */
    @Nullable
    Storage storage(int stream) {
        if (!held.containsKey(stream)) {
            held();
        }
        ReplicaUsage known = held.get(stream);
        return known == null ? null : known.storage();
    }

    /** The storage usage of each local stream replica, leader or not, by stream number. One thread at a time. */
    Map<Integer, ReplicaUsage> held() {
        Group<StreamEntry, StreamReply> attached = group;
        if (attached == null || isOver) {
            return Map.of();
        }
        List<Integer> looked = List.copyOf(changed);
        if (!looked.isEmpty()) {
            looked.forEach(changed::remove); // before reading: a change during the read is picked up next time
            held.keySet().retainAll(streams.keySet());
            look(looked, attached);
        }
        return held;
    }

    private void look(List<Integer> numbers, Group<StreamEntry, StreamReply> attached) {
        try (View view = attached.localView()) {
            numbers.stream()
                    .filter(streams::containsKey)
                    .forEach(stream -> look(stream, new StreamReader(view, stream)));
        } catch (RuntimeException e) {
            // The group is stopping or corrupt. That is reported elsewhere and must not affect other streams.
            LOG.debug("can't read a stream's storage usage group={}", name, e);
            changed.addAll(numbers);
        }
    }

    private void look(int stream, StreamReader reader) {
        ReplicaUsage before = held.get(stream);
        StreamConfig config = before == null ? reader.config() : null;
        Storage storage = before != null ? before.storage() : config == null ? null : config.storage();
        if (storage != null) {
            long staged = reader.stagedBytes();
            long deadLetters = reader.deadLetterBytes();
            held.put(stream, new ReplicaUsage(storage, reader.bytes() + staged, deadLetters));
            if (staged + deadLetters > 0) {
                changed.add(stream); // These bytes can be freed without an effect.
            }
        }
    }

    // ---- group events

    @Override
    public void applied(Position position, List<Outcome<StreamReply, StreamEffect>> outcomes) {
        for (Outcome<StreamReply, StreamEffect> outcome : outcomes) {
            for (StreamEffect effect : outcome.effects()) {
                changed.add(effect.stream());
                if (effect instanceof StreamEffect.Left) {
                    left(effect.stream());
                }
            }
        }
        if (isLeading) {
            tell(outcomes);
        }
    }

    private void tell(List<Outcome<StreamReply, StreamEffect>> outcomes) {
        Map<Integer, List<StreamEffect>> effects = new TreeMap<>();
        for (Outcome<StreamReply, StreamEffect> outcome : outcomes) {
            for (StreamEffect effect : outcome.effects()) {
                effects.computeIfAbsent(effect.stream(), stream -> new ArrayList<>())
                        .add(effect);
            }
        }
        effects.forEach(this::tell);
    }

    private void tell(int number, List<StreamEffect> effects) {
        HostedStream stream = streams.get(number);
        if (stream != null) {
            stream.applied(effects);
        }
    }

    @Override
    public void leading(long term) {
        if (!isOver) {

            elected();
            streams.keySet().forEach(stream -> watcher.leads(stream, null));
        }
    }

    private synchronized void elected() {
        isLeading = true;
        leadIfElected(List.copyOf(streams.values()));
    }

    @Override
    public void following(long term, @Nullable PeerId leader) {
        if (leader != null) {
            streams.keySet().forEach(stream -> watcher.leads(stream, leader));
        }
        if (isLeading) {
            end(HostedStream::follow);
        }
    }

    @Override
    public void replaced() {
        changed.addAll(streams.keySet());
        lookForDepartures();
        following(0, null);
    }

    @Override
    public void failed(Throwable cause) {
        LOG.error("group stopped group={}", name, cause);
        following(0, null);
    }
}
