package io.tidemark.stream.port;

import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamReply;
import java.util.concurrent.CompletableFuture;

/** Sends commands from one stream to another, addressed by name. Thread-safe. */
public interface StreamCommandSender {
    /** Only for idempotent commands. Fails if there is no such stream or it has no leader. */
    CompletableFuture<StreamReply> propose(String account, String stream, StreamCommand command);
}
