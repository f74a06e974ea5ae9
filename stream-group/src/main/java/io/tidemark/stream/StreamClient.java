package io.tidemark.stream;

import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Sends requests to stream leaders, local or remote. Thread-safe; one thread's requests to one leader arrive in order
 * as long as that node remains the leader.
 */
public interface StreamClient {
    /**
     * Sends the request to the stream's leader. While there is no leader, or if the addressed node certainly did
     * nothing, the client looks for the leader and retries until the deadline. At the deadline, or if the outcome is
     * unknown, the future fails with {@link io.tidemark.raft.UnavailableException}. The result is never {@link
     * StreamResponse.NotNow}.
     */
    CompletableFuture<StreamResponse> ask(StreamRequest request, Duration deadline);
}
