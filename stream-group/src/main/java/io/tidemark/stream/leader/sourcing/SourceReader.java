package io.tidemark.stream.leader.sourcing;

import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamSource;
import io.tidemark.stream.port.SourceStreams;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Reads from other streams, on whichever nodes their leaders are. */
public interface SourceReader {
    /** For setups without other streams. */
    SourceReader NONE = (account, copy, source) ->
            (selector, then) -> then.accept(null, new IllegalStateException("no other streams"));

    Origin open(String account, StreamConfig copy, StreamSource source);

    /** See {@link SourceStreams.Origin}. */
    @FunctionalInterface
    interface Origin {
        /** {@code then} receives the messages or the failure, on the leader's thread. */
        void read(MessageSelector selector, BiConsumer<SourceStreams.@Nullable Page, @Nullable Throwable> then);

        /** Called when the last page is stored or dropped. */
        default void releasePage() {}

        default void close() {}
    }
}
