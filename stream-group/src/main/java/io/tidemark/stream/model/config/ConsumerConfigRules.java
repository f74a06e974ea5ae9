package io.tidemark.stream.model.config;

import static io.tidemark.stream.model.JetStreamApiError.CONSUMER_INVALID_POLICY;
import static io.tidemark.stream.model.JetStreamApiError.PEDANTIC;

import io.tidemark.stream.model.ApiLevel;
import io.tidemark.stream.model.AssetName;
import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.GoDuration;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.config.ConsumerConfig.DeliverPolicy;
import io.tidemark.stream.model.config.ConsumerConfig.FilterForm;
import io.tidemark.stream.model.config.ConsumerConfig.NamedBy;
import io.tidemark.stream.model.config.ConsumerConfig.Priority;
import io.tidemark.stream.model.config.ConsumerConfig.PriorityPolicy;
import io.tidemark.stream.model.config.ConsumerConfig.PullLimits;
import io.tidemark.stream.model.config.ConsumerConfig.Push;
import io.tidemark.stream.model.config.ConsumerConfig.Start;
import io.tidemark.stream.model.config.StreamConfig.ConsumerLimits;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import io.tidemark.stream.model.subject.FilterTree;
import io.tidemark.stream.model.subject.Subject;
import io.tidemark.stream.model.subject.SubjectFilter;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Validates and completes consumer configs with nats-server's defaults, checks and error texts, in nats-server's order.
 * Pure functions.
 */
public final class ConsumerConfigRules {
    private static final int MAX_DESCRIPTION_SIZE = 4096;
    private static final int MAX_METADATA_SIZE = 131072;
    private static final long DEFAULT_ACK_WAIT_NANOS = 30_000_000_000L;
    private static final int DEFAULT_MAX_ACK_PENDING = 1000;
    private static final int DEFAULT_MAX_WAITING = 512;
    private static final long DEFAULT_INACTIVE_THRESHOLD_NANOS = 5_000_000_000L;
    private static final long MIN_HEARTBEAT_NANOS = 100_000_000L;
    private static final long FLOW_ACKS_HEARTBEAT_NANOS = 1_000_000_000L;
    private static final long MIN_EXPIRES_NANOS = 1_000_000L;
    private static final long DEFAULT_PIN_NANOS = 120_000_000_000L;
    private static final Pattern GROUP_NAME = Pattern.compile("[a-zA-Z0-9/_=-]{1,16}");
    private static final Pattern INTEGER = Pattern.compile("[+-]?[0-9]+");

    private ConsumerConfigRules() {}

    /**
     * Validates and completes the config of a new or updated consumer. Other consumers are not considered, see {@link
     * #checkWorkQueue}.
     *
     * @param generatedName the consumer's name if the request has none
     */
    public static Checked<ConsumerConfig> complete(
            ConsumerConfigRequest request, StreamConfig stream, ServerLimits limits, String generatedName) {
        ConsumerConfig filled = fill(request, stream, limits, generatedName);
        return name(request.chosenName())
                .or(() -> RequestLimits.check(filled))
                .or(() -> pedantic(request, stream))
                .or(() -> replicas(filled, stream, limits))
                .or(() -> redelivery(filled))
                .or(() -> refuseIf(
                        AssetName.sizeOf(filled.description()) > MAX_DESCRIPTION_SIZE,
                        JetStreamApiError.CONSUMER_DESCRIPTION_TOO_LONG.with("" + MAX_DESCRIPTION_SIZE)))
                .or(() -> filled.isPush() ? push(filled, stream) : pull(filled, stream, limits))
                .or(() -> limits(filled, stream, limits))
                .or(() -> direct(filled))
                .or(() -> priorities(filled))
                .or(() -> filters(request))
                .or(() -> start(request, filled))
                .or(() -> sampling(filled.sampleFrequency()))
                .or(() -> refuseIf(
                        filled.push().flowControl() && filled.push().idleHeartbeatNanos() == 0,
                        JetStreamApiError.FLOW_CONTROL_NEEDS_HEARTBEAT))
                .or(() -> refuseIf(
                        StreamConfigRules.sizeOf(filled.metadata()) > MAX_METADATA_SIZE,
                        JetStreamApiError.CONSUMER_METADATA_TOO_LONG.with("128KB")))
                .or(() -> ConsumerExtension.check(filled, stream))
                .or(() -> unsupported(request))
                .<Checked<ConsumerConfig>>map(Checked.Refused::new)
                .orElseGet(() -> new Checked.Accepted<>(filled));
    }

