package io.tidemark.stream;

import io.tidemark.raft.Group;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.GroupSpec;
import io.tidemark.raft.Leadership;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.Seed;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.UnavailableException.Reason;
import io.tidemark.storage.StagedRange;
import io.tidemark.storage.View;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.leader.StepDownReason;
import io.tidemark.stream.leader.context.BlockCache;
import io.tidemark.stream.leader.desired.DesiredStream;
import io.tidemark.stream.model.config.StoreLimits;
import io.tidemark.stream.model.config.StreamConfig.Storage;
import io.tidemark.stream.port.AccountQuota;
import io.tidemark.stream.state.GroupSplit;
import io.tidemark.stream.state.StreamStateMachine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The stream groups of this node: runs their leaders' services and dispatches each request to its group. Thread-safe.
 */
public final class StreamGroups implements LocalStreams {
    private final GroupRuntime runtime;
    private final BlockCache blocks = BlockCache.ofHeap();
    private final SourcePageBudget pages =
            new SourcePageBudget(Runtime.getRuntime().maxMemory() / 16);
    private final Map<GroupId, HostedGroup> groups = new ConcurrentHashMap<>();
    private final Map<Integer, HostedGroup> byStream = new ConcurrentHashMap<>();
    private final StoreUsage usage;
    private final LeaderRequests requests;
    private final List<LeaderWatcher> leaderWatchers = new CopyOnWriteArrayList<>();

    public StreamGroups(GroupRuntime runtime) {
        this(runtime, StoreLimits.UNLIMITED, () -> false, AccountQuota.UNLIMITED);
    }

    /**
     * @param limits the storage limits of this node; local leaders reject messages beyond them
     * @param diskFull whether the disk has no room for messages, in which case local leaders also reject them
     * @param accounts the quotas of the streams' accounts
     */
    public StreamGroups(GroupRuntime runtime, StoreLimits limits, BooleanSupplier diskFull, AccountQuota accounts) {
        this.runtime = runtime;
        usage = new StoreUsage(limits, diskFull, accounts, groups.values(), runtime.nowNanos());
        requests = new LeaderRequests(runtime, blocks, usage, byStream::containsKey);
    }

    /**
     * Returns the spec of a group that holds these streams. Start the group, then {@link #attach} it.
     *
     * @param initialMembers empty for a member that joins a running group
     */
    public GroupSpec<StreamEntry, StreamReply, StreamEffect> spec(
            GroupId id, String name, List<Peer> initialMembers, Set<Integer> streams) {
        return spec(id, name, initialMembers, streams, null);
    }

    /** Returns the spec of a new group for a stream that is split off from the group {@code former}. */
    public GroupSpec<StreamEntry, StreamReply, StreamEffect> specApart(
            GroupId id, String name, List<Peer> initialMembers, int stream, GroupId former) {
        return spec(id, name, initialMembers, Set.of(stream), new SplitSeed(former, stream));
    }

    private GroupSpec<StreamEntry, StreamReply, StreamEffect> spec(
            GroupId id, String name, List<Peer> initialMembers, Set<Integer> streams, @Nullable Seed seed) {
        HostedGroup hosted = new HostedGroup(name, streams, runtime, blocks, pages, usage, this::leads);
        groups.put(id, hosted);
        streams.forEach(stream -> byStream.put(stream, hosted));
        return new GroupSpec<>(id, name, initialMembers, new StreamStateMachine(), hosted, seed);
    }

    /** Proposes that a group led by this node releases a stream, which gets its own group. Completes on commit. */
    public CompletableFuture<?> release(GroupId id, int stream) {
        return propose(id, stream, new StreamCommand.Leave());
    }

    /** Attaches a running group, and starts its leaders' services if this node is the leader. */
    public void attach(Group<StreamEntry, StreamReply> group) {
        HostedGroup hosted = groups.get(group.id());
        if (hosted != null) {
            hosted.attach(group);
        }
    }

    /** Stops serving a group that is being stopped on this node. */
    public void detach(GroupId id) {
        HostedGroup hosted = remove(id);
        if (hosted != null) {
            hosted.detach();
        }
    }

    /** Called when the group's streams were deleted; requests waiting at their consumers are notified. */
    public void deleted(GroupId id) {
        HostedGroup hosted = remove(id);
        if (hosted != null) {
            hosted.deleted();
        }
    }

