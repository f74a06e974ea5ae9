package io.tidemark.stream;

import io.tidemark.raft.Group;
import io.tidemark.raft.LargeBudget;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.UnavailableException.Reason;
import io.tidemark.storage.NotInMemoryException;
import io.tidemark.storage.Reads;
import io.tidemark.storage.View;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamRequest.DescribeConsumers;
import io.tidemark.stream.command.StreamRequest.DescribeStream;
import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.command.StreamRequest.ReadMessages;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.leader.StreamLeader;
import io.tidemark.stream.leader.context.BlockCache;
import io.tidemark.stream.leader.context.LargeRead;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.StreamState;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.subject.Subject;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.GroupSplit;
import io.tidemark.stream.state.Proposals;
import io.tidemark.stream.state.read.StreamReader;
import io.tidemark.stream.state.table.ChainRow;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Handles requests to the streams that this node leads: by proposing a command, by calling the stream's leader, or by
 * reading a view. Thread-safe.
 */
final class LeaderRequests {
    private static final int MAX_SUBJECTS = 100_000;
    /** A longer list of deleted sequences would exceed the buffer of a client's connection. */
    private static final int MAX_DELETED = 5_000_000;

    private final GroupRuntime runtime;
    private final BlockCache blocks;
    private final StoreUsage usage;
    private final IntPredicate isHosted;
    private final LargeProposals largeProposals;
    private final LargeBudget largeReads = LargeBudget.ofMessages(1);

    LeaderRequests(GroupRuntime runtime, BlockCache blocks, StoreUsage usage, IntPredicate isHosted) {
        this.runtime = runtime;
        this.blocks = blocks;
        this.usage = usage;
        this.isHosted = isHosted;
        largeProposals = new LargeProposals(runtime.pool());
    }

    /** Responds with {@link StreamResponse.NotNow} if this node isn't the leader. */
    CompletableFuture<StreamResponse> answer(
            HostedGroup hosted, Group<StreamEntry, StreamReply> group, StreamRequest request) {
        CompletableFuture<StreamResponse> response;
        if (request instanceof StreamRequest.Submit submit) {
            response = usage.guard(
                    hosted,
                    submit.stream(),
                    submit.frame(),
                    frame -> frame.operation() instanceof FrameOperation.ResetConsumer reset
                            ? positionProposed(hosted, submit.stream(), reset.consumerId())
                                    .thenCompose(proposed -> propose(group, submit.stream(), frame))
                            : propose(group, submit.stream(), frame));
            if (!(submit.frame().operation() instanceof FrameOperation.Append)) {
                // A client that was told that messages are removed must not get them from a leaseholder's older view.
                response = response.thenCompose(
                        done -> leasesBack(hosted, submit.stream(), List.of()).thenApply(back -> done));
            }
        } else if (request instanceof StreamRequest.Propose propose) {
            response = usage.guard(
                    hosted,
                    propose.stream(),
                    propose.command(),
                    () -> propose(group, propose.stream(), propose.command()),
                    StreamResponse.Refused::new);
        } else {
            response = ask(hosted, group, request);
        }
        return response.exceptionally(LeaderRequests::notNow);
    }

    private CompletableFuture<StreamResponse> propose(
            Group<StreamEntry, StreamReply> group, int stream, StreamCommand command) {
        StreamEntry entry = Proposals.entry(stream, command, runtime.epochNanos());
        CompletableFuture<StreamReply> applied =
                entry.isLarge() ? largeProposals.propose(entry, group::propose) : group.propose(entry);
        return applied.thenApply(reply -> {
            if (reply instanceof StreamReply.Left) {
                return new StreamResponse.NotNow(Reason.NOT_HOSTED, "stream " + stream + " has left this group", null);
            }
            // The caller treats "unknown" as final, but a new stream reaches its log slightly later than its
            // nodes.
            return reply instanceof StreamReply.UnknownStream && isHosted.test(stream)
                    ? new StreamResponse.NotNow(Reason.NOT_HOSTED, "stream " + stream + " isn't configured yet", null)
                    : new StreamResponse.Replied(reply);
        });
    }