    /** Validates an update from one complete config to another. */
    public static Optional<Rejected> checkUpdate(ConsumerConfig before, ConsumerConfig after) {
        Start had = before.start();
        Start gets = after.start();
        Push pushed = before.push();
        Push pushes = after.push();
        return changed(had.policy(), gets.policy(), "deliver policy")
                .or(() -> changed(before.memoryStorage(), after.memoryStorage(), "storage type"))
                .or(() -> changed(had.sequence(), gets.sequence(), "start sequence"))
                .or(() -> changed(had.timeNanos(), gets.timeNanos(), "start time"))
                .or(() -> changed(before.ackPolicy(), after.ackPolicy(), "ack policy"))
                .or(() -> changed(before.replayPolicy(), after.replayPolicy(), "replay policy"))
                .or(() -> changed(pushed.idleHeartbeatNanos(), pushes.idleHeartbeatNanos(), "heart beats"))
                .or(() -> changed(pushed.flowControl(), pushes.flowControl(), "flow control"))
                .or(() -> changed(before.direct(), after.direct(), "direct"))
                .or(() -> changed(before.isForCopy(), after.isForCopy(), "sourcing"))
                .or(() -> refuseUpdateIf(
                        !before.isPush() && after.isPush(), "can not update pull consumer to push based"))
                .or(() -> refuseUpdateIf(
                        before.isPush() && !after.isPush(), "can not update push consumer to pull based"))
                .or(() -> changed(before.pull().maxWaiting(), after.pull().maxWaiting(), "max waiting"));
    }

    /**
     * Validates a consumer against a work queue's existing consumers, ignoring the one of the same name that it
     * replaces.
     */
    public static Optional<Rejected> checkWorkQueue(
            StreamConfig stream, ConsumerConfig config, Collection<ConsumerConfig> consumers) {
        if (stream.retention() != Retention.WORK_QUEUE || config.isForCopy()) {
            return Optional.empty();
        }
        List<ConsumerConfig> others = consumers.stream()
                .filter(other -> !other.isForCopy() && !other.name().equals(config.name()))
                .toList();
        boolean isUnfiltered = config.filterSubjects().isEmpty();
        boolean hasOwnAcks = config.ackPolicy() == AckPolicy.EXPLICIT || config.ackPolicy() == AckPolicy.FLOW_CONTROL;
        return refuseIf(!hasOwnAcks, JetStreamApiError.WORK_QUEUE_NEEDS_EXPLICIT_ACK)
                .or(() -> refuseIf(
                        config.start().policy() != DeliverPolicy.ALL, JetStreamApiError.WORK_QUEUE_NEEDS_DELIVER_ALL))
                .or(() -> refuseIf(isUnfiltered && !others.isEmpty(), JetStreamApiError.WORK_QUEUE_MULTIPLE_UNFILTERED))
                .or(() -> refuseIf(
                        others.stream().anyMatch(other -> collides(config, other)),
                        JetStreamApiError.WORK_QUEUE_CONSUMER_NOT_UNIQUE));
    }

    /**
     * Whether creating {@code other} when {@code one} exists changes nothing. Ignores the server's metadata, and the
     * pause time, which has its own API.
     */
    public static boolean isSame(ConsumerConfig one, ConsumerConfig other) {
        return one.withMetadata(ApiLevel.plain(one.metadata()))
                .equals(other.withMetadata(ApiLevel.plain(other.metadata())).paused(one.pauseUntilNanos()));
    }

