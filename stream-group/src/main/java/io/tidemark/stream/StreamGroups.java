package io.tidemark.stream;

import io.tidemark.raft.Group;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.GroupSpec;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.Seed;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.UnavailableException.Reason;
import io.tidemark.storage.NotInMemoryException;
import io.tidemark.storage.Reads;
import io.tidemark.storage.StagedRange;
import io.tidemark.storage.View;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamRequest.DescribeConsumers;
import io.tidemark.stream.command.StreamRequest.DescribeStream;
import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.command.StreamRequest.ReadMessages;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.leader.BlockCache;
import io.tidemark.stream.leader.Retirement;
import io.tidemark.stream.leader.StreamLeader;
import io.tidemark.stream.leader.WantedStream;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.StoreLimits;
import io.tidemark.stream.model.StreamConfig;
import io.tidemark.stream.model.StreamState;
import io.tidemark.stream.model.Subject;
import io.tidemark.stream.model.SubjectFilter;
import io.tidemark.stream.state.Departure;
import io.tidemark.stream.state.StreamReader;
import io.tidemark.stream.state.StreamStateMachine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The stream groups of this node: runs their leaders' services and answers requests to the streams that this node leads.
 * Any thread.
 */
public final class StreamGroups implements LocalStreams {
    private static final int MAX_SUBJECTS = 100_000;
    /** A longer list of deleted sequences is more than a client's connection holds. */
    private static final int MAX_DELETED = 5_000_000;

    private final GroupRuntime runtime;
    private final BlockCache blocks = BlockCache.ofHeap();
    private final Map<GroupId, HostedGroup> groups = new ConcurrentHashMap<>();
    private final Map<Integer, HostedGroup> byStream = new ConcurrentHashMap<>();
    private final StoreUsage usage;
    private final List<LeaderWatcher> leaderWatchers = new CopyOnWriteArrayList<>();

    public StreamGroups(GroupRuntime runtime) {
        this(runtime, StoreLimits.UNLIMITED, () -> false, AccountRoom.UNLIMITED);
    }

    /**
     * @param limits of what the streams of this node hold; the leaders here refuse messages beyond them
     * @param diskFull whether the disk has no room for messages: the leaders here refuse them then, too
     * @param accounts what the streams' accounts have room for
     */
    public StreamGroups(GroupRuntime runtime, StoreLimits limits, BooleanSupplier diskFull, AccountRoom accounts) {
        this.runtime = runtime;
        usage = new StoreUsage(limits, diskFull, accounts, groups.values(), runtime.nowNanos());
    }

    /**
     * How to run a group that carries these streams; start it, then {@link #attach} it.
     *
     * @param founders empty for a member that joins a running group
     */
    public GroupSpec<StreamEntry, StreamReply, StreamEffect> spec(
            GroupId id, String name, List<Peer> founders, Set<Integer> streams) {
        return spec(id, name, founders, streams, null);
    }

    /** The same for a group of a stream that leaves another one. */
    public GroupSpec<StreamEntry, StreamReply, StreamEffect> specApart(
            GroupId id, String name, List<Peer> founders, int stream, GroupId former) {
        return spec(id, name, founders, Set.of(stream), new Belongings(former, stream));
    }

