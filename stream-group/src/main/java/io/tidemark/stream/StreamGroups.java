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
 * The stream groups of this node: runs their leaders' services, and finds the group that a request is for.
 * Any thread.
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
     * @param limits of what the streams of this node hold; the leaders here refuse messages beyond them
     * @param diskFull whether the disk has no room for messages: the leaders here refuse them then, too
     * @param accounts what the streams' accounts have room for
     */
    public StreamGroups(GroupRuntime runtime, StoreLimits limits, BooleanSupplier diskFull, AccountQuota accounts) {
        this.runtime = runtime;
        usage = new StoreUsage(limits, diskFull, accounts, groups.values(), runtime.nowNanos());
        requests = new LeaderRequests(runtime, blocks, usage, byStream::containsKey);
    }

    /**
     * How to run a group that carries these streams; start it, then {@link #attach} it.
     *
     * @param initialMembers empty for a member that joins a running group
     */
    public GroupSpec<StreamEntry, StreamReply, StreamEffect> spec(
            GroupId id, String name, List<Peer> initialMembers, Set<Integer> streams) {
        return spec(id, name, initialMembers, streams, null);
    }

    /** The same for a group of a stream that leaves another one. */
    public GroupSpec<StreamEntry, StreamReply, StreamEffect> specApart(
            GroupId id, String name, List<Peer> initialMembers, int stream, GroupId former) {
        return spec(id, name, initialMembers, Set.of(stream), new Belongings(former, stream));
    }

    private GroupSpec<StreamEntry, StreamReply, StreamEffect> spec(
            GroupId id, String name, List<Peer> initialMembers, Set<Integer> streams, @Nullable Seed seed) {
        HostedGroup hosted = new HostedGroup(name, streams, runtime, blocks, pages, usage, this::leads);
        groups.put(id, hosted);
        streams.forEach(stream -> byStream.put(stream, hosted));
        return new GroupSpec<>(id, name, initialMembers, new StreamStateMachine(), hosted, seed);
    }

    /** Has the group, which this node leads, let go of a stream that gets a group of its own. Completes once it is committed. */
    public CompletableFuture<?> release(GroupId id, int stream) {
        return propose(id, stream, new StreamCommand.Leave());
    }

    /** The group runs: its leaders' services begin where this node leads. */
    public void attach(Group<StreamEntry, StreamReply> group) {
        HostedGroup hosted = groups.get(group.id());
        if (hosted != null) {
            hosted.attach(group);
        }
    }

    /** The group is being stopped here: nothing of it is served any more. */
    public void detach(GroupId id) {
        HostedGroup hosted = remove(id);
        if (hosted != null) {
            hosted.detach();
        }
    }

    /** The group's streams were deleted: what waits at their consumers hears that they are gone. */
    public void deleted(GroupId id) {
        HostedGroup hosted = remove(id);
        if (hosted != null) {
            hosted.deleted();
        }
    }

    /**
     * This node is about to stop, or to give its leaderships away: serves no consumer for a while, so that what was delivered
     * is in the logs. Completes then, or after {@code atMost}.
     */
    public CompletableFuture<?> retire(Duration atMost) {
        CompletableFuture<?>[] all = groups.values().stream()
                .map(group -> group.retire(StepDownReason.SHUTDOWN))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(all).completeOnTimeout(null, atMost.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Like {@link #retire(Duration)}, for one group whose lead is about to be handed over. */
    public CompletableFuture<?> retire(GroupId id, Duration atMost) {
        HostedGroup hosted = groups.get(id);
        return hosted == null
                ? CompletableFuture.completedFuture(null)
                : hosted.retire(StepDownReason.HAND_OVER)
                        .completeOnTimeout(null, atMost.toMillis(), TimeUnit.MILLISECONDS);
    }

    private @Nullable HostedGroup remove(GroupId id) {
        HostedGroup hosted = groups.remove(id);
        if (hosted != null) {
            hosted.streams().forEach(stream -> byStream.remove(stream, hosted));
        }
        return hosted;
    }

    /** What the meta group wants of a stream, which joins the group if it is new there; ignored where that isn't here. */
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

    /** A stream was deleted: what waits at its consumers hears that. Its group may go on. */
    public void deleted(int stream) {
        HostedGroup hosted = byStream.remove(stream);
        if (hosted != null) {
            hosted.remove(stream);
        }
    }

    /** A stream has all that it needs in a group of its own: nobody here leads it in the former one again. */
    public void settled(GroupId former, int stream) {
        HostedGroup hosted = groups.get(former);
        if (hosted != null) {
            byStream.remove(stream, hosted);
            hosted.left(stream);
        }
    }

    /** All that was wanted of the group's streams is still wanted in an image of that revision. */
    public void confirm(GroupId id, long metaRevision) {
        HostedGroup hosted = groups.get(id);
        if (hosted != null) {
            hosted.confirm(metaRevision);
        }
    }

    /**
     * Has the group, which this node leads, forget a stream that isn't in it any more. Completes once that is committed.
     *
     * @param metaRevision of the image that says so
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
     * Completes once the log of the stream, which this node leads, holds what the meta group wanted at that revision; fails
     * where this node doesn't lead it (any more), and after some seconds.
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

    /** The views of this node's replica of a stream; empty where there is none, or this node leads. */
    public Optional<Supplier<View>> followed(int stream) {
        return Optional.ofNullable(byStream.get(stream))
                .map(HostedGroup::group)
                .filter(group -> group.leadership().role() == Leadership.Role.FOLLOWER)
                .map(group -> group::localView);
    }

    /** From here on the streams of this node may hold this much. */
    public void limits(StoreLimits limits) {
        usage.limits(limits);
    }

    /** How many bytes this node's replica of the stream holds; empty where there is none, or nobody knows yet. */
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

    /** What a stream brings along into a group of its own, from this node's replica of the former one. */
    private final class Belongings implements Seed {
        private final GroupId former;
        private final int stream;

        private Belongings(GroupId former, int stream) {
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
