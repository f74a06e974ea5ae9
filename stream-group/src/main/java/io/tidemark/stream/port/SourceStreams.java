package io.tidemark.stream.port;

import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.command.StreamResponse.Messages;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamSource;
import java.util.concurrent.CompletableFuture;

/** Finds streams by their names, for those that copy them. Any thread. */
public interface SourceStreams {
    /** @param account of the stream that copies */
    Origin open(String account, StreamConfig copy, StreamSource source);

    /** A stream that another one copies. One read at a time. */
    @FunctionalInterface
    interface Origin extends AutoCloseable {
        /**
         * Fails where there is no such stream, or nobody who leads it.
         *
         * @param selector what lies below its sequence is stored
         */
        CompletableFuture<Page> read(MessageSelector selector);

        /** Called when the origin is no longer read. */
        @Override
        default void close() {}
    }

    /**
     * What was read, and of which stream.
     *
     * @param origin tells it from others that had its name before
     * @param createdAtNanos since the epoch: what a restored stream holds may be older
     */
    record Page(Messages messages, String origin, long createdAtNanos) {}
}