    private static ConsumerConfig fill(
            ConsumerConfigRequest request, StreamConfig stream, ServerLimits limits, String generatedName) {
        ConsumerConfig raw = request.raw();
        NamedBy namedBy = !request.durableName().isEmpty()
                ? NamedBy.DURABLE
                : raw.name().isEmpty() ? NamedBy.GENERATED : NamedBy.NAME;
        boolean single = !request.filterSubject().isEmpty();
        return new ConsumerConfig(
                namedBy == NamedBy.GENERATED ? generatedName : request.chosenName(),
                namedBy,
                raw.description(),
                raw.start(),
                raw.ackPolicy(),
                ackWait(raw),
                raw.maxDeliver() <= 0 ? -1 : raw.maxDeliver(),
                raw.backoffNanos(),
                single ? List.of(request.filterSubject()) : raw.filterSubjects(),
                single ? FilterForm.SINGLE : FilterForm.LIST,
                raw.replayPolicy(),
                raw.rateLimitBitsPerSecond(),
                raw.sampleFrequency(),
                maxAckPending(raw, stream, limits),
                raw.headersOnly(),
                pullLimits(raw, limits),
                push(raw, request.pedantic()),
                SourcingConsumer.isSourcing(raw) ? 0 : inactiveThreshold(raw.inactiveThresholdNanos(), namedBy, stream),
                raw.replicas(),
                raw.memoryStorage(),
                raw.direct(),
                ApiLevel.stored(raw.metadata(), requiredLevel(raw)),
                priority(raw.priority()),
                raw.pauseUntilNanos());
    }

    private static int requiredLevel(ConsumerConfig raw) {
        if (raw.ackPolicy() == AckPolicy.FLOW_CONTROL) {
            return 4;
        }
        return raw.pauseUntilNanos() != 0 || !raw.priority().equals(Priority.NONE) ? 1 : 0;
    }

    private static Priority priority(Priority raw) {
        boolean isDefault = raw.policy() == PriorityPolicy.PINNED_CLIENT && raw.timeoutNanos() <= 0;
        return isDefault ? new Priority(raw.policy(), raw.groups(), DEFAULT_PIN_NANOS) : raw;
    }

    /**
     * A copy that is paused until the given time; 0 means not paused. Updates the required API level, which tells
     * clients that the server must support pausing.
     */
    public static ConsumerConfig paused(ConsumerConfig config, long untilNanos) {
        if (config.pauseUntilNanos() == untilNanos) {
            return config;
        }
        ConsumerConfig paused = config.paused(untilNanos);
        return paused.withMetadata(ApiLevel.stored(config.metadata(), requiredLevel(paused)));
    }

    private static Optional<Rejected> priorities(ConsumerConfig raw) {
        Priority priority = raw.priority();
        boolean isNone = priority.policy() == PriorityPolicy.NONE;
        return refuseIf(
                        isNone && !priority.groups().isEmpty(),
                        JetStreamApiError.CONSUMER_PRIORITY_GROUPS_WITHOUT_POLICY)
                .or(() -> refuseIf(
                        isNone && priority.timeoutNanos() != 0,
                        JetStreamApiError.CONSUMER_PRIORITY_TIMEOUT_WITHOUT_POLICY))
                .or(() -> refuseIf(!isNone && raw.isPush(), JetStreamApiError.CONSUMER_PUSH_WITH_PRIORITY_GROUP))
                .or(() -> refuseIf(
                        !isNone && priority.groups().isEmpty(),
                        JetStreamApiError.CONSUMER_PRIORITY_POLICY_WITHOUT_GROUP))
                .or(() -> refuseIf(priority.groups().contains(""), JetStreamApiError.CONSUMER_EMPTY_GROUP_NAME))
                .or(() -> refuseIf(
                        priority.groups().stream()
                                .anyMatch(group -> !GROUP_NAME.matcher(group).matches()),
                        JetStreamApiError.CONSUMER_INVALID_GROUP_NAME));
    }

    private static long ackWait(ConsumerConfig raw) {
        if (!raw.backoffNanos().isEmpty()) {
            return raw.backoffNanos().get(0);
        }
        boolean wantsAcks = raw.ackPolicy() == AckPolicy.EXPLICIT || raw.ackPolicy() == AckPolicy.ALL;
        return raw.ackWaitNanos() == 0 && wantsAcks ? DEFAULT_ACK_WAIT_NANOS : raw.ackWaitNanos();
    }

