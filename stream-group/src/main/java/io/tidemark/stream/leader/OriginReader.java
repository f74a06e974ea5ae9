package io.tidemark.stream.leader;

import io.tidemark.stream.OriginStreams;
import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.model.StreamConfig;
import io.tidemark.stream.model.StreamSource;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Reaches other streams, wherever their leaders are. */
public interface OriginReader {
    /** For where there are no other streams. */
    OriginReader NONE = (account, copy, source) ->
            (selector, then) -> then.accept(null, new IllegalStateException("no other streams"));

    Origin open(String account, StreamConfig copy, StreamSource source);

    /** See {@link OriginStreams.Origin}. */
    @FunctionalInterface
    interface Origin {
        /** {@code then} gets the messages, or why there are none, on the leader's thread. */
        void read(MessageSelector selector, BiConsumer<OriginStreams.@Nullable Page, @Nullable Throwable> then);

        default void close() {}
    }
}
