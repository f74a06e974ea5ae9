package io.tidemark.stream.model.config;

import io.tidemark.stream.model.AssetName;
import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.subject.Subject;
import java.util.Map;
import java.util.TreeMap;

/**
 * A stream template: the first message on a subject that it matches creates a stream for that one subject.
 *
 * @param id distinguishes stored templates that had the same name; empty for a template in the configuration file
 * @param config complete; its name is {@link #NO_NAME}
 * @param maxStreams 0 means unlimited
 * @param inactiveThresholdNanos how long a stream may be empty and unused before it is deleted; 0 means forever
 */
public record StreamTemplate(
        String id, String account, String name, StreamConfig config, int maxStreams, long inactiveThresholdNanos) {
    public static final int FEATURE_LEVEL = 8;

    /** The metadata of a stream that names the template that created it. The API shows it as {@code template_owner}. */
    public static final String OWNER_KEY = "_nats.template_owner";

    /** The name that nats-server shows in a template's stream config. */
    private static final String NO_NAME = "_";

    private static final long MIN_THRESHOLD_NANOS = 1_000_000_000L;

    /** As long as the hash in a stream's name, for which the template's name must leave room. */
    private static final String NO_HASH = "00000000000000000000000000000000";

    /** Validates and completes a template that a client or the configuration file describes. */
    public static Checked<StreamTemplate> complete(
            String account,
            String name,
            StreamConfigRequest request,
            long maxStreams,
            long inactiveThresholdNanos,
            ServerLimits limits) {
        StreamConfig raw = request.raw();
        String problem = problem(name, raw, maxStreams, inactiveThresholdNanos);
        if (!problem.isEmpty()) {
            return new Checked.Refused<>(JetStreamApiError.TEMPLATE_CREATE.with(problem));
        }
        Checked<StreamConfig> config = StreamConfigRules.completeNew(
                new StreamConfigRequest(raw.named(NO_NAME, raw.subjects()), request.pedantic(), request.preferred()),
                limits);
        return config instanceof Checked.Accepted<StreamConfig> accepted
                ? new Checked.Accepted<>(new StreamTemplate(
                        "",
                        account,
                        name,
                        accepted.config(),
                        (int) Math.min(maxStreams, Integer.MAX_VALUE),
                        inactiveThresholdNanos))
                : new Checked.Refused<>(((Checked.Refused<StreamConfig>) config).reason());
    }

    private static String problem(String name, StreamConfig raw, long maxStreams, long inactiveThresholdNanos) {
        if (!isUsable(name)) {
            return "template name is required and can not contain '.', '*', '>', '\\', '/'";
        } else if (AssetName.isTooLong(name + "_" + NO_HASH)) {
            return "template name is too long, maximum allowed is " + (AssetName.MAX_SIZE - NO_HASH.length() - 1);
        } else if (!raw.name().isEmpty() && !raw.name().equals(NO_NAME)) {
            return "template config name should be empty";
        } else if (raw.subjects().isEmpty() || !raw.origins().isEmpty()) {
            return "template config needs subjects, and can not have a mirror or sources";
        } else if (raw.subjects().stream()
                .filter(Subject::isValid)
                .map(Subject::new)
                .anyMatch(StreamTemplate::isReserved)) {
            return "template subjects can not overlap with $JS.> or $SYS.>";
        } else if (inactiveThresholdNanos != 0 && ChainRules.isChained(raw)) {
            return "inactive_threshold can not be combined with " + ChainRules.KEY
                    + ": a new stream would start a new chain";
        } else if (maxStreams < 0) {
            return "max_streams can not be negative";
        }
        return inactiveThresholdNanos == 0 || inactiveThresholdNanos >= MIN_THRESHOLD_NANOS
                ? ""
                : "inactive_threshold must be at least 1s";
    }

    private static boolean isReserved(Subject subject) {
        return subject.overlaps(new Subject("$JS.>")) || subject.overlaps(new Subject("$SYS.>"));
    }

    public static boolean isUsable(String name) {
        return AssetName.isValid(name) && !AssetName.hasPathSeparator(name);
    }

    /** The name of the template that created the stream; empty if none did. */
    public static String ownerOf(StreamConfig config) {
        return config.metadata().getOrDefault(OWNER_KEY, "");
    }

    /** The config with this owner; empty for none. */
    public static StreamConfig ownedBy(String template, StreamConfig config) {
        Map<String, String> metadata = new TreeMap<>(config.metadata());
        metadata.compute(OWNER_KEY, (key, before) -> template.isEmpty() ? null : template);
        return config.withMetadata(metadata);
    }

    public StreamTemplate withId(String newId) {
        return new StreamTemplate(newId, account, name, config, maxStreams, inactiveThresholdNanos);
    }

    public boolean isFull(int streams) {
        return maxStreams > 0 && streams >= maxStreams;
    }
}
