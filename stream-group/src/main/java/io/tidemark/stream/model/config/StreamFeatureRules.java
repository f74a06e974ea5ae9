package io.tidemark.stream.model.config;

import static io.tidemark.stream.model.JetStreamApiError.STREAM_INVALID_CONFIG;

import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.StreamConfig.Discard;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import io.tidemark.stream.model.config.StreamConfig.Storage;
import io.tidemark.stream.model.config.StreamConfig.StreamPermissions;
import io.tidemark.stream.model.config.StreamFeatures.PersistMode;
import io.tidemark.stream.model.config.StreamFeatures.Republish;
import io.tidemark.stream.model.subject.Subject;
import io.tidemark.stream.model.subject.SubjectMapper;
import io.tidemark.stream.model.subject.SubjectTransform;
import java.util.List;
import java.util.Optional;

/**
 * Validates {@link StreamFeatures} against the rest of a config, with nats-server's checks and error texts. Pure
 * functions.
 */
final class StreamFeatureRules {
    private static final long MIN_MARKER_TTL_NANOS = 1_000_000_000L;

    private StreamFeatureRules() {}

    /**
     * Enables the permissions that features imply: delete markers and schedules need rollups, and markers also need
     * message TTLs.
     */
    static StreamPermissions fill(StreamPermissions given, StreamFeatures features) {
        boolean hasMarkers = features.deleteMarkerTtlNanos() > 0;
        boolean rollsUp = (hasMarkers || features.allowSchedules()) && !given.allowRollup();
        return new StreamPermissions(
                given.sealed(),
                given.denyDelete(),
                given.denyPurge() && !rollsUp,
                given.allowRollup() || rollsUp,
                given.allowDirect(),
                given.mirrorDirect(),
                given.allowMessageTtl() || hasMarkers,
                given.allowAtomic());
    }

    /** Narrows a republish of everything to the transformed subjects; it would form a cycle otherwise. */
    static StreamFeatures fill(StreamConfig raw) {
        StreamFeatures given = raw.features();
        SubjectTransform transform = given.transform();
        Republish republish = given.republish();
        if (transform == null
                || republish == null
                || !republish.destination().equals(">")
                || !SubjectMapper.sourceOf(republish.transform()).equals(">")
                || !raw.subjects().equals(List.of(transform.source()))) {
            return given;
        }
        return new StreamFeatures(
                given.deleteMarkerTtlNanos(),
                transform,
                new Republish(transform.destination(), transform.destination(), republish.headersOnly()),
                given.allowCounter(),
                given.allowSchedules(),
                given.allowBatched(),
                given.persistMode());
    }

    static Optional<Rejected> pedantic(StreamConfigRequest request) {
        StreamPermissions given = request.raw().permissions();
        boolean hasMarkers = request.raw().features().deleteMarkerTtlNanos() > 0;
        boolean hasSchedules = request.raw().features().allowSchedules();
        if (!request.pedantic()) {
            return Optional.empty();
        }
        return refuseIf(
                        hasMarkers && !given.allowMessageTtl(),
                        "subject delete marker cannot be set if message TTLs are disabled")
                .or(() -> refuseIf(
                        hasMarkers && !given.allowRollup(),
                        "subject delete marker cannot be set if roll-ups are disabled"))
                .or(() -> refuseIf(
                        hasSchedules && !given.allowRollup(),
                        "message scheduling cannot be set if roll-ups are disabled"))
                .or(() -> fill(request.raw()).equals(request.raw().features())
                        ? Optional.empty()
                        : Optional.of(
                                JetStreamApiError.PEDANTIC.with("implicit republish based on subject transform")));
    }

