package io.tidemark.stream.state.table;

import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfig.Discard;
import io.tidemark.stream.model.config.StreamConfig.Storage;
import io.tidemark.stream.model.config.StreamConfig.StreamLimits;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Stream limit calculations: the accounted size of a message, and whether a full stream accepts a message. */
public final class Limits {
    private Limits() {}

    /** A message's contribution to the stream's byte count, using nats-server's formulas. */
    public static long messageBytes(Storage storage, int subjectSize, int headerSize, int payloadSize) {
        if (storage == Storage.MEMORY) {
            return subjectSize + headerSize + payloadSize + 16L;
        }
        return 22L + subjectSize + (headerSize > 0 ? 4L + headerSize : 0) + payloadSize + 8;
    }

    /**
     * Returns null if the message may be stored.
     *
     * @param messages the stream's message count
     * @param bytes the stream's byte count
     * @param onSubject the message count of the message's subject
     * @param oldestBytes the size of the subject's oldest message; evaluated only if needed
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
            // nats-server compares only with the replaced message, even if the result would fit.
            if (!replaces || messageBytes > oldestBytes.getAsLong()) {
                return JetStreamApiError.STORE_FAILED.with("maximum bytes exceeded");
            }
        }
        return null;
    }

    /** Like {@link #refusal} for a discard-new stream, but checks only the per-subject limit. */
    public static @Nullable Rejected subjectRefusal(StreamLimits limits, long onSubject) {
        return limits.discardNewPerSubject() && isFull(limits, onSubject)
                ? JetStreamApiError.STORE_FAILED.with("maximum messages per subject exceeded")
                : null;
    }

    private static boolean isFull(StreamLimits limits, long onSubject) {
        return limits.maxMessagesPerSubject() > 0 && onSubject >= limits.maxMessagesPerSubject();
    }

    /** Whether a replaced message must be removed before the next message is validated. */
    public static boolean enforcesTotalsOnPublish(StreamConfig config) {
        StreamLimits limits = config.limits();
        return limits.discard() == Discard.NEW && (limits.maxMessages() > 0 || limits.maxBytes() > 0);
    }

    /** The number of messages above the limit. */
    public static long excessMessages(StreamLimits limits, Totals totals) {
        return limits.maxMessages() > 0 ? Math.max(0, totals.messages - limits.maxMessages()) : 0;
    }

    /** The number of bytes above the limit. */
    public static long excessBytes(StreamLimits limits, Totals totals) {
        return limits.maxBytes() > 0 ? Math.max(0, totals.bytes - limits.maxBytes()) : 0;
    }
}