    private CompletableFuture<StreamResponse> ask(
            HostedGroup hosted, Group<StreamEntry, StreamReply> group, StreamRequest request) {
        if (request instanceof StreamRequest.Acks acks) {
            return whenReady(hosted, group, request, (leader, answer) -> take(leader, group, acks, answer));
        }
        if (request instanceof StreamRequest.Pull pull) {
            return whenReady(
                    hosted,
                    group,
                    request,
                    (leader, answer) -> leader.whenServed(
                            pull.consumer(),
                            () -> answer.accept(leader.isStopped() ? notLeader(group) : take(leader, pull)),
                            () -> answer.accept(notNow(logIsBehind(pull.stream())))));
        }
        if (request instanceof StreamRequest.AcquireLease acquireLease) {
            return lease(hosted, group, acquireLease);
        }
        if (request instanceof StreamRequest.ReturnLease back) {
            return tell(hosted, group, request, leader -> {
                leader.leases().takeBack(back, now());
                return true;
            });
        }
        if (request instanceof StreamRequest.FlowControl flow) {
            return tell(hosted, group, request, leader -> leader.flowControl(flow, now()));
        }
        if (request instanceof StreamRequest.Unpin unpin) {
            return tell(hosted, group, request, leader -> leader.unpin(unpin.consumer(), unpin.group()));
        }
        if (request instanceof DescribeStream describe) {
            return counted(hosted, group, describe.stream(), describe.atLeastRevision())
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
                    .thenCompose(leader -> leasesBack(hosted, describe.stream(), describe.names()))
                    .thenCompose(back -> group.read())
                    .thenCompose(view -> describe(view, hosted, group, describe));
        }
        ReadMessages read = (ReadMessages) request;
        return read.selector().kind() == MessageSelector.Kind.AWAITED
                ? await(hosted, group, read)
                : read(hosted, group, read);
    }

    private StreamResponse take(StreamLeader leader, StreamRequest.Pull pull) {
        boolean isKnown = leader.pull(pull.consumer(), pull.reply(), pull.spec(), now());
        return leader.leases().isOffered(pull.consumer()) ? new StreamResponse.Leasable() : taken(isKnown);
    }

    /** Responses and messages take different paths to a node: the lease must not overtake earlier deliveries. */
    private CompletableFuture<StreamResponse> lease(
            HostedGroup hosted, Group<StreamEntry, StreamReply> group, StreamRequest.AcquireLease acquireLease) {
        return whenReady(
                        hosted,
                        group,
                        acquireLease,
                        (leader, answer) -> leader.leases().lease(acquireLease.consumer(), now(), answer))
                .thenCompose(response -> response instanceof StreamResponse.Leased
                        ? runtime.outbox().heardBy(acquireLease.node()).thenApply(heard -> response)
                        : CompletableFuture.completedFuture(response));
    }

    /** A reset starts from the ack floor in the log, so the leader first proposes what it has buffered. */
    private CompletableFuture<?> positionProposed(HostedGroup hosted, int stream, String consumerId) {
        CompletableFuture<Void> proposed = new CompletableFuture<>();
        hosted.withLeader(stream, leader -> {
            if (leader != null) {
                leader.proposePosition(consumerId, now());
            }
            proposed.complete(null);
        });
        return proposed;
    }

    /** Completes once the current leases of the named consumers (of all, if the list is empty) are over. */
    private static CompletableFuture<?> leasesBack(HostedGroup hosted, int stream, List<String> names) {
        CompletableFuture<Void> back = new CompletableFuture<>();
        hosted.withLeader(stream, leader -> {
            if (leader == null) {
                back.complete(null);
            } else {
                leader.leases().whenBack(name -> names.isEmpty() || names.contains(name), () -> back.complete(null));
            }
        });
        return back;
    }

    private CompletableFuture<StreamResponse> await(
            HostedGroup hosted, Group<StreamEntry, StreamReply> group, ReadMessages read) {
        CompletableFuture<OptionalLong> waited = new CompletableFuture<>();
        MessageSelector desired = read.selector();
        hosted.withLeader(read.stream(), leader -> {
            if (leader == null) {
                waited.complete(OptionalLong.empty()); // the read reports the current leader
            } else {
                leader.await(desired.sequence(), desired.subjects(), now(), waited::complete);
            }
        });
        return waited.thenCompose(last -> last.isEmpty()
                ? read(hosted, group, read)
                : CompletableFuture.completedFuture(new StreamResponse.Messages(List.of(), 0, last.getAsLong(), 0)));
    }