    /**
     * The checks that run before the discard policy checks.
     *
     * @param raw the config as sent, without the settings that features imply
     */
    static Optional<Rejected> countersAndSchedules(StreamConfig raw, StreamConfig filled) {
        boolean discardsNew = filled.limits().discard() == Discard.NEW;
        StreamFeatures features = filled.features();
        Optional<Rejected> counter = !features.allowCounter()
                ? Optional.empty()
                : refuseIf(discardsNew, "counter stream cannot use discard new")
                        .or(() ->
                                refuseIf(raw.permissions().allowMessageTtl(), "counter stream cannot use message TTLs"))
                        .or(() -> refuseIf(features.allowSchedules(), "counter stream cannot use message schedules"))
                        .or(() -> refuseIf(
                                filled.retention() != Retention.LIMITS,
                                "counter stream can only use limits retention"));
        return counter.or(
                () -> refuseIf(features.allowSchedules() && discardsNew, "message scheduling cannot use discard new"));
    }

    static Optional<Rejected> markersAndPersistence(StreamConfig filled) {
        long markerTtl = filled.features().deleteMarkerTtlNanos();
        boolean isAsync = filled.features().persistMode() == PersistMode.ASYNC;
        return refuseIf(markerTtl < 0, "subject delete marker TTL must not be negative")
                .or(() -> refuseIf(
                        markerTtl > 0 && markerTtl < MIN_MARKER_TTL_NANOS,
                        "subject delete marker TTL must be at least 1 second"))
                .or(() -> refuseIf(
                        isAsync && filled.storage() != Storage.FILE,
                        "async persist mode is only supported on file storage"))
                .or(() -> refuseIf(
                        isAsync && filled.replicas() > 1, "async persist mode is not supported on replicated streams"))
                .or(() -> refuseIf(
                        isAsync && filled.permissions().allowAtomic(),
                        "async persist mode is not supported with atomic batch publish"));
    }

    static Optional<Rejected> transform(StreamConfig filled) {
        SubjectTransform transform = filled.features().transform();
        if (transform == null) {
            return Optional.empty();
        }
        String source = SubjectMapper.sourceOf(transform);
        if (!Subject.isValid(source)) {
            return Optional.of(JetStreamApiError.TRANSFORM_SOURCE_INVALID.with("invalid subject " + source));
        }
        return transform.destination().isEmpty()
                ? Optional.empty()
                : SubjectMapper.problem(transform).map(JetStreamApiError.TRANSFORM_DESTINATION_INVALID::with);
    }

    static Optional<Rejected> republish(StreamConfig filled) {
        Republish republish = filled.features().republish();
        if (republish == null || republish.destination().isEmpty()) {
            return Optional.empty();
        }
        boolean isCycle = Subject.isValid(republish.destination())
                && StreamConfigRules.overlaps(filled.subjects(), List.of(republish.destination()));
        return refuseIf(isCycle, "stream configuration for republish destination forms a cycle")
                .or(() -> refuseIf(
                        SubjectMapper.problem(republish.transform()).isPresent(),
                        "stream configuration for republish with transform from '" + republish.source() + "' to '"
                                + republish.destination() + "' not valid"));
    }

    /** Validates an update of the features. */
    static Optional<Rejected> checkUpdate(StreamFeatures before, StreamFeatures after) {
        return refuseIf(
                        before.allowCounter() != after.allowCounter(),
                        "stream configuration update can not change message counter setting")
                .or(() -> refuseIf(
                        before.allowSchedules() && !after.allowSchedules(), "message schedules can not be disabled"))
                .or(() -> refuseIf(
                        before.persistMode() != after.persistMode(),
                        "stream configuration update can not change persist mode"));
    }

    static int requiredLevel(StreamPermissions permissions, StreamFeatures features) {
        if (features.allowBatched()) {
            return 4;
        }
        boolean needsLevel2 = permissions.allowAtomic()
                || features.allowCounter()
                || features.allowSchedules()
                || features.persistMode() == PersistMode.ASYNC;
        return needsLevel2 ? 2 : permissions.allowMessageTtl() ? 1 : 0;
    }

    private static Optional<Rejected> refuseIf(boolean wrong, String text) {
        return wrong ? Optional.of(STREAM_INVALID_CONFIG.with(text)) : Optional.empty();
    }
}
