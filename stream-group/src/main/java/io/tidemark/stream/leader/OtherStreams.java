package io.tidemark.stream.leader;

import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamReply;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Proposes commands to another stream of the same account, on whichever node its leader is. */
public interface OtherStreams {
    /** {@code then} receives the reply or the failure, on the leader's thread. */
    void propose(
            String account,
            String stream,
            StreamCommand command,
            BiConsumer<@Nullable StreamReply, @Nullable Throwable> then);
}
