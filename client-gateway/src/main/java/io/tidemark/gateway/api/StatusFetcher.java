package io.tidemark.gateway.api;

import io.tidemark.gateway.api.request.ApiServices;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.stream.command.StreamRequest.DescribeConsumers;
import io.tidemark.stream.command.StreamRequest.DescribeStream;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.command.StreamResponse.ConsumerStatuses;
import io.tidemark.stream.command.StreamResponse.StreamStatus;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Fetches the state of streams and consumers from their leaders. */
final class StatusFetcher {
    /** The timeout for a single stream: long enough for an election. */
    static final Duration DEADLINE = Duration.ofSeconds(5);

    /** The timeout for each stream of a list: a missing leader causes a partial response, not a late one. */
    private static final Duration LIST_DEADLINE = Duration.ofSeconds(2);

    private final ApiServices services;

    StatusFetcher(ApiServices services) {
        this.services = services;
    }

    /** The stream's state without details, once it has applied the given revision. */
    CompletableFuture<StreamResponse> stream(int stream, long atLeastRevision) {
        return services.streams().ask(new DescribeStream(stream, atLeastRevision, false, null, 0), DEADLINE);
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
