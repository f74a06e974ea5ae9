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

    /** Fails a read if an origin without an identity uses its sequences again. The reader must forget its position. */
    final class SequencesReused extends IllegalStateException {
        public SequencesReused() {
            super("the origin was recreated or has lost messages");
        }
    }

    /**
     * A page of messages, and the identity of the stream it was read from.
     *
     * @param origin distinguishes the stream from earlier ones with the same name; empty if its server is too old to tell
     * @param createdAtNanos since the epoch; the messages of a restored stream may be older. 0 for a stream in another cluster, which can only be read in order
     * @param silentNanos the time since the origin was last heard, if the messages come from a buffer
     * @param problem why further messages may not arrive; empty if there is no such reason
     */
    record Page(Messages messages, String origin, long createdAtNanos, long silentNanos, String problem) {
        /** A page that the origin has just returned. */
        public Page(Messages messages, String origin, long createdAtNanos) {
            this(messages, origin, createdAtNanos, 0, "");
        }
    }
}
