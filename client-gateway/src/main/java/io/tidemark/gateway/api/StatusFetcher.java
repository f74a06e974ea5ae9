package io.tidemark.gateway.api;

import io.tidemark.gateway.api.request.ApiServices;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.stream.command.StreamRequest.DescribeConsumers;
import io.tidemark.stream.command.StreamRequest.DescribeStream;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.command.StreamResponse.ConsumerStatuses;
import io.tidemark.stream.command.StreamResponse.StreamStatus;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Fetches the state of streams and consumers from their leaders. */
final class StatusFetcher {
    /** The timeout for a single stream: long enough for an election. */
    static final Duration DEADLINE = Duration.ofSeconds(5);

    /** The timeout for each stream of a list: a missing leader causes a partial response, not a late one. */
    private static final Duration LIST_DEADLINE = Duration.ofSeconds(2);

    /** The error for a change that may have been committed. */
    static final Rejected OUTCOME_UNKNOWN =
            JetStreamApiError.SYSTEM_UNAVAILABLE.with("the outcome is unknown, and the request may still take effect");

    /** Shorter than the clients' default timeout, so that they see the refusal. */
    private static final Duration OFFLINE_DEADLINE = Duration.ofSeconds(3);

    private final ApiServices services;

    StatusFetcher(ApiServices services) {
        this.services = services;
    }

    /** The stream's state without details, once it has applied the given revision. */
    CompletableFuture<StreamResponse> stream(int stream, long atLeastRevision) {
        return services.streams().ask(new DescribeStream(stream, atLeastRevision, false, null, 0), DEADLINE);
    }

    /** Marks a failure to fetch the status that follows a committed change: the change itself hasn't failed. */
    static <T> CompletableFuture<T> afterCommit(CompletableFuture<T> status) {
        return status.exceptionally(failure -> {
            Throwable cause = UnavailableException.causeOf(failure);
            throw cause instanceof UnavailableException
                    ? new UnavailableException(
                            UnavailableException.Reason.UNKNOWN_OUTCOME, String.valueOf(cause.getMessage()))
                    : new CompletionException(cause);
        });
    }

    /** The name of the stream's leader, or "" if the answer doesn't name one; empty if no leader answers. */
    CompletableFuture<Optional<String>> leader(int stream) {
        return services.streams()
                .ask(new DescribeStream(stream, 0, false, null, 0), OFFLINE_DEADLINE)
                .handle((response, failure) -> {
                    PeerId leader = response instanceof StreamStatus status
                            ? status.group().leadership().leader()
                            : null;
                    return failure != null ? Optional.empty() : Optional.of(leader == null ? "" : leader.node());
                });
    }

    CompletableFuture<StreamResponse> stream(DescribeStream request) {
        return services.streams().ask(request, DEADLINE);
    }

    /** One consumer's state, once the stream has applied the given revision. */
    CompletableFuture<StreamResponse> consumer(int stream, long atLeastRevision, String consumer) {
        return services.streams().ask(new DescribeConsumers(stream, atLeastRevision, List.of(consumer)), DEADLINE);
    }

    /** The states of these streams, in the same order. */
    CompletableFuture<List<Described>> streams(Collection<StreamAssignment> streams) {
        List<CompletableFuture<Described>> asked =
                streams.stream().map(this::described).toList();
        return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
                .thenApply(done -> asked.stream().map(CompletableFuture::join).toList());
    }

    private CompletableFuture<Described> described(StreamAssignment stream) {
        DescribeStream request = new DescribeStream(stream.number(), 0, false, null, 0);
        return services.streams()
                .ask(request, LIST_DEADLINE)
                .handle((response, failure) -> new Described(
                        stream, response instanceof StreamStatus status ? Optional.of(status) : Optional.empty()));
    }

    /** The states of these consumers; empty if the stream's leader doesn't respond in time. */
    CompletableFuture<Optional<ConsumerStatuses>> consumers(int stream, List<String> names) {
        if (names.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return services.streams()
                .ask(new DescribeConsumers(stream, 0, names), LIST_DEADLINE)
                .handle((response, failure) ->
                        response instanceof ConsumerStatuses statuses ? Optional.of(statuses) : Optional.empty());
    }

    /** A stream and its status, which is empty if its leader didn't respond in time. */
    record Described(StreamAssignment stream, Optional<StreamStatus> status) {}
}