    /**
     * Pauses all consumers for a while, so that their deliveries get recorded in the logs before this node stops or
     * transfers its leaderships. Completes once they are recorded, or after {@code atMost}.
     */
    public CompletableFuture<?> prepareStepDown(Duration atMost) {
        CompletableFuture<?>[] all = groups.values().stream()
                .map(group -> group.prepareStepDown(StepDownReason.SHUTDOWN))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(all).completeOnTimeout(null, atMost.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Like {@link #prepareStepDown(Duration)}, for one group whose leadership is about to be transferred. */
    public CompletableFuture<?> prepareStepDown(GroupId id, Duration atMost) {
        HostedGroup hosted = groups.get(id);
        return hosted == null
                ? CompletableFuture.completedFuture(null)
                : hosted.prepareStepDown(StepDownReason.HAND_OVER)
                        .completeOnTimeout(null, atMost.toMillis(), TimeUnit.MILLISECONDS);
    }

    private @Nullable HostedGroup remove(GroupId id) {
        HostedGroup hosted = groups.remove(id);
        if (hosted != null) {
            hosted.streams().forEach(stream -> byStream.remove(stream, hosted));
        }
        return hosted;
    }

    /**
     * Sets a stream's desired state from the meta group, and adds the stream to the group if it is new. Ignored if the
     * group isn't on this node.
     */
    public void desired(GroupId id, int stream, DesiredStream desired) {
        HostedGroup hosted = groups.get(id);
        if (hosted != null) {
            if (!hosted.streams().contains(stream)) {
                byStream.put(stream, hosted);
                hosted.add(stream);
            }
            hosted.desired(stream, desired);
        }
    }

    /** Called when a stream was deleted; requests waiting at its consumers are notified. Its group may keep running. */
    public void deleted(int stream) {
        HostedGroup hosted = byStream.remove(stream);
        if (hosted != null) {
            hosted.remove(stream);
        }
    }

    /** Called when a stream is complete in its own group. This node never leads it in the former group again. */
    public void settled(GroupId former, int stream) {
        HostedGroup hosted = groups.get(former);
        if (hosted != null) {
            byStream.remove(stream, hosted);
            hosted.left(stream);
        }
    }

    /** Confirms that the desired state of the group's streams is unchanged in the meta image of this revision. */
    public void confirm(GroupId id, long metaRevision) {
        HostedGroup hosted = groups.get(id);
        if (hosted != null) {
            hosted.confirm(metaRevision);
        }
    }

    /**
     * Proposes that a group led by this node drops a stream that no longer belongs to it. Completes on commit.
     *
     * @param metaRevision revision of the meta image in which the stream no longer belongs to the group
     */
    public CompletableFuture<?> drop(GroupId id, int stream, long metaRevision) {
        return propose(id, stream, new StreamCommand.Drop(metaRevision));
    }

    private CompletableFuture<?> propose(GroupId id, int stream, StreamCommand command) {
        HostedGroup hosted = groups.get(id);
        Group<StreamEntry, StreamReply> group = hosted == null ? null : hosted.group();
        return group == null
                ? CompletableFuture.failedFuture(
                        new UnavailableException(Reason.NOT_HOSTED, "group " + id + " isn't here"))
                : group.propose(new StreamEntry(stream, command));
    }

    /**
     * Completes once the stream's log holds the desired state of that meta revision. Fails if this node isn't the
     * stream's leader (any more), or after a timeout of a few seconds.
     */
    public CompletableFuture<?> whenApplied(int stream, long revision) {
        HostedGroup hosted = byStream.get(stream);
        Group<StreamEntry, StreamReply> group = hosted == null ? null : hosted.group();
        return hosted == null || group == null
                ? CompletableFuture.failedFuture(
                        new UnavailableException(Reason.NOT_HOSTED, "stream " + stream + " isn't here"))
                : requests.applied(hosted, group, stream, revision);
    }

    @Override
    public void watchLeaders(LeaderWatcher watcher) {
        leaderWatchers.add(watcher);
    }

    private void leads(int stream, @Nullable PeerId leader) {
        leaderWatchers.forEach(watcher -> watcher.leads(stream, leader));
    }

    @Override
    public boolean hosts(int stream) {
        return byStream.containsKey(stream);
    }

    /** Supplies views of this node's replica of a stream; empty if there is none or this node is the leader. */
    public Optional<Supplier<View>> followed(int stream) {
        return Optional.ofNullable(byStream.get(stream))
                .map(HostedGroup::group)
                .filter(group -> group.leadership().role() == Leadership.Role.FOLLOWER)
                .map(group -> group::localView);
    }

    /** Changes the storage limits of this node. */
    public void limits(StoreLimits limits) {
        usage.limits(limits);
    }

    /** The usage of this node's replica of the stream; empty if there is no replica or the usage isn't known yet. */
    public Optional<ReplicaUsage> held(int stream) {
        HostedGroup hosted = byStream.get(stream);
        return hosted == null ? Optional.empty() : usage.held(hosted, stream);
    }

    /** How many more bytes this node's streams may hold. */
    public long room(Storage storage) {
        return usage.room(storage);
    }

    @Override
    public CompletableFuture<StreamResponse> handle(StreamRequest request) {
        HostedGroup hosted = byStream.get(request.stream());
        Group<StreamEntry, StreamReply> group = hosted == null ? null : hosted.group();
        if (hosted == null || group == null) {
            return CompletableFuture.completedFuture(
                    new StreamResponse.NotNow(Reason.NOT_HOSTED, "stream " + request.stream() + " isn't here", null));
        }
        return requests.answer(hosted, group, request);
    }

    /** Seeds a stream's own group with the stream's data from this node's replica of the former group. */
    private final class SplitSeed implements Seed {
        private final GroupId former;
        private final int stream;

        private SplitSeed(GroupId former, int stream) {
            this.former = former;
            this.stream = stream;
        }

        @Override
        public CompletableFuture<?> known() {
            HostedGroup hosted = groups.get(former);
            return hosted == null ? CompletableFuture.failedFuture(isMissing()) : hosted.departure(stream);
        }

        @Override
        public long fill(StagedRange range) {
            HostedGroup hosted = groups.get(former);
            Group<StreamEntry, StreamReply> group = hosted == null ? null : hosted.group();
            if (group == null) {
                throw isMissing();
            }
            try (View view = group.localView()) {
                return GroupSplit.copy(view, stream, range);
            }
        }

        private UnavailableException isMissing() {
            return new UnavailableException(
                    Reason.NOT_HOSTED,
                    "stream " + stream + " comes from group " + former + ", which isn't running here");
        }
    }
}
