package io.tidemark.node.backend;

import io.tidemark.raft.UnavailableException;
import io.tidemark.stream.StreamClient;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The stream client of a node with JetStream disabled: every request fails. */
public final class NoStreams implements StreamClient {
    @Override
    public CompletableFuture<StreamResponse> ask(StreamRequest request, Duration deadline) {
        return CompletableFuture.failedFuture(
                new UnavailableException(UnavailableException.Reason.NOT_HOSTED, "JetStream is off"));
    }
}