    private GroupSpec<StreamEntry, StreamReply, StreamEffect> spec(
            GroupId id, String name, List<Peer> founders, Set<Integer> streams, @Nullable Seed seed) {
        HostedGroup hosted = new HostedGroup(name, streams, runtime, blocks, usage, this::leads);
        groups.put(id, hosted);
        streams.forEach(stream -> byStream.put(stream, hosted));
        return new GroupSpec<>(id, name, founders, new StreamStateMachine(), hosted, seed);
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
                .map(group -> group.retire(Retirement.SHUTDOWN))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(all).completeOnTimeout(null, atMost.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Like {@link #retire(Duration)}, for one group whose lead is about to be handed over. */
    public CompletableFuture<?> retire(GroupId id, Duration atMost) {
        HostedGroup hosted = groups.get(id);
        return hosted == null
                ? CompletableFuture.completedFuture(null)
                : hosted.retire(Retirement.HAND_OVER).completeOnTimeout(null, atMost.toMillis(), TimeUnit.MILLISECONDS);
    }

    private @Nullable HostedGroup remove(GroupId id) {
        HostedGroup hosted = groups.remove(id);
        if (hosted != null) {
            hosted.streams().forEach(stream -> byStream.remove(stream, hosted));
        }
        return hosted;
    }

    /** What the meta group wants of a stream, which joins the group if it is new there; ignored where that isn't here. */
    public void wanted(GroupId id, int stream, WantedStream wanted) {
        HostedGroup hosted = groups.get(id);
        if (hosted != null) {
            if (!hosted.streams().contains(stream)) {
                byStream.put(stream, hosted);
                hosted.add(stream);
            }
            hosted.wanted(stream, wanted);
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
     * where this node doesn't lead it (any more).
     */
    public CompletableFuture<?> whenApplied(int stream, long revision) {
        HostedGroup hosted = byStream.get(stream);
        Group<StreamEntry, StreamReply> group = hosted == null ? null : hosted.group();
        return hosted == null || group == null
                ? CompletableFuture.failedFuture(
                        new UnavailableException(Reason.NOT_HOSTED, "stream " + stream + " isn't here"))
                : applied(hosted, group, stream, revision);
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

    /** From here on the streams of this node may hold this much. */
    public void limits(StoreLimits limits) {
        usage.limits(limits);
    }

    /** How many bytes this node's replica of the stream holds; empty where there is none, or nobody knows yet. */
    public OptionalLong held(int stream) {
        HostedGroup hosted = byStream.get(stream);
        return hosted == null ? OptionalLong.empty() : usage.held(hosted, stream);
    }

    @Override
    public CompletableFuture<StreamResponse> handle(StreamRequest request) {
        HostedGroup hosted = byStream.get(request.stream());
        Group<StreamEntry, StreamReply> group = hosted == null ? null : hosted.group();
        if (hosted == null || group == null) {
            return CompletableFuture.completedFuture(
                    new StreamResponse.NotNow(Reason.NOT_HOSTED, "stream " + request.stream() + " isn't here", null));
        }
        CompletableFuture<StreamResponse> response;
        if (request instanceof StreamRequest.Submit submit) {
            response = usage.guard(
                    hosted, submit.stream(), submit.frame(), frame -> propose(group, submit.stream(), frame));
        } else if (request instanceof StreamRequest.Propose propose) {
            response = usage.guard(
                    hosted,
                    propose.stream(),
                    propose.command(),
                    () -> propose(group, propose.stream(), propose.command()),
                    StreamResponse.Refused::new);
        } else {
            response = answer(hosted, group, request);
        }
        return response.exceptionally(StreamGroups::notNow);
    }

    private CompletableFuture<StreamResponse> propose(
            Group<StreamEntry, StreamReply> group, int stream, StreamCommand command) {
        return group.propose(new StreamEntry(stream, command)).thenApply(reply -> {
            if (reply instanceof StreamReply.Left) {
                return new StreamResponse.NotNow(Reason.NOT_HOSTED, "stream " + stream + " has left this group", null);
            }
            // "Unknown" is final to who asks, and a new stream's log learns of it a moment later than its nodes.
            return reply instanceof StreamReply.UnknownStream && hosts(stream)
                    ? new StreamResponse.NotNow(Reason.NOT_HOSTED, "stream " + stream + " isn't configured yet", null)
                    : new StreamResponse.Replied(reply);
        });
    }

    private CompletableFuture<StreamResponse> answer(
            HostedGroup hosted, Group<StreamEntry, StreamReply> group, StreamRequest request) {
        if (request instanceof StreamRequest.Acks acks) {
            return whenReady(hosted, group, request, (leader, answer) -> take(leader, group, acks, answer));
        }
        if (request instanceof StreamRequest.Pull pull) {
            return tell(
                    hosted, group, request, leader -> leader.pull(pull.consumer(), pull.reply(), pull.spec(), now()));
        }
        if (request instanceof StreamRequest.FlowControl flow) {
            return tell(hosted, group, request, leader -> leader.flowControl(flow, now()));
        }
        if (request instanceof StreamRequest.Unpin unpin) {
            return tell(hosted, group, request, leader -> leader.unpin(unpin.consumer(), unpin.group()));
        }
        if (request instanceof DescribeStream describe) {
            return applied(hosted, group, describe.stream(), describe.atLeastRevision())
                    .thenCompose(leader -> group.read()
                            .thenApplyAsync(
                                    reading(
                                            describe.stream(),
                                            view -> describe(view, group, describe, leader.consumerCount(view))),
                                    runtime.pool()))
                    .thenCompose(response -> withOrigins(hosted, describe.stream(), response));
        }
        if (request instanceof DescribeConsumers describe) {
            return applied(hosted, group, describe.stream(), describe.atLeastRevision())
                    .thenCompose(leader -> group.read())
                    .thenCompose(view -> describe(view, hosted, group, describe));
        }
        ReadMessages read = (ReadMessages) request;
        return read.selector().kind() == MessageSelector.Kind.AWAITED
                ? await(hosted, group, read)
                : read(hosted, group, read);
    }

    private CompletableFuture<StreamResponse> await(
            HostedGroup hosted, Group<StreamEntry, StreamReply> group, ReadMessages read) {
        CompletableFuture<OptionalLong> waited = new CompletableFuture<>();
        MessageSelector wanted = read.selector();
        hosted.withLeader(read.stream(), leader -> {
            if (leader == null) {
                waited.complete(OptionalLong.empty()); // the read says who leads
            } else {
                leader.await(wanted.sequence(), wanted.subjects(), now(), waited::complete);
            }
        });
        return waited.thenCompose(last -> last.isEmpty()
                ? read(hosted, group, read)
                : CompletableFuture.completedFuture(new StreamResponse.Messages(List.of(), 0, last.getAsLong(), 0)));
    }

    private CompletableFuture<StreamResponse> read(
            HostedGroup hosted, Group<StreamEntry, StreamReply> group, ReadMessages read) {
        boolean retainsByInterest = hosted.mayRetainByInterest(read.stream());
        Function<Reads, StreamReader> reader =
                reads -> StreamReader.forClients(reads, read.stream(), blocks, retainsByInterest);
        AtomicReference<@Nullable StreamResponse> early = new AtomicReference<>();
        return group.read(view -> early.set(inMemory(view, reader, read))).thenCompose(view -> {
            StreamResponse found = early.get();
            if (found != null) {
                view.close();
                return CompletableFuture.completedFuture(found);
            }
            return CompletableFuture.supplyAsync(
                    () -> reading(read.stream(), all -> messages(reader.apply(all), read))
                            .apply(view),
                    runtime.pool());
        });
    }

    /** A key's value, where that needs no disk and no walk: else null. */
    private static @Nullable StreamResponse inMemory(
            View view, Function<Reads, StreamReader> readerOf, ReadMessages read) {
        MessageSelector selector = read.selector();
        boolean isValue = selector.kind() == MessageSelector.Kind.LAST
                && selector.subjects().size() == 1
                && !Subject.hasWildcard(selector.subjects().get(0));
        if (!isValue) {
            return null;
        }
        try {
            Reads inMemory = view.inMemory();
            checkPresent(inMemory, read.stream());
            StreamReader reader = readerOf.apply(inMemory);
            return reader.hidesSome() ? null : messages(reader, read);
        } catch (NotInMemoryException e) {
            return null;
        }
    }

    private static StreamResponse messages(StreamReader reader, ReadMessages read) {
        if (read.selector().kind() != MessageSelector.Kind.LAST && reader.awaitsRepair()) {
            throw new UnavailableException(Reason.NOT_HOSTED, "stream " + read.stream() + " is being repaired");
        }
        StreamResponse.Messages found = new MessageReads(reader, read.selector()).read();
        if (found.lastSequence() == 0 && reader.config() == null) {
            // It may have left and been dropped before this node's image says so.
            throw new UnavailableException(Reason.NOT_HOSTED, "stream " + read.stream() + " isn't in this group's log");
        }
        return found;
    }

    /** Gives the request to the stream's leader. */
    private static CompletableFuture<StreamResponse> tell(
            HostedGroup hosted,
            Group<StreamEntry, StreamReply> group,
            StreamRequest request,
            Predicate<StreamLeader> taking) {
        return whenReady(hosted, group, request, (leader, answer) -> answer.accept(taken(taking.test(leader))));
    }

    private static CompletableFuture<StreamResponse> whenReady(
            HostedGroup hosted,
            Group<StreamEntry, StreamReply> group,
            StreamRequest request,
            BiConsumer<StreamLeader, Consumer<StreamResponse>> serve) {
        CompletableFuture<StreamResponse> response = new CompletableFuture<>();
        hosted.withLeader(request.stream(), leader -> {
            if (leader == null) {
                response.complete(notLeader(group));
            } else {
                leader.whenReady(() -> {
                    if (leader.isStopped()) {
                        response.complete(notLeader(group));
                    } else {
                        serve.accept(leader, response::complete);
                    }
                });
            }
        });
        return response;
    }

    /** Answers behind the clients' confirmations, so that who asks can offer the acks to the next leader until then. */
    private void take(
            StreamLeader leader,
            Group<StreamEntry, StreamReply> group,
            StreamRequest.Acks acks,
            Consumer<StreamResponse> answer) {
        boolean isKnown = leader.acks(acks.consumer(), acks.acks(), now());
        leader.whenConfirmed(
                acks.consumer(),
                () -> answer.accept(
                        leader.isStopped()
                                ? new StreamResponse.NotNow(
                                        Reason.UNKNOWN_OUTCOME, "not the leader any more", leaderOf(group))
                                : taken(isKnown)));
    }

    private static StreamResponse taken(boolean isKnown) {
        return isKnown
                ? new StreamResponse.Accepted()
                : new StreamResponse.Refused(JetStreamApiError.CONSUMER_NOT_FOUND.rejected());
    }

    /** Completes once the stream's log holds what the meta group wanted at that revision. */
    private CompletableFuture<StreamLeader> applied(
            HostedGroup hosted, Group<StreamEntry, StreamReply> group, int stream, long revision) {
        CompletableFuture<StreamLeader> reached = new CompletableFuture<>();
        hosted.withLeader(stream, leader -> {
            if (leader == null) {
                reached.completeExceptionally(refusal(group));
                return;
            }
            leader.recordHeld(
                    now(),
                    () -> leader.whenApplied(revision, () -> {
                        if (leader.isStopped()) {
                            reached.completeExceptionally(refusal(group));
                        } else {
                            reached.complete(leader);
                        }
                    }));
        });
        return reached;
    }

    private static <T> Function<View, StreamResponse> reading(int stream, Function<View, T> read) {
        return view -> {
            try (view) {
                checkPresent(view, stream);
                return (StreamResponse) read.apply(view);
            }
        };
    }

    /** What has left goes on elsewhere: this group knows only how it was. */
    private static void checkPresent(Reads reads, int stream) {
        if (Departure.isDone(reads, stream)) {
            throw new UnavailableException(Reason.NOT_HOSTED, "stream " + stream + " has left this group");
        }
    }

    private static StreamResponse describe(
            View view, Group<StreamEntry, StreamReply> group, DescribeStream request, int consumers) {
        StreamReader reader = new StreamReader(view, request.stream());
        StreamConfig config = reader.config();
        if (config == null) {
            throw new UnavailableException(Reason.NOT_HOSTED, "stream " + request.stream() + " isn't configured yet");
        }
        StreamState state = reader.state();
        if (request.deletedDetails() && state.deletedCount() > MAX_DELETED) {
            return new StreamResponse.Refused(JetStreamApiError.STORE_FAILED.with("deleted_details lists at most "
                    + MAX_DELETED + " sequences, and " + state.deletedCount() + " are deleted"));
        }
        StreamReader.SubjectPage subjects = request.subjectsFilter() == null
                ? new StreamReader.SubjectPage(new TreeMap<>(), 0)
                : reader.subjectCounts(
                        SubjectFilter.of(request.subjectsFilter()), request.subjectsOffset(), MAX_SUBJECTS);
        return new StreamResponse.StreamStatus(
                config,
                reader.createdAtNanos(),
                state,
                consumers,
                request.deletedDetails() ? reader.deleted() : List.of(),
                subjects.counts(),
                subjects.total(),
                group.status());
    }

    /** Only the leader knows how far it is with copying others. */
    private static CompletableFuture<StreamResponse> withOrigins(HostedGroup hosted, int stream, StreamResponse found) {
        if (!(found instanceof StreamResponse.StreamStatus status)
                || status.config().origins().isEmpty()) {
            return CompletableFuture.completedFuture(found);
        }
        CompletableFuture<StreamResponse> response = new CompletableFuture<>();
        hosted.withLeader(stream, leader -> response.complete(leader == null ? status : status.with(leader.origins())));
        return response;
    }

    private static CompletableFuture<StreamResponse> describe(
            View view, HostedGroup hosted, Group<StreamEntry, StreamReply> group, DescribeConsumers request) {
        CompletableFuture<StreamResponse> response = new CompletableFuture<>();
        hosted.withLeader(request.stream(), leader -> {
            try (view) {
                checkPresent(view, request.stream());
                response.complete(
                        leader == null
                                ? notLeader(group)
                                : new StreamResponse.ConsumerStatuses(
                                        leader.describe(view, request.names()), group.status()));
            } catch (RuntimeException e) {
                response.completeExceptionally(e);
            }
        });
        return response;
    }

    private static StreamResponse notLeader(Group<StreamEntry, StreamReply> group) {
        return new StreamResponse.NotNow(Reason.NOT_LEADER, "not the leader", leaderOf(group));
    }

    private static UnavailableException refusal(Group<StreamEntry, StreamReply> group) {
        return new UnavailableException(Reason.NOT_LEADER, "not the leader", leaderOf(group));
    }

    private static @Nullable PeerId leaderOf(Group<StreamEntry, StreamReply> group) {
        return group.leadership().isLeader() ? null : group.leadership().leader();
    }

    private static StreamResponse notNow(Throwable failure) {
        Throwable cause = UnavailableException.causeOf(failure);
        if (cause instanceof UnavailableException unavailable) {
            return new StreamResponse.NotNow(
                    unavailable.reason(), String.valueOf(unavailable.getMessage()), unavailable.leader());
        }
        throw new CompletionException(cause);
    }

    private long now() {
        return runtime.nowNanos().getAsLong();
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
                return Departure.copy(view, stream, range);
            }
        }

        private UnavailableException isMissing() {
            return new UnavailableException(
                    Reason.NOT_HOSTED,
                    "stream " + stream + " comes from group " + former + ", which isn't running here");
        }
    }
}
