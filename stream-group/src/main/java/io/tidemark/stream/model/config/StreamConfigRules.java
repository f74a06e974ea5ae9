package io.tidemark.stream.model.config;

import static io.tidemark.stream.model.JetStreamApiError.PEDANTIC;
import static io.tidemark.stream.model.JetStreamApiError.STREAM_INVALID_CONFIG;

import io.tidemark.stream.model.ApiLevel;
import io.tidemark.stream.model.AssetName;
import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.GoDuration;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.StreamConfig.ConsumerLimits;
import io.tidemark.stream.model.config.StreamConfig.Discard;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import io.tidemark.stream.model.config.StreamConfig.Storage;
import io.tidemark.stream.model.config.StreamConfig.StreamLimits;
import io.tidemark.stream.model.config.StreamConfig.StreamPermissions;
import io.tidemark.stream.model.subject.FilterTree;
import io.tidemark.stream.model.subject.Subject;
import io.tidemark.stream.model.subject.SubjectFilter;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Validates and completes stream configs with nats-server's defaults, checks and error texts, in nats-server's order.
 * Pure functions.
 *
 * <p>The meta group runs the checks that involve other streams (names, subjects, an account's stream count), using
 * {@link #overlaps}.
 */
public final class StreamConfigRules {
    private static final int MAX_DESCRIPTION_SIZE = 4096;
    private static final int MAX_METADATA_SIZE = 131072;
    private static final int MAX_REPLICAS = 5;
    private static final int FEW_SUBJECTS = 16;
    private static final long MIN_NANOS = 100_000_000L;
    private static final long DEFAULT_DUPLICATE_WINDOW_NANOS = 120_000_000_000L;
    private static final List<Subject> API_SUBJECTS =
            List.of(new Subject("$JS.>"), new Subject("$JSC.>"), new Subject("$NRG.>"));
    private static final Subject API_EVENTS = new Subject("$JS.EVENT.>");
    private static final Subject SYSTEM_SUBJECTS = new Subject("$SYS.>");
    private static final Subject SYSTEM_ACCOUNTS = new Subject("$SYS.ACCOUNT.>");

    private StreamConfigRules() {}

    /** Validates and completes the config of a new stream. */
    public static Checked<StreamConfig> completeNew(StreamConfigRequest request, ServerLimits limits) {
        StreamPermissions permissions = request.raw().permissions();
        return name(request.raw())
                .or(() -> refuseIf(permissions.sealed(), "stream configuration for create can not be sealed"))
                .or(() -> refuseIf(!StreamTemplate.ownerOf(request.raw()).isEmpty(), "stream not owned by template"))
                .or(() -> refuseIf(
                        permissions.mirrorDirect() && request.raw().origins().mirror() == null,
                        "stream has no mirror but does have mirror direct"))
                .<Checked<StreamConfig>>map(Checked.Refused::new)
                .orElseGet(() -> complete(request, limits));
    }

    /** Validates and completes an updated config without considering the current one, see {@link #checkUpdate}. */
    public static Checked<StreamConfig> completeUpdate(StreamConfigRequest request, ServerLimits limits) {
        return name(request.raw())
                .<Checked<StreamConfig>>map(Checked.Refused::new)
                .orElseGet(() -> complete(request, limits));
    }

    /** Validates an update from one complete config to another. */
    public static Optional<Rejected> checkUpdate(StreamConfig before, StreamConfig after) {
        StreamPermissions had = before.permissions();
        StreamPermissions gets = after.permissions();
        boolean isWorkQueue = after.retention() == Retention.WORK_QUEUE;
        boolean wasWorkQueue = before.retention() == Retention.WORK_QUEUE;
        return refuseIf(!after.name().equals(before.name()), "stream configuration name must match original")
                .or(() -> refuseUpdateIf(after.storage() != before.storage(), "can not change storage type"))
                .or(() -> refuseUpdateIf(
                        isWorkQueue != wasWorkQueue, "can not change retention policy to/from workqueue"))
                .or(() -> refuseUpdateIf(had.sealed() && !gets.sealed(), "can not unseal a sealed stream"))
                .or(() -> refuseUpdateIf(had.denyDelete() && !gets.denyDelete(), "can not cancel deny message deletes"))
                .or(() -> refuseUpdateIf(had.denyPurge() && !gets.denyPurge(), "can not cancel deny purge"))
                .or(() -> refuseIf(
                        had.allowMessageTtl() && !gets.allowMessageTtl(), "message TTL status can not be disabled"))
                .or(() -> StreamFeatureRules.checkUpdate(before.features(), after.features()))
                .or(() -> StreamOriginRules.checkUpdate(before, after));
    }

    /**
     * Checks the existing consumers against the stream's new consumer limits. The error lists the names in sorted
     * order.
     */
    public static Optional<Rejected> checkConsumers(StreamConfig after, Collection<ConsumerConfig> consumers) {
        ConsumerLimits limits = after.consumerLimits();
        String violating = consumers.stream()
                .filter(consumer -> exceeds(consumer.inactiveThresholdNanos(), limits.inactiveThresholdNanos())
                        || exceeds(consumer.maxAckPending(), limits.maxAckPending()))
                .map(ConsumerConfig::name)
                .sorted()
                .collect(Collectors.joining(", "));
        return violating.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        JetStreamApiError.STREAM_UPDATE.with("change to limits violates consumers: " + violating));
    }

    /** Whether any subject matches both lists. */
    public static boolean overlaps(List<String> subjects, List<String> others) {
        if (Math.min(subjects.size(), others.size()) <= FEW_SUBJECTS) {
            return subjects.stream()
                    .map(Subject::new)
                    .anyMatch(subject -> others.stream().map(Subject::new).anyMatch(subject::overlaps));
        }
        FilterTree<Subject> tree =
                SubjectFilter.tree(subjects.stream().map(Subject::new).toList());
        return others.stream().anyMatch(other -> tree.overlaps(new Subject(other), any -> true));
    }

    /** Whether creating {@code other} when {@code one} exists changes nothing. Ignores the server's metadata. */
    public static boolean isSame(StreamConfig one, StreamConfig other) {
        return one.withMetadata(ApiLevel.plain(one.metadata()))
                .equals(other.withMetadata(ApiLevel.plain(other.metadata())));
    }

    private static Checked<StreamConfig> complete(StreamConfigRequest request, ServerLimits limits) {
        StreamConfig raw = request.raw();
        StreamConfig filled = fill(raw, limits);
        return sizes(filled)
                .or(() -> RequestLimits.check(filled))
                .or(() -> replicas(raw))
                .or(() -> pedanticLimits(request))
                .or(() -> ages(request, filled, limits))
                .or(() -> StreamFeatureRules.pedantic(request))
                .or(() -> policies(raw, filled))
                .or(() -> StreamFeatureRules.markersAndPersistence(filled))
                .or(() -> subjects(filled))
                .or(() -> StreamOriginRules.check(raw, filled))
                .or(() -> StreamFeatureRules.transform(filled))
                .or(() -> placement(request, filled, limits))
                .or(() -> StreamFeatureRules.republish(filled))
                .or(() -> ChainRules.check(filled))
                .or(() -> accountLimits(filled, limits))
                .or(() -> StreamOriginRules.filters(filled.origins()))
                .<Checked<StreamConfig>>map(Checked.Refused::new)
                .orElseGet(() -> new Checked.Accepted<>(filled));
    }

    private static StreamConfig fill(StreamConfig raw, ServerLimits limits) {
        StreamLimits given = raw.limits();
        StreamPermissions permissions = StreamFeatureRules.fill(raw.permissions(), raw.features());
        return new StreamConfig(
                raw.name(),
                raw.description(),
                raw.subjects().isEmpty() && raw.origins().isEmpty() ? List.of(raw.name()) : raw.subjects(),
                raw.retention(),
                raw.storage(),
                raw.replicas() == 0 ? 1 : raw.replicas(),
                raw.noAck(),
                new StreamLimits(
                        (int) unlimited(given.maxConsumers()),
                        unlimited(given.maxMessages()),
                        unlimited(given.maxBytes()),
                        given.maxAgeNanos(),
                        unlimited(given.maxMessagesPerSubject()),
                        (int) unlimited(given.maxMessageSize()),
                        given.discard(),
                        given.discardNewPerSubject()),
                raw.duplicateWindowNanos() == 0 && raw.origins().isEmpty()
                        ? defaultDuplicateWindow(given.maxAgeNanos(), limits)
                        : raw.duplicateWindowNanos(),
                raw.firstSequence(),
                raw.compression(),
                permissions,
                raw.consumerLimits(),
                ApiLevel.stored(ChainRules.stored(raw), StreamFeatureRules.requiredLevel(permissions, raw.features())),
                StreamFeatureRules.fill(raw),
                raw.origins(),
                raw.placement());
    }

    private static long unlimited(long given) {
        return given <= 0 ? -1 : given;
    }

    private static long defaultDuplicateWindow(long maxAgeNanos, ServerLimits limits) {
        long window = DEFAULT_DUPLICATE_WINDOW_NANOS;
        if (limits.duplicateWindowNanos() > 0) {
            window = Math.min(window, limits.duplicateWindowNanos());
        }
        return maxAgeNanos == 0 ? window : Math.min(window, maxAgeNanos);
    }

    private static Optional<Rejected> name(StreamConfig raw) {
        if (AssetName.hasPathSeparator(raw.name())) {
            return Optional.of(JetStreamApiError.STREAM_NAME_PATH_SEPARATORS.rejected());
        }
        return refuseIf(
                        !AssetName.isValid(raw.name()),
                        "stream name is required and can not contain '.', '*', '>', '\\', '/'")
                .or(() -> refuseIf(
                        AssetName.isTooLong(raw.name()),
                        "stream name is too long, maximum allowed is " + AssetName.MAX_SIZE));
    }

    private static Optional<Rejected> sizes(StreamConfig filled) {
        return refuseIf(
                        AssetName.sizeOf(filled.description()) > MAX_DESCRIPTION_SIZE,
                        "stream description is too long, maximum allowed is " + MAX_DESCRIPTION_SIZE)
                .or(() -> refuseIf(
                        sizeOf(filled.metadata()) > MAX_METADATA_SIZE,
                        "stream metadata exceeds maximum size of " + MAX_METADATA_SIZE + " bytes"));
    }

    private static Optional<Rejected> replicas(StreamConfig raw) {
        if (raw.replicas() < 0) {
            return Optional.of(JetStreamApiError.REPLICAS_NEGATIVE.rejected());
        }
        return refuseIf(raw.replicas() > MAX_REPLICAS, "maximum replicas is " + MAX_REPLICAS);
    }

    private static Optional<Rejected> pedanticLimits(StreamConfigRequest request) {
        StreamLimits given = request.raw().limits();
        if (!request.pedantic()) {
            return Optional.empty();
        }
        return pedanticLimit(given.maxMessages(), "max_msgs")
                .or(() -> pedanticLimit(given.maxMessagesPerSubject(), "max_msgs_per_subject"))
                .or(() -> pedanticLimit(given.maxBytes(), "max_bytes"))
                .or(() -> pedanticLimit(given.maxMessageSize(), "max_msg_size"))
                .or(() -> pedanticLimit(given.maxConsumers(), "max_consumers"));
    }

    private static Optional<Rejected> pedanticLimit(long given, String field) {
        return given < -1 ? Optional.of(PEDANTIC.with(field + " must be set to -1")) : Optional.empty();
    }

    private static Optional<Rejected> ages(StreamConfigRequest request, StreamConfig filled, ServerLimits limits) {
        long maxAge = filled.limits().maxAgeNanos();
        long window = filled.duplicateWindowNanos();
        long maxWindow = limits.duplicateWindowNanos();
        return pedanticWindow(request, limits)
                .or(() -> refuseIf(maxAge < 0, "max age can not be negative"))
                .or(() -> refuseIf(maxAge != 0 && maxAge < MIN_NANOS, "max age needs to be >= 100ms"))
                .or(() -> refuseIf(window < 0, "duplicates window can not be negative"))
                .or(() -> refuseIf(maxAge != 0 && window > maxAge, "duplicates window can not be larger then max age"))
                .or(() -> refuseIf(
                        maxWindow > 0 && window > maxWindow,
                        "duplicates window can not be larger then server limit of " + GoDuration.format(maxWindow)))
                .or(() -> refuseIf(window > 0 && window < MIN_NANOS, "duplicates window needs to be >= 100ms"));
    }

    private static Optional<Rejected> pedanticWindow(StreamConfigRequest request, ServerLimits limits) {
        long maxAge = request.raw().limits().maxAgeNanos();
        long window = DEFAULT_DUPLICATE_WINDOW_NANOS;
        if (!request.pedantic() || request.raw().duplicateWindowNanos() != 0) {
            return Optional.empty();
        }
        if (limits.duplicateWindowNanos() > 0 && window > limits.duplicateWindowNanos()) {
            return Optional.of(PEDANTIC.with("duplicate window limits are higher than current limits"));
        }
        return maxAge != 0 && maxAge < window
                ? Optional.of(PEDANTIC.with("duplicate window cannot be bigger than max age"))
                : Optional.empty();
    }

    private static Optional<Rejected> policies(StreamConfig raw, StreamConfig filled) {
        StreamPermissions permissions = filled.permissions();
        StreamLimits limits = filled.limits();
        boolean perSubject = limits.discardNewPerSubject();
        return refuseIf(permissions.denyPurge() && permissions.allowRollup(), "roll-ups require the purge permission")
                .or(() -> StreamFeatureRules.countersAndSchedules(raw, filled))
                .or(() -> refuseIf(
                        perSubject && limits.discard() != Discard.NEW,
                        "discard new per subject requires discard new policy to be set"))
                .or(() -> refuseIf(
                        perSubject && limits.maxMessagesPerSubject() <= 0,
                        "discard new per subject requires max msgs per subject > 0"));
    }

    private static Optional<Rejected> subjects(StreamConfig filled) {
        FilterTree<String> earlier = new FilterTree<>();
        for (String text : filled.subjects()) {
            Optional<Rejected> problem = subject(filled, text);
            if (problem.isPresent()) {
                return problem;
            }
            Subject subject = new Subject(text);
            if (earlier.overlaps(subject, any -> true)) {
                String first = filled.subjects().stream()
                        .filter(other -> subject.overlaps(new Subject(other)))
                        .findFirst()
                        .orElseThrow();
                return refuseIf(true, "subject \"" + first + "\" overlaps with \"" + text + "\"");
            }
            earlier.add(SubjectFilter.of(text), text);
        }
        return Optional.empty();
    }

    private static Optional<Rejected> subject(StreamConfig filled, String text) {
        if (text.equals(">")) {
            return refuseIf(!filled.noAck(), "capturing all subjects requires no-ack to be true")
                    .or(() -> refuseIf(filled.replicas() > 1, "capturing all subjects requires replicas of 1"));
        }
        if (!Subject.isValid(text)) {
            return refuseIf(true, "invalid subject");
        }
        Subject subject = new Subject(text);
        boolean takesApi = API_SUBJECTS.stream().anyMatch(subject::overlaps) && !API_EVENTS.covers(subject);
        boolean takesSystem = subject.overlaps(SYSTEM_SUBJECTS) && !SYSTEM_ACCOUNTS.covers(subject);
        return refuseIf(
                        !filled.noAck() && takesApi,
                        "subjects that overlap with jetstream api require no-ack to be true")
                .or(() -> refuseIf(
                        !filled.noAck() && takesSystem,
                        "subjects that overlap with system api require no-ack to be true"));
    }

    private static Optional<Rejected> placement(StreamConfigRequest request, StreamConfig filled, ServerLimits limits) {
        if (filled.replicas() > 1 && !limits.isClustered()) {
            return Optional.of(JetStreamApiError.REPLICAS_NOT_SUPPORTED.rejected());
        }
        String cluster = filled.placement().cluster();
        boolean isElsewhere = limits.isClustered() && !cluster.isEmpty() && !cluster.equals(limits.clusterName());
        return refuseIf(!request.preferred().isEmpty(), "preferred server not permitted in placement")
                .or(() -> isElsewhere
                        ? Optional.of(JetStreamApiError.NO_SUITABLE_PEERS.with("no suitable peers for placement"))
                        : Optional.empty());
    }

    private static Optional<Rejected> accountLimits(StreamConfig filled, ServerLimits limits) {
        long maxBytes = filled.limits().maxBytes();
        long maxStreamBytes = filled.storage() == Storage.FILE
                ? limits.account().maxFileStreamBytes()
                : limits.account().maxMemoryStreamBytes();
        if (limits.account().maxBytesRequired() && maxBytes <= 0) {
            return Optional.of(JetStreamApiError.MAX_BYTES_REQUIRED.rejected());
        }
        return maxStreamBytes > 0 && (maxBytes <= 0 || maxBytes > maxStreamBytes)
                ? Optional.of(JetStreamApiError.MAX_STREAM_BYTES_EXCEEDED.rejected())
                : Optional.empty();
    }

    /** The config to store after a validated update. Sealing disables removal by age, by request and by replacement. */
    public static StreamConfig stored(StreamConfig config) {
        return config.permissions().sealed() ? seal(config) : config;
    }

    private static StreamConfig seal(StreamConfig config) {
        StreamLimits limits = config.limits();
        StreamPermissions permissions = config.permissions();
        return config.withLimits(new StreamLimits(
                        limits.maxConsumers(),
                        limits.maxMessages(),
                        limits.maxBytes(),
                        0,
                        limits.maxMessagesPerSubject(),
                        limits.maxMessageSize(),
                        Discard.NEW,
                        limits.discardNewPerSubject()))
                .withPermissions(new StreamPermissions(
                        true,
                        true,
                        true,
                        false,
                        permissions.allowDirect(),
                        permissions.mirrorDirect(),
                        permissions.allowMessageTtl(),
                        permissions.allowAtomic()));
    }

    /** The total size of the keys and values, in bytes. */
    static int sizeOf(Map<String, String> metadata) {
        return metadata.entrySet().stream()
                .mapToInt(entry -> AssetName.sizeOf(entry.getKey()) + AssetName.sizeOf(entry.getValue()))
                .sum();
    }

    private static boolean exceeds(long value, long cap) {
        return cap > 0 && value > cap;
    }

    private static Optional<Rejected> refuseUpdateIf(boolean wrong, String text) {
        return refuseIf(wrong, "stream configuration update " + text);
    }

    private static Optional<Rejected> refuseIf(boolean wrong, String text) {
        return wrong ? Optional.of(STREAM_INVALID_CONFIG.with(text)) : Optional.empty();
    }
}