    private static int maxAckPending(ConsumerConfig raw, StreamConfig stream, ServerLimits limits) {
        int given = raw.maxAckPending();
        if (given != 0) {
            return Math.max(given, -1);
        }
        if (stream.consumerLimits().maxAckPending() > 0) {
            return stream.consumerLimits().maxAckPending();
        }
        if (raw.ackPolicy() == AckPolicy.NONE) {
            return 0;
        }
        int cap = limits.effectiveMaxAckPending();
        return cap > 0 ? Math.min(cap, DEFAULT_MAX_ACK_PENDING) : DEFAULT_MAX_ACK_PENDING;
    }

    private static Push push(ConsumerConfig raw, boolean pedantic) {
        Push given = raw.push();
        boolean isFilled = raw.ackPolicy() == AckPolicy.FLOW_CONTROL && !pedantic;
        return new Push(
                given.deliverSubject(),
                given.deliverGroup(),
                isFilled ? FLOW_ACKS_HEARTBEAT_NANOS : Math.max(given.idleHeartbeatNanos(), 0),
                isFilled || given.flowControl());
    }

    private static PullLimits pullLimits(ConsumerConfig raw, ServerLimits limits) {
        PullLimits given = raw.pull();
        boolean isPull = !raw.isPush();
        int maxBatch = Math.max(given.maxBatch(), 0);
        return new PullLimits(
                isPull && given.maxWaiting() <= 0 ? DEFAULT_MAX_WAITING : given.maxWaiting(),
                isPull && maxBatch == 0 ? limits.maxRequestBatch() : maxBatch,
                Math.max(given.maxExpiresNanos(), 0),
                Math.max(given.maxBytes(), 0));
    }

    private static long inactiveThreshold(long given, NamedBy namedBy, StreamConfig stream) {
        if (given > 0) {
            return given;
        }
        long streams = stream.consumerLimits().inactiveThresholdNanos();
        if (streams > 0) {
            return streams;
        }
        return namedBy == NamedBy.DURABLE ? 0 : DEFAULT_INACTIVE_THRESHOLD_NANOS;
    }

    private static Optional<Rejected> name(String name) {
        if (name.isEmpty()) {
            return Optional.empty();
        }
        return refuseIf(AssetName.hasPathSeparator(name), JetStreamApiError.CONSUMER_NAME_PATH_SEPARATORS)
                .or(() -> refuseIf(
                        !AssetName.isValid(name),
                        JetStreamApiError.STREAM_INVALID_CONFIG.with(
                                "consumer name can not contain '.', '*', '>', '\\', '/'")))
                .or(() -> refuseIf(
                        AssetName.isTooLong(name),
                        JetStreamApiError.CONSUMER_NAME_TOO_LONG.with("" + AssetName.MAX_SIZE)));
    }

    private static Optional<Rejected> pedantic(ConsumerConfigRequest request, StreamConfig stream) {
        if (!request.pedantic()) {
            return Optional.empty();
        }
        ConsumerConfig raw = request.raw();
        ConsumerLimits caps = stream.consumerLimits();
        List<Long> backoff = raw.backoffNanos();
        return pedanticIf(raw.maxDeliver() < -1, "max_deliver must be set to -1")
                .or(() -> pedanticIf(raw.pull().maxWaiting() < 0, "max_waiting must not be negative"))
                .or(() -> pedanticIf(raw.pull().maxBatch() < 0, "max_batch must not be negative"))
                .or(() -> pedanticIf(raw.pull().maxExpiresNanos() < 0, "max_expires must not be negative"))
                .or(() -> pedanticIf(raw.pull().maxBytes() < 0, "max_bytes must not be negative"))
                .or(() -> pedanticIf(raw.push().idleHeartbeatNanos() < 0, "idle_heartbeat must not be negative"))
                .or(() -> pedanticIf(raw.inactiveThresholdNanos() < 0, "inactive_threshold must not be negative"))
                .or(() -> pedanticIf(raw.maxAckPending() < -1, "max_ack_pending must be set to -1"))
                .or(() -> pedanticIf(
                        caps.maxAckPending() > 0 && raw.maxAckPending() == 0,
                        "max_ack_pending must be set if it's configured in stream limits"))
                .or(() -> pedanticIf(
                        caps.inactiveThresholdNanos() > 0 && raw.inactiveThresholdNanos() == 0,
                        "inactive_threshold must be set if it's configured in stream limits"))
                .or(() -> pedanticIf(
                        !backoff.isEmpty() && backoff.get(0) != raw.ackWaitNanos(),
                        "first backoff value has to equal batch AckWait"));
    }

