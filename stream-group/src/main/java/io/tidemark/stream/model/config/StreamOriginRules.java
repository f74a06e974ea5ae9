package io.tidemark.stream.model.config;

import io.tidemark.stream.model.AssetName;
import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.subject.Subject;
import io.tidemark.stream.model.subject.SubjectMapper;
import io.tidemark.stream.model.subject.SubjectTransform;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Validates {@link StreamOrigins} against the rest of a config, with nats-server's checks and error texts. Pure
 * functions.
 */
public final class StreamOriginRules {
    /** A stream that is being restored has a single placeholder subject with this prefix. */
    public static final String HOLDING_SUBJECTS = "_RESTORE.";

    /**
     * The placeholder prefix since format 6. Restores in older logs use other placeholders and keep their old
     * behaviour.
     */
    public static final String FILLING_SUBJECTS = HOLDING_SUBJECTS + "filling.";

    private StreamOriginRules() {}

    /** The raw config is needed to distinguish given values from defaults. */
    static Optional<Rejected> check(StreamConfig raw, StreamConfig filled) {
        StreamSource mirror = filled.origins().mirror();
        return mirror == null ? sources(filled) : mirror(raw, filled, mirror);
    }

    private static Optional<Rejected> mirror(StreamConfig raw, StreamConfig filled, StreamSource mirror) {
        StreamFeatures features = filled.features();
        return refuseIf(raw.firstSequence() > 0, JetStreamApiError.MIRROR_WITH_FIRST_SEQUENCE)
                .or(() -> refuseIf(!raw.subjects().isEmpty(), JetStreamApiError.MIRROR_WITH_SUBJECTS))
                .or(() -> refuseIf(!filled.origins().sources().isEmpty(), JetStreamApiError.MIRROR_WITH_SOURCES))
                .or(() -> refuseIf(features.allowCounter(), JetStreamApiError.MIRROR_WITH_COUNTERS))
                .or(() -> refuseIf(filled.permissions().allowAtomic(), JetStreamApiError.MIRROR_WITH_ATOMIC_PUBLISH))
                .or(() -> refuseIf(features.allowBatched(), JetStreamApiError.MIRROR_WITH_BATCH_PUBLISH))
                .or(() -> refuseIf(features.allowSchedules(), JetStreamApiError.MIRROR_WITH_SCHEDULES))
                .or(() -> consumer(mirror, JetStreamApiError.MIRROR_CONSUMER_INVALID))
                .or(() -> refuseIf(hasBoth(mirror), JetStreamApiError.MIRROR_WITH_FILTER_AND_TRANSFORMS))
                .or(() -> refuseIf(
                        features.deleteMarkerTtlNanos() > 0,
                        JetStreamApiError.STREAM_INVALID_CONFIG.with("subject delete markers forbidden on mirrors")))
                .or(() -> transforms(
                        mirror,
                        JetStreamApiError.MIRROR_FILTER_INVALID,
                        JetStreamApiError.MIRROR_TRANSFORM_INVALID,
                        JetStreamApiError.MIRROR_FILTERS_OVERLAP,
                        Subject::overlaps))
                .or(() -> refuseIf(
                        mirror.external() == null && !AssetName.isValid(mirror.name()),
                        JetStreamApiError.MIRROR_NAME_INVALID))
                .or(() -> external(mirror))
                .or(() -> cycle(filled, List.of(mirror)));
    }

    private static Optional<Rejected> sources(StreamConfig filled) {
        List<StreamSource> sources = filled.origins().sources();
        Set<String> keys = new HashSet<>();
        Set<List<Object>> consumers = new HashSet<>();
        return refuseIf(
                        !sources.isEmpty() && filled.features().allowSchedules(),
                        JetStreamApiError.SOURCES_WITH_SCHEDULES)
                .or(() -> first(sources, source -> source(source, keys, consumers)))
                .or(() -> first(sources, StreamOriginRules::external))
                .or(() -> cycle(filled, sources));
    }

    private static Optional<Rejected> first(
            List<StreamSource> sources, Function<StreamSource, Optional<Rejected>> check) {
        return sources.stream().map(check).flatMap(Optional::stream).findFirst();
    }

    private static Optional<Rejected> source(StreamSource source, Set<String> keys, Set<List<Object>> consumers) {
        StreamSource.SourceConsumer consumer = source.consumer();
        return refuseIf(!AssetName.isValid(source.name()), JetStreamApiError.SOURCE_NAME_INVALID)
                .or(() -> refuseIf(!keys.add(source.key()), JetStreamApiError.SOURCE_DUPLICATE))
                .or(() -> refuseIf(hasBoth(source), JetStreamApiError.SOURCE_WITH_FILTER_AND_TRANSFORMS))
                .or(() -> transforms(
                        source,
                        JetStreamApiError.SOURCE_FILTER_INVALID,
                        JetStreamApiError.SOURCE_TRANSFORM_INVALID,
                        JetStreamApiError.SOURCE_FILTERS_OVERLAP,
                        (one, other) -> one.covers(other) || other.covers(one)))
                .or(() -> consumer(source, JetStreamApiError.SOURCE_CONSUMER_INVALID))
                .or(() -> refuseIf(
                        consumer != null && !consumers.add(List.of(source.name(), way(source), consumer.name())),
                        JetStreamApiError.SOURCE_CONSUMER_DUPLICATE));
    }

