package io.tidemark.stream.model.config;

import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The metadata that makes a stream tamper-evident, and the settings that such a stream can't have. Pure functions. */
public final class ChainRules {
    public static final String KEY = "tidemark.chain";

    /** Only in responses and backups, and in the config of a stream that is being restored. */
    public static final String HEAD_KEY = "tidemark.chain.head";

    private static final String ALGORITHM = "sha256";
    private static final int FEATURE_LEVEL = 8;

    private ChainRules() {}

    public static boolean isChained(StreamConfig config) {
        return ALGORITHM.equals(config.metadata().get(KEY));
    }

    /** The metadata to store. Clients send the head back in an update; only a restore takes it over. */
    static Map<String, String> stored(StreamConfig raw) {
        Map<String, String> metadata = new TreeMap<>(raw.metadata());
        if (isChained(raw) && !raw.isBeingRestored()) {
            metadata.remove(HEAD_KEY);
        }
        return metadata;
    }

    /** Refuses the settings by which a message other than the oldest could be removed. */
    static Optional<Rejected> check(StreamConfig filled) {
        if (!filled.metadata().containsKey(KEY)) {
            return Optional.empty();
        }
        if (!isChained(filled)) {
            return refusal("must be \"" + ALGORITHM + "\"");
        }
        return cannotUse(filled.retention() != StreamConfig.Retention.LIMITS, "interest or work queue retention")
                .or(() -> cannotUse(
                        filled.origins().mirror() != null, "a mirror, which keeps its origin's hashes without it"))
                .or(() -> cannotUse(filled.features().allowSchedules(), "message schedules"))
                .or(() -> cannotUse(filled.permissions().allowMessageTtl(), "message TTLs"))
                .or(() -> cannotUse(filled.permissions().allowRollup(), "roll-ups"))
                .or(() -> cannotUse(filled.limits().maxMessagesPerSubject() > 0, "max_msgs_per_subject"));
    }

    /** An older build would store the messages without their hashes. */
    public static Optional<Rejected> checkNew(StreamConfig config, int featureLevel) {
        return isChained(config) && featureLevel < FEATURE_LEVEL
                ? refusal("needs feature level " + FEATURE_LEVEL + ": upgrade all nodes first")
                : Optional.empty();
    }

    public static Optional<Rejected> checkUpdate(StreamConfig before, StreamConfig after) {
        return isChained(before) == isChained(after)
                ? Optional.empty()
                : refusal("can not be added or removed by an update");
    }

    private static Optional<Rejected> cannotUse(boolean isUsed, String what) {
        return isUsed ? refusal("can not be combined with " + what) : Optional.empty();
    }

    private static Optional<Rejected> refusal(String text) {
        return Optional.of(JetStreamApiError.STREAM_INVALID_CONFIG.with("metadata " + KEY + " " + text));
    }
}
