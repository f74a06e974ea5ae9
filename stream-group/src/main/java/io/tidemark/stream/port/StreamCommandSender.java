package io.tidemark.stream.port;

import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamReply;
import java.util.concurrent.CompletableFuture;

/** Brings one stream's commands to another one, by its name. Any thread. */
public interface StreamCommandSender {
    /**
     * Only for commands that change nothing when they come again. Fails where there is no such stream, or nobody who leads
     * it.
     */
    CompletableFuture<StreamReply> propose(String account, String stream, StreamCommand command);
}
