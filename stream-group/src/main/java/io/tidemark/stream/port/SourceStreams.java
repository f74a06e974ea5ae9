package io.tidemark.stream.port;

import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.command.StreamResponse.Messages;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamSource;
import java.util.concurrent.CompletableFuture;

/** Opens origin streams by name, for mirrors and sources. Thread-safe. */
public interface SourceStreams {
    /** @param account the account of the copying stream */
    Origin open(String account, StreamConfig copy, StreamSource source);

    /** The origin stream of a mirror or source. One read at a time. */
    @FunctionalInterface
    interface Origin extends AutoCloseable {
        /**
         * Fails if there is no such stream or it has no leader.
         *
         * @param selector also confirms that all messages below its sequence are stored
         */
        CompletableFuture<Page> read(MessageSelector selector);

        /** Frees the messages that are held for the next read, which then fetches them again. */
        default void dropBuffered() {}

        /** Called when the origin is no longer read. */
        @Override
        default void close() {}
    }

    /**
     * A page of messages, and the identity of the stream it was read from.
     *
     * @param origin distinguishes the stream from earlier ones with the same name
     * @param createdAtNanos since the epoch; the messages of a restored stream may be older
     */
    record Page(Messages messages, String origin, long createdAtNanos) {}
}