    private static Optional<Rejected> replicas(ConsumerConfig filled, StreamConfig stream, ServerLimits limits) {
        int replicas = filled.replicas();
        return refuseIf(replicas > 1 && !limits.isClustered(), JetStreamApiError.REPLICAS_NOT_SUPPORTED)
                .or(() -> refuseIf(replicas > stream.replicas(), JetStreamApiError.CONSUMER_REPLICAS_EXCEED_STREAM))
                .or(() -> refuseIf(replicas < 0, JetStreamApiError.REPLICAS_NEGATIVE))
                .or(() -> refuseIf(
                        stream.retention() != Retention.LIMITS && replicas != 0 && replicas != stream.replicas(),
                        JetStreamApiError.CONSUMER_REPLICAS_MUST_MATCH_STREAM));
    }

    private static Optional<Rejected> redelivery(ConsumerConfig filled) {
        List<Long> backoff = filled.backoffNanos();
        return refuseIf(backoff.stream().anyMatch(nanos -> nanos < 0), JetStreamApiError.CONSUMER_BACKOFF_NEGATIVE)
                .or(() -> refuseIf(filled.ackWaitNanos() < 0, JetStreamApiError.CONSUMER_ACK_WAIT_NEGATIVE))
                .or(() -> filled.ackPolicy() == AckPolicy.FLOW_CONTROL ? flowAcks(filled) : Optional.empty())
                .or(() -> refuseIf(
                        filled.maxDeliver() != -1 && backoff.size() > filled.maxDeliver(),
                        JetStreamApiError.CONSUMER_MAX_DELIVER_BACKOFF));
    }

    /** The checks for the flow control ack policy, in which flow control replies act as acks. */
    private static Optional<Rejected> flowAcks(ConsumerConfig filled) {
        Push push = filled.push();
        return refuseIf(!filled.isPush(), JetStreamApiError.CONSUMER_FLOW_ACKS_NEED_PUSH)
                .or(() -> refuseIf(!push.flowControl(), JetStreamApiError.CONSUMER_FLOW_ACKS_NEED_FLOW_CONTROL))
                .or(() -> refuseIf(
                        push.idleHeartbeatNanos() != FLOW_ACKS_HEARTBEAT_NANOS,
                        JetStreamApiError.STREAM_INVALID_CONFIG.with(
                                "flow control ack policy heartbeat needs to be 1s")))
                .or(() -> refuseIf(
                        filled.maxAckPending() <= 0, JetStreamApiError.CONSUMER_FLOW_ACKS_NEED_MAX_ACK_PENDING))
                .or(() -> refuseIf(
                        filled.ackWaitNanos() != 0 || !filled.backoffNanos().isEmpty(),
                        JetStreamApiError.CONSUMER_FLOW_ACKS_WITH_ACK_WAIT))
                .or(() -> refuseIf(filled.maxDeliver() > 0, JetStreamApiError.CONSUMER_FLOW_ACKS_WITH_MAX_DELIVER));
    }

    private static Optional<Rejected> push(ConsumerConfig filled, StreamConfig stream) {
        Push push = filled.push();
        String subject = push.deliverSubject();
        long heartbeat = push.idleHeartbeatNanos();
        return refuseIf(Subject.hasWildcard(subject), JetStreamApiError.CONSUMER_DELIVER_TO_WILDCARDS)
                .or(() -> refuseIf(!Subject.isValid(subject), JetStreamApiError.CONSUMER_INVALID_DELIVER_SUBJECT))
                .or(() -> refuseIf(
                        StreamConfigRules.overlaps(List.of(subject), stream.subjects()),
                        JetStreamApiError.CONSUMER_DELIVER_CYCLE))
                .or(() -> refuseIf(filled.pull().maxWaiting() != 0, JetStreamApiError.CONSUMER_PUSH_MAX_WAITING))
                .or(() -> refuseIf(
                        filled.maxAckPending() > 0 && filled.ackPolicy() == AckPolicy.NONE,
                        JetStreamApiError.CONSUMER_MAX_PENDING_NEEDS_ACK_POLICY))
                .or(() -> refuseIf(
                        heartbeat > 0 && heartbeat < MIN_HEARTBEAT_NANOS, JetStreamApiError.CONSUMER_SMALL_HEARTBEAT));
    }

