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
 * A stream's config as somebody sent it: {@link StreamConfigRules} makes a complete one of it.
 *
 * @param raw as sent: what was left out is 0, empty or the first constant; nothing is checked yet
 * @param pedantic refuse what would otherwise be mended silently
 * @param preferred name of the node that is to lead; empty: whichever
 */
public record StreamConfigRequest(StreamConfig raw, boolean pedantic, String preferred) {
    /** A config of which nothing was sent. */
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

    /** A request for just this. */
    public static StreamConfigRequest of(StreamConfig raw) {
        return new StreamConfigRequest(raw, false, "");
    }
}
