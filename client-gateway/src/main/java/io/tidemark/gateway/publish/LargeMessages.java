package io.tidemark.gateway.publish;

import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import org.jspecify.annotations.Nullable;

/** The rules for messages above 1 MB, which take several Raft entries. Sizes include the headers. */
final class LargeMessages {
    static final int LARGE_BYTES = 1 << 20;

    private static final int MAX_BYTES = 64 << 20;
    private static final int FEATURE_LEVEL = 8;

    private LargeMessages() {}

    /**
     * Returns null if streams can store a message of this size.
     *
     * @param frames the share of the heap for messages in flight. A message is copied several times until it is
     *     stored, so one may take only half of it
     */
    static @Nullable Rejected refusal(int bytes, int featureLevel, HeapBudget.Share frames) {
        if (bytes > MAX_BYTES || featureLevel < FEATURE_LEVEL) {
            return JetStreamApiError.MESSAGE_TOO_LARGE.rejected();
        }
        return bytes > frames.maxBytes() / 2
                ? JetStreamApiError.STORE_FAILED.with("a message of " + bytes
                        + " bytes needs a larger heap: this node stores up to " + frames.maxBytes() / 2 + " bytes")
                : null;
    }
}
