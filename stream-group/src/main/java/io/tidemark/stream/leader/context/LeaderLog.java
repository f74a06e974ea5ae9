package io.tidemark.stream.leader.context;

import io.tidemark.storage.View;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamReply;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The stream's log as its leader's services see it. */
public interface LeaderLog {
    /**
     * Proposes a command; commands are applied in call order. {@code then} receives the reply or the failure on the
     * executor that owns the caller, after the entry's effects and never within this call.
     */
    void propose(StreamCommand command, BiConsumer<@Nullable StreamReply, @Nullable Throwable> then);

    /** A view of the locally applied state. The caller closes it. */
    View localView();
}
