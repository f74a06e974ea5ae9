package io.tidemark.stream.model.config;

import io.tidemark.stream.model.config.StreamConfig.Compression;
import io.tidemark.stream.model.config.StreamConfig.ConsumerLimits;
import io.tidemark.stream.model.config.StreamConfig.Discard;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import io.tidemark.stream.model.config.StreamConfig.Storage;
import io.tidemark.stream.model.config.StreamConfig.StreamLimits;
import io.tidemark.stream.model.config.StreamConfig.StreamPermissions;
import java.util.List;
import java.util.Map;

/**
 * A stream config as the client sent it. {@link StreamConfigRules} validates and completes the config.
 *
 * @param raw as sent and not yet validated: omitted fields are 0, empty or the first enum constant
 * @param pedantic whether to reject values that would otherwise be corrected silently
 * @param preferred the name of the preferred leader node; empty for any
 */
public record StreamConfigRequest(StreamConfig raw, boolean pedantic, String preferred) {
    /** A config with every field omitted. */
    public static final StreamConfig EMPTY = new StreamConfig(
            "",
            "",
            List.of(),
            Retention.LIMITS,
            Storage.FILE,
            0,
            false,
            new StreamLimits(0, 0, 0, 0, 0, 0, Discard.OLD, false),
            0,
            0,
            Compression.NONE,
            new StreamPermissions(false, false, false, false, false, false),
            new ConsumerLimits(0, 0),
            Map.of());

    /** A non-pedantic request without a preferred leader. */
    public static StreamConfigRequest of(StreamConfig raw) {
        return new StreamConfigRequest(raw, false, "");
    }
}
