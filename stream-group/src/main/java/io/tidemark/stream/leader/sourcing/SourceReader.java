package io.tidemark.stream.leader.sourcing;

import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamSource;
import io.tidemark.stream.port.SourceStreams;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Reaches other streams, wherever their leaders are. */
public interface SourceReader {
    /** For where there are no other streams. */
    SourceReader NONE = (account, copy, source) ->
            (selector, then) -> then.accept(null, new IllegalStateException("no other streams"));

    Origin open(String account, StreamConfig copy, StreamSource source);

    /** See {@link SourceStreams.Origin}. */
    @FunctionalInterface
    interface Origin {
        /** {@code then} gets the messages, or why there are none, on the leader's thread. */
        void read(MessageSelector selector, BiConsumer<SourceStreams.@Nullable Page, @Nullable Throwable> then);

        default void close() {}
    }
}
