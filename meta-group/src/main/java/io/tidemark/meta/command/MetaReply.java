package io.tidemark.meta.command;

import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;

/** The reply to a meta command. */
public sealed interface MetaReply {
    /** The revision of the image that shows the change; 0 if nothing was changed. */
    long revision();

    default boolean isRefusedWith(JetStreamApiError error) {
        return this instanceof Refused refused && refused.reason().error() == error;
    }

    /** Done, as of this revision. */
    record Done(long revision) implements MetaReply {}

    /**
     * The stream or consumer exists as requested, as of this revision.
     *
     * @param created false if it already existed
     */
    record Put(long revision, int stream, String consumerId, boolean created) implements MetaReply {}

    record Refused(Rejected reason) implements MetaReply {
        @Override
        public long revision() {
            return 0;
        }
    }
}