    private static Optional<Rejected> pull(ConsumerConfig filled, StreamConfig stream, ServerLimits limits) {
        long expires = filled.pull().maxExpiresNanos();
        return refuseIf(
                        filled.ackPolicy() == AckPolicy.NONE && stream.retention() == Retention.WORK_QUEUE,
                        JetStreamApiError.CONSUMER_PULL_REQUIRES_ACK)
                .or(() ->
                        refuseIf(filled.rateLimitBitsPerSecond() != 0, JetStreamApiError.CONSUMER_PULL_WITH_RATE_LIMIT))
                .or(() -> refuseIf(
                        filled.push().idleHeartbeatNanos() > 0, JetStreamApiError.CONSUMER_HEARTBEAT_NEEDS_PUSH))
                .or(() -> refuseIf(filled.push().flowControl(), JetStreamApiError.CONSUMER_FLOW_CONTROL_NEEDS_PUSH))
                .or(() -> refuseIf(
                        expires != 0 && expires < MIN_EXPIRES_NANOS, JetStreamApiError.CONSUMER_MAX_EXPIRES_TOO_SMALL))
                .or(() -> refuseIf(
                        exceeds(filled.pull().maxBatch(), limits.maxRequestBatch()),
                        JetStreamApiError.CONSUMER_MAX_BATCH_EXCEEDED.with("" + limits.maxRequestBatch())));
    }

    private static Optional<Rejected> limits(ConsumerConfig filled, StreamConfig stream, ServerLimits limits) {
        ConsumerLimits caps = stream.consumerLimits();
        int serverCap = limits.effectiveMaxAckPending();
        return refuseIf(
                        exceeds(filled.maxAckPending(), serverCap),
                        JetStreamApiError.CONSUMER_MAX_ACK_PENDING_EXCEEDED.with("" + serverCap))
                .or(() -> refuseIf(
                        exceeds(filled.maxAckPending(), caps.maxAckPending()),
                        JetStreamApiError.CONSUMER_MAX_ACK_PENDING_EXCEEDED.with("" + caps.maxAckPending())))
                .or(() -> refuseIf(
                        exceeds(filled.inactiveThresholdNanos(), caps.inactiveThresholdNanos()),
                        JetStreamApiError.CONSUMER_INACTIVE_THRESHOLD_EXCEEDED.with(
                                GoDuration.format(caps.inactiveThresholdNanos()))));
    }

    private static Optional<Rejected> direct(ConsumerConfig filled) {
        return refuseIf(filled.direct() && !filled.isPush(), JetStreamApiError.CONSUMER_DIRECT_NEEDS_PUSH)
                .or(() -> refuseIf(
                        filled.direct() && filled.isDurable(), JetStreamApiError.CONSUMER_DIRECT_NEEDS_EPHEMERAL));
    }

    private static Optional<Rejected> filters(ConsumerConfigRequest request) {
        List<String> list = request.raw().filterSubjects();
        String single = request.filterSubject();
        Rejected invalid = JetStreamApiError.STREAM_INVALID_CONFIG.with("invalid subject");
        return refuseIf(!single.isEmpty() && !list.isEmpty(), JetStreamApiError.CONSUMER_BOTH_FILTERS)
                .or(() -> refuseIf(!single.isEmpty() && !Subject.isValid(single), invalid))
                .or(() -> refuseIf(list.contains(""), JetStreamApiError.CONSUMER_EMPTY_FILTER))
                .or(() -> filterList(list, invalid));
    }

    private static Optional<Rejected> filterList(List<String> list, Rejected invalid) {
        Set<String> seen = new HashSet<>();
        Set<String> repeated = list.stream().filter(each -> !seen.add(each)).collect(Collectors.toSet());
        FilterTree<Subject> wildcards = SubjectFilter.tree(list.stream()
                .filter(each -> Subject.isValid(each) && Subject.hasWildcard(each))
                .map(Subject::new)
                .toList());
        for (String filter : list) {
            if (!Subject.isValid(filter)) {
                return Optional.of(invalid);
            }
            if (repeated.contains(filter)
                    || wildcards.covers(
                            new Subject(filter), other -> !other.text().equals(filter))) {
                return Optional.of(JetStreamApiError.CONSUMER_OVERLAPPING_FILTERS.rejected());
            }
        }
        return Optional.empty();
    }

