package io.tidemark.gateway.publish;

import io.tidemark.raft.LargeBudget;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The rules for messages above 1 MB, which take several Raft entries. Sizes include the headers. */
public final class LargeMessages {
    public static final int LARGE_BYTES = 1 << 20;

    /** The part of {@link #extraTime} that does not depend on the size. */
    static final Duration BASE_TIME = Duration.ofSeconds(20);

    private static final int MAX_BYTES = 64 << 20;
    private static final int FEATURE_LEVEL = 8;

    private LargeMessages() {}

    /** The extra time that a stream gets for a large message, which may have to wait for others. */
    public static Duration extraTime(int bytes) {
        return BASE_TIME.plusSeconds(bytes >> 20);
    }

    /** Returns null if streams can store a message of this size. */
    static @Nullable Rejected refusal(int bytes, int featureLevel) {
        if (bytes > MAX_BYTES || featureLevel < FEATURE_LEVEL) {
            return JetStreamApiError.MESSAGE_TOO_LARGE.rejected();
        }
        long max = LargeBudget.maxMessageBytes();
        return bytes > max
                ? JetStreamApiError.STORE_FAILED.with("a message of " + bytes
                        + " bytes needs a larger heap: this node stores up to " + max + " bytes")
                : null;
    }
}