    private CompletableFuture<StreamResponse> read(
            HostedGroup hosted, Group<StreamEntry, StreamReply> group, ReadMessages read) {
        boolean retainsByInterest = hosted.mayRetainByInterest(read.stream());
        LargeRead large = new LargeRead(largeReads, runtime.outbox());
        Function<Reads, StreamReader> reader =
                reads -> StreamReader.forClients(reads, read.stream(), blocks, retainsByInterest);
        AtomicReference<@Nullable StreamResponse> early = new AtomicReference<>();
        CompletableFuture<StreamResponse> response = group.read(view -> early.set(inMemory(view, reader, read)))
                .thenCompose(view -> {
                    StreamResponse found = early.get();
                    if (found != null) {
                        view.close();
                        return CompletableFuture.completedFuture(found);
                    }
                    return CompletableFuture.supplyAsync(
                            () -> reading(
                                            read.stream(),
                                            all -> large.admit(messages(reader.apply(large.guarded(all)), read)))
                                    .apply(view),
                            runtime.pool());
                });
        return large.releasedAfter(response);
    }

    /** Reads a key's value if it is small and needs no disk access and no scan; otherwise returns null. */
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
            StreamResponse.Messages found = reader.hidesSome() ? null : messages(reader, read);
            return found == null || found.largeBytes() > 0 ? null : found;
        } catch (NotInMemoryException e) {
            return null;
        }
    }

    private static StreamResponse.Messages messages(StreamReader reader, ReadMessages read) {
        if (read.selector().kind() != MessageSelector.Kind.LAST && reader.awaitsRepair()) {
            throw new UnavailableException(Reason.NOT_HOSTED, "stream " + read.stream() + " is being repaired");
        }
        StreamResponse.Messages found = new MessageReads(reader, read.selector()).read();
        if (found.lastSequence() == 0 && reader.config() == null) {
            // The stream may have moved and been dropped before this node's meta image shows it.
            throw new UnavailableException(Reason.NOT_HOSTED, "stream " + read.stream() + " isn't in this group's log");
        }
        return found;
    }

    /** Passes the request to the stream's leader. */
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
                leader.whenReady(
                        () -> {
                            if (leader.isStopped()) {
                                response.complete(notLeader(group));
                            } else {
                                serve.accept(leader, response::complete);
                            }
                        },
                        () -> response.completeExceptionally(logIsBehind(request.stream())));
            }
        });
        return response;
    }

    /**
     * Responds only after the acks are confirmed to the clients, so that until then the caller can resend them to the
     * next leader.
     */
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

    /** Completes once the stream's log holds the desired state of that meta revision. */
    CompletableFuture<StreamLeader> applied(
            HostedGroup hosted, Group<StreamEntry, StreamReply> group, int stream, long revision) {
        return reached(
                hosted, group, stream, (leader, then, turnedAway) -> leader.whenApplied(revision, then, turnedAway));
    }

    /**
     * Like {@link #applied}, but also waits briefly for an incremental removal, because the stream's counts follow its
     * steps.
     */
    private CompletableFuture<StreamLeader> counted(
            HostedGroup hosted, Group<StreamEntry, StreamReply> group, int stream, long revision) {
        return reached(
                hosted,
                group,
                stream,
                (leader, then, turnedAway) ->
                        leader.whenDescribable(revision, () -> leader.whenCounted(now(), then), turnedAway));
    }

    private interface Wait {
        void begin(StreamLeader leader, Runnable then, Runnable turnedAway);
    }

    /** Completes once the leader has recorded its buffered acks and {@code wait} has finished. */
    private CompletableFuture<StreamLeader> reached(
            HostedGroup hosted, Group<StreamEntry, StreamReply> group, int stream, Wait wait) {
        CompletableFuture<StreamLeader> reached = new CompletableFuture<>();
        hosted.withLeader(stream, leader -> {
            if (leader == null) {
                reached.completeExceptionally(refusal(group));
                return;
            }
            leader.recordHeld(
                    now(),
                    () -> wait.begin(
                            leader,
                            () -> {
                                if (leader.isStopped()) {
                                    reached.completeExceptionally(refusal(group));
                                } else {
                                    reached.complete(leader);
                                }
                            },
                            () -> reached.completeExceptionally(logIsBehind(stream))));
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

    /** A stream that has left continues in another group; this group only has its stale state. */
    private static void checkPresent(Reads reads, int stream) {
        if (GroupSplit.isDone(reads, stream)) {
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
                ChainRow.shown(view, request.stream(), config),
                reader.createdAtNanos(),
                state,
                consumers,
                request.deletedDetails() ? reader.deleted() : List.of(),
                subjects.counts(),
                subjects.total(),
                group.status());
    }

    /** Only the leader knows the progress of the mirror or the sources. */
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

    /** Nothing was done, so the caller may retry at the same leader until its deadline. */
    private static UnavailableException logIsBehind(int stream) {
        return new UnavailableException(Reason.OVERLOADED, "the log of stream " + stream + " lacks what is wanted");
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
}