    private static Optional<Rejected> start(ConsumerConfigRequest request, ConsumerConfig filled) {
        boolean hasSequence = filled.start().sequence() != 0;
        boolean hasTime = request.hasStartTime();
        return switch (filled.start().policy()) {
            case ALL -> startIsSet("all", hasSequence, hasTime);
            case LAST -> startIsSet("last", hasSequence, hasTime);
            case NEW -> startIsSet("new", hasSequence, hasTime);
            case LAST_PER_SUBJECT ->
                startIsSet("last per subject", hasSequence, hasTime)
                        .or(() -> notSetIf(filled.filterSubjects().isEmpty(), "last per subject", "filter subject"));
            case BY_START_SEQUENCE ->
                notSetIf(!hasSequence, "by start sequence", "start sequence")
                        .or(() -> setIf(hasTime, "by start sequence", "time"));
            case BY_START_TIME ->
                notSetIf(!hasTime, "by start time", "start time")
                        // nats-server's text says "start" twice here.
                        .or(() -> setIf(hasSequence, "by start time", "start sequence"));
        };
    }

    private static Optional<Rejected> startIsSet(String policy, boolean hasSequence, boolean hasTime) {
        return setIf(hasSequence, policy, "sequence").or(() -> setIf(hasTime, policy, "time"));
    }

    private static Optional<Rejected> setIf(boolean wrong, String policy, String what) {
        return refuseIf(
                wrong,
                CONSUMER_INVALID_POLICY.with("consumer delivery policy is deliver " + policy + ", but optional start "
                        + what + " is also set"));
    }

    private static Optional<Rejected> notSetIf(boolean wrong, String policy, String what) {
        return refuseIf(
                wrong,
                CONSUMER_INVALID_POLICY.with(
                        "consumer delivery policy is deliver " + policy + ", but optional " + what + " is not set"));
    }

    private static Optional<Rejected> sampling(String frequency) {
        String number = frequency.endsWith("%") ? frequency.substring(0, frequency.length() - 1) : frequency;
        if (frequency.isEmpty()) {
            return Optional.empty();
        }
        if (!INTEGER.matcher(number).matches()) {
            return Optional.of(JetStreamApiError.CONSUMER_INVALID_SAMPLING.with(
                    "strconv.Atoi: parsing \"" + number + "\": invalid syntax"));
        }
        // For a negative number, nats-server prints its nil parse error.
        return refuseIf(
                number.startsWith("-") && !number.matches("-0+"),
                JetStreamApiError.CONSUMER_INVALID_SAMPLING.with("<nil>"));
    }

    /**
     * Other servers that copy a stream request {@code sourcing}, and retry without it after this error. Backups may
     * contain the field.
     */
    private static Optional<Rejected> unsupported(ConsumerConfigRequest request) {
        return refuseIf(request.sourcing() && !request.raw().isForCopy(), JetStreamApiError.REQUIRED_API_LEVEL);
    }

    private static boolean collides(ConsumerConfig one, ConsumerConfig other) {
        return one.filterSubjects().isEmpty()
                || other.filterSubjects().isEmpty()
                || StreamConfigRules.overlaps(one.filterSubjects(), other.filterSubjects());
    }

    private static boolean exceeds(long value, long cap) {
        return cap > 0 && value > cap;
    }

    private static Optional<Rejected> changed(Object before, Object after, String what) {
        return refuseUpdateIf(!before.equals(after), what + " can not be updated");
    }

    private static Optional<Rejected> refuseUpdateIf(boolean wrong, String text) {
        return refuseIf(wrong, JetStreamApiError.CONSUMER_CREATE.with(text));
    }

    private static Optional<Rejected> pedanticIf(boolean wrong, String text) {
        return refuseIf(wrong, PEDANTIC.with(text));
    }

    private static Optional<Rejected> refuseIf(boolean wrong, JetStreamApiError error) {
        return refuseIf(wrong, error.rejected());
    }

    private static Optional<Rejected> refuseIf(boolean wrong, Rejected reason) {
        return wrong ? Optional.of(reason) : Optional.empty();
    }
}