    private static String way(StreamSource source) {
        StreamSource.External external = source.external();
        return external == null ? "" : external.api();
    }

    private static boolean hasBoth(StreamSource source) {
        return !source.filterSubject().isEmpty() && !source.transforms().isEmpty();
    }

    /** A source with its own consumer must not set a start position or filter, because the consumer defines those. */
    private static Optional<Rejected> consumer(StreamSource source, JetStreamApiError error) {
        StreamSource.SourceConsumer consumer = source.consumer();
        return refuseIf(
                consumer != null
                        && (!AssetName.isValid(consumer.name())
                                || !Subject.isValid(consumer.deliverSubject())
                                || Subject.hasWildcard(consumer.deliverSubject())
                                || source.startSequence() != 0
                                || source.startTimeNanos() != 0
                                || !source.filterSubject().isEmpty()),
                error);
    }

    private static Optional<Rejected> external(StreamSource source) {
        StreamSource.External external = source.external();
        if (external == null) {
            return Optional.empty();
        }
        String api = external.api();
        return refuseIf(
                        !isPrefix(external.deliver()),
                        JetStreamApiError.EXTERNAL_DELIVERY_INVALID.with(external.deliver()))
                .or(() -> refuseIf(
                        !isPrefix(api),
                        JetStreamApiError.STREAM_INVALID_CONFIG.with("stream external api prefix \"" + api
                                + "\" must be a valid subject without wildcards")))
                .or(() -> refuseIf(api.equals("$JS.API"), JetStreamApiError.EXTERNAL_API_OVERLAPS.with(api)));
    }

    private static boolean isPrefix(String subject) {
        return subject.isEmpty() || Subject.isValid(subject) && !Subject.hasWildcard(subject);
    }

    private static Optional<Rejected> transforms(
            StreamSource source,
            JetStreamApiError filterInvalid,
            JetStreamApiError transformInvalid,
            JetStreamApiError overlap,
            BiPredicate<Subject, Subject> collide) {
        List<SubjectTransform> transforms = source.transforms();
        for (SubjectTransform transform : transforms) {
            if (!Subject.isValid(SubjectMapper.sourceOf(transform))) {
                return Optional.of(filterInvalid.with("invalid subject " + transform.source()));
            }
            Optional<String> problem =
                    transform.destination().isEmpty() ? Optional.empty() : SubjectMapper.problem(transform);
            if (problem.isPresent()) {
                return Optional.of(transformInvalid.with(problem.get()));
            }
        }
        List<Subject> taken = new ArrayList<>();
        for (SubjectTransform transform : transforms) {
            Subject subject = new Subject(SubjectMapper.sourceOf(transform));
            if (taken.stream().anyMatch(earlier -> collide.test(earlier, subject))) {
                return Optional.of(overlap.rejected());
            }
            taken.add(subject);
        }
        return Optional.empty();
    }

    /** Validates the filter subjects. Runs after all other checks. */
    static Optional<Rejected> filters(StreamOrigins origins) {
        StreamSource mirror = origins.mirror();
        return mirror == null
                ? first(origins.sources(), source -> filter(source, "source: "))
                : filter(mirror, "mirror ");
    }

    private static Optional<Rejected> filter(StreamSource source, String place) {
        String filter = source.filterSubject();
        return refuseIf(
                !filter.isEmpty() && !Subject.isValid(filter),
                JetStreamApiError.STREAM_CREATE.with(
                        "subject filter '" + filter + "' for the " + place + "invalid subject"));
    }

    /**
     * Applies the rules that depend on the origin streams, if known: their messages must fit the maximum message size,
     * and a mirror serves direct gets if its origin does.
     *
     * @param config a complete config
     * @param find looks up the account's stream by name; returns null if there is none
     */
    public static Checked<StreamConfig> completeBeside(
            StreamConfig config, boolean isPedantic, Function<String, @Nullable StreamConfig> find) {
        StreamSource mirror = config.origins().mirror();
        List<StreamSource> sources = mirror == null ? config.origins().sources() : List.of(mirror);
        StreamConfig origin = null;
        for (StreamSource source : sources) {
            origin = source.external() == null ? find.apply(source.name()) : null;
            int size = origin == null ? 0 : origin.limits().maxMessageSize();
            if (config.limits().maxMessageSize() > 0 && config.limits().maxMessageSize() < size) {
                return new Checked.Refused<>(
                        (mirror == null ? JetStreamApiError.SOURCE_MESSAGE_SIZE : JetStreamApiError.MIRROR_MESSAGE_SIZE)
                                .rejected());
            }
        }
        if (mirror == null || origin == null) {
            return new Checked.Accepted<>(config);
        }
        boolean isDirect = origin.permissions().allowDirect();
        if (isPedantic && isDirect != config.permissions().mirrorDirect()) {
            return new Checked.Refused<>(
                    JetStreamApiError.PEDANTIC.with("origin stream has direct get set, mirror has it disabled"));
        }
        return new Checked.Accepted<>(
                config.withPermissions(config.permissions().withMirrorDirect(isDirect)));
    }

