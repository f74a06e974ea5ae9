package io.tidemark.stream.state.table;

import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfig.Discard;
import io.tidemark.stream.model.config.StreamConfig.Storage;
import io.tidemark.stream.model.config.StreamConfig.StreamLimits;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** How much a stream may hold: what a message counts, and whether a full stream takes it. */
public final class Limits {
    private Limits() {}

    /** What a message counts for the stream's bytes: nats-server's formulas. */
    public static long messageBytes(Storage storage, int subjectSize, int headerSize, int payloadSize) {
        if (storage == Storage.MEMORY) {
            return subjectSize + headerSize + payloadSize + 16L;
        }
        return 22L + subjectSize + (headerSize > 0 ? 4L + headerSize : 0) + payloadSize + 8;
    }

    /**
     * Null where a message may be stored.
     *
     * @param messages how many the stream has
     * @param bytes what they count
     * @param onSubject how many its subject has
     * @param oldestBytes what the subject's oldest counts, asked only where it matters
     */
    public static @Nullable Rejected refusal(
            StreamConfig config,
            long messages,
            long bytes,
            long onSubject,
            long messageBytes,
            LongSupplier oldestBytes) {
        StreamLimits limits = config.limits();
        if (limits.discard() != Discard.NEW) {
            return null;
        }
        Rejected full = subjectRefusal(limits, onSubject);
        if (full != null) {
            return full;
        }
        boolean replaces = isFull(limits, onSubject);
        if (limits.maxMessages() > 0 && messages >= limits.maxMessages() && !replaces) {
            return JetStreamApiError.STORE_FAILED.with("maximum messages exceeded");
        }
        if (limits.maxBytes() > 0 && bytes + messageBytes > limits.maxBytes()) {
            // nats-server compares with the replaced message only, even where the result would fit.
            if (!replaces || messageBytes > oldestBytes.getAsLong()) {
                return JetStreamApiError.STORE_FAILED.with("maximum bytes exceeded");
            }
        }
        return null;
    }

    /** As {@link #refusal} of a stream that discards new messages, by the limit per subject alone. */
    public static @Nullable Rejected subjectRefusal(StreamLimits limits, long onSubject) {
        return limits.discardNewPerSubject() && isFull(limits, onSubject)
                ? JetStreamApiError.STORE_FAILED.with("maximum messages per subject exceeded")
                : null;
    }

    private static boolean isFull(StreamLimits limits, long onSubject) {
        return limits.maxMessagesPerSubject() > 0 && onSubject >= limits.maxMessagesPerSubject();
    }

    /** True where a replacement must be carried out before the next message is judged. */
    public static boolean judgesTotals(StreamConfig config) {
        StreamLimits limits = config.limits();
        return limits.discard() == Discard.NEW && (limits.maxMessages() > 0 || limits.maxBytes() > 0);
    }

    /** How many messages too many there are. */
    public static long excessMessages(StreamLimits limits, Totals totals) {
        return limits.maxMessages() > 0 ? Math.max(0, totals.messages - limits.maxMessages()) : 0;
    }

    /** How many bytes too many there are. */
    public static long excessBytes(StreamLimits limits, Totals totals) {
        return limits.maxBytes() > 0 ? Math.max(0, totals.bytes - limits.maxBytes()) : 0;
    }
}
