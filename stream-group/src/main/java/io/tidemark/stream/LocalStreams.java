package io.tidemark.stream;

import io.tidemark.raft.PeerId;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamResponse;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The streams of this node, as {@link RoutedStreamClient} sees them. Thread-safe. */
public interface LocalStreams {
    /** Whether this node has a replica of the stream. */
    boolean hosts(int stream);

    /**
     * Handles the request as the stream's leader, or responds with {@link StreamResponse.NotNow} if this node isn't the
     * leader. May fail with {@link io.tidemark.raft.UnavailableException}.
     */
    CompletableFuture<StreamResponse> handle(StreamRequest request);

    /** Registers {@code watcher} for leader changes of this node's streams. */
    void watchLeaders(LeaderWatcher watcher);

    /** Receives a stream's new leader. Runs on the group's own thread and must not block. */
    interface LeaderWatcher {
        /** {@code leader} is null if this node is the leader. */
        void leads(int stream, @Nullable PeerId leader);
    }
}