    /** Detects only a stream that copies itself. Longer cycles are checked against the account's other streams. */
    private static Optional<Rejected> cycle(StreamConfig filled, List<StreamSource> sources) {
        boolean isOwn = sources.stream()
                .anyMatch(source -> source.external() == null && source.name().equals(filled.name()));
        return refuseIf(isOwn, JetStreamApiError.STREAM_INVALID_CONFIG.with("detected cycle"));
    }

    /**
     * Rejects a stream whose messages would return to it through other streams. Like nats-server, allows a cycle whose
     * last edge has a filter.
     *
     * @param find looks up the account's stream by name; returns null if there is none
     */
    public static Optional<Rejected> refuseCycle(StreamConfig config, Function<String, @Nullable StreamConfig> find) {
        boolean isCycle = new SourceGraph(config, find).leadBack() || sourcesAStreamAndItsMirror(config, find);
        return refuseIf(isCycle, JetStreamApiError.STREAM_INVALID_CONFIG.with("detected cycle"));
    }

    /** Each message would be stored twice. Like nats-server, this finds a mirror that is listed after its origin. */
    private static boolean sourcesAStreamAndItsMirror(
            StreamConfig config, Function<String, @Nullable StreamConfig> find) {
        Set<String> earlier = new HashSet<>();
        for (StreamSource source : config.origins().sources()) {
            if (source.external() == null && source.subjects().isEmpty()) {
                StreamConfig origin = find.apply(source.name());
                StreamSource mirror = origin == null ? null : origin.origins().mirror();
                if (mirror != null && mirror.external() == null && earlier.contains(mirror.name())) {
                    return true;
                }
                earlier.add(source.name());
            }
        }
        return false;
    }

    /** The graph of mirrors and sources that feed a stream. */
    private static final class SourceGraph {
        private final StreamConfig to;
        private final Function<String, @Nullable StreamConfig> find;
        private final Set<String> inFlight = new HashSet<>();
        private final Set<String> done = new HashSet<>();

        private SourceGraph(StreamConfig to, Function<String, @Nullable StreamConfig> find) {
            this.to = to;
            this.find = find;
        }

        /** Searches depth first, without recursion: a chain may be thousands of streams long. */
        private boolean leadBack() {
            Deque<Map.Entry<StreamConfig, Iterator<StreamSource>>> path = new ArrayDeque<>();
            StreamConfig next = to;
            do {
                if (next != null && !done.contains(next.name())) {
                    if (!inFlight.add(next.name())) {
                        return true;
                    }
                    path.push(Map.entry(next, next.origins().all().iterator()));
                }
                Map.Entry<StreamConfig, Iterator<StreamSource>> last = path.element();
                if (last.getValue().hasNext()) {
                    next = origin(last.getKey(), last.getValue().next());
                } else {
                    next = null;
                    inFlight.remove(last.getKey().name());
                    done.add(path.pop().getKey().name());
                }
            } while (!path.isEmpty());
            return false;
        }

        private @Nullable StreamConfig origin(StreamConfig from, StreamSource source) {
            if (source.external() != null) {
                return null;
            }
            if (source.name().equals(to.name())) {
                return from.name().equals(to.name()) || source.filterSubject().isEmpty() ? to : null;
            }
            return find.apply(source.name());
        }
    }

    /**
     * A mirror may only be changed into an ordinary stream. Only a stream that was being restored may become a mirror.
     */
    static Optional<Rejected> checkUpdate(StreamConfig before, StreamConfig after) {
        StreamSource mirror = after.origins().mirror();
        boolean isRestored = before.subjects().stream().anyMatch(subject -> subject.startsWith(HOLDING_SUBJECTS));
        boolean changes = mirror != null && !mirror.equals(before.origins().mirror()) && !isRestored;
        return refuseIf(changes, JetStreamApiError.MIRROR_NOT_UPDATABLE);
    }

    private static Optional<Rejected> refuseIf(boolean wrong, JetStreamApiError error) {
        return refuseIf(wrong, error.rejected());
    }

    private static Optional<Rejected> refuseIf(boolean wrong, Rejected reason) {
        return wrong ? Optional.of(reason) : Optional.empty();
    }
}
