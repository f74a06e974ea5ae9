package io.tidemark.meta.command;

import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
import org.jspecify.annotations.Nullable;

/** A meta group member's response to a request from another member. */
public sealed interface MetaResponse {
    record Replied(MetaReply reply) implements MetaResponse {}

    record Revision(long revision) implements MetaResponse {}

    /**
     * The request can't be served now.
     *
     * @param leader the leader, if the responding member knows it
     */
    record Unavailable(
            UnavailableException.Reason reason,
            String message,
            @Nullable PeerId leader) implements MetaResponse {
        public UnavailableException exception() {
            return new UnavailableException(reason, message, leader);
        }
    }
}
