package io.tidemark.stream.model;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The JetStream API errors. This is the only place that defines their codes. Add a constant together with the code that
 * uses it.
 */
public enum JetStreamApiError {
    ACCOUNT_RESOURCES_EXCEEDED(400, 10002, "resource limits exceeded for account"),
    BAD_REQUEST(400, 10003, "bad request"),
    NO_SUITABLE_PEERS(400, 10005, "{detail}"),
    SYSTEM_UNAVAILABLE(503, 10008, "JetStream system temporarily unavailable"),
    CLUSTERING_REQUIRED(503, 10010, "JetStream clustering support required"),
    CONSUMER_CREATE(500, 10012, "{detail}"),
    CONSUMER_NAME_IN_USE(400, 10013, "consumer name already in use"),
    CONSUMER_NOT_FOUND(404, 10014, "consumer not found"),
    SNAPSHOT_DELIVER_SUBJECT_INVALID(400, 10015, "deliver subject not valid"),
    CONSUMER_DURABLE_NAME_MISMATCH(400, 10017, "consumer name in subject does not match durable name in request"),
    CONSUMER_DURABLE_NAME_MISSING(400, 10018, "consumer expected to be durable but a durable name was not set"),
    CONSUMER_EPHEMERAL_WITH_DURABLE_NAME(
            400, 10020, "consumer expected to be ephemeral but a durable name was set in request"),
    EXTERNAL_API_OVERLAPS(400, 10021, "stream external api prefix {detail} must not overlap with $JS.API"),
    INSUFFICIENT_RESOURCES(503, 10023, "insufficient resources"),
    EXTERNAL_DELIVERY_INVALID(400, 10024, "stream external delivery prefix {detail} must not contain wildcards"),
    INVALID_JSON(400, 10025, "invalid JSON: {detail}"),
    MAXIMUM_CONSUMERS(400, 10026, "maximum consumers limit reached"),
    MAXIMUM_STREAMS(400, 10027, "maximum number of streams reached"),
    MEMORY_RESOURCES_EXCEEDED(500, 10028, "insufficient memory resources available"),
    MIRROR_CONSUMER_SETUP(500, 10029, "{detail}"),
    MIRROR_MESSAGE_SIZE(400, 10030, "stream mirror must have max message size >= source"),
    MIRROR_WITH_SOURCES(400, 10031, "stream mirrors can not also contain other sources"),
    MIRROR_WITH_SUBJECTS(400, 10034, "stream mirrors can not contain subjects"),
    ACCOUNT_NOT_FOUND(503, 10035, "account not found"),
    NO_MESSAGE_FOUND(404, 10037, "no message found"),
    NOT_EMPTY_REQUEST(400, 10038, "expected an empty request payload"),
    NOT_ENABLED_FOR_ACCOUNT(503, 10039, "JetStream not enabled for account"),
    PEER_NOT_MEMBER(400, 10040, "peer not a member"),
    SEQUENCE_NOT_FOUND(400, 10043, "sequence {detail} not found"),
    SERVER_NOT_MEMBER(400, 10044, "server is not a member of the cluster"),
    SOURCE_CONSUMER_SETUP(500, 10045, "{detail}"),
    SOURCE_MESSAGE_SIZE(400, 10046, "stream source must have max message size >= target"),
    STORAGE_RESOURCES_EXCEEDED(500, 10047, "insufficient storage resources available"),
    STREAM_CREATE(500, 10049, "{detail}"),
    STREAM_INVALID_CONFIG(500, 10052, "{detail}"),
    MESSAGE_TOO_LARGE(400, 10054, "message size exceeds maximum allowed"),
    MIRROR_NOT_UPDATABLE(400, 10055, "stream mirror configuration can not be updated"),
    STREAM_NAME_MISMATCH(400, 10056, "stream name in subject does not match request"),
    MESSAGE_DELETE_FAILED(500, 10057, "{detail}"),
    STREAM_NAME_IN_USE(400, 10058, "stream name already in use with a different configuration"),
    STREAM_NOT_FOUND(404, 10059, "stream not found"),
    EXPECTED_STREAM_MISMATCH(400, 10060, "expected stream does not match"),
    RESTORE_FAILED(500, 10062, "restore failed: {detail}"),
    SNAPSHOT_FAILED(500, 10064, "snapshot failed: {detail}"),
    STREAM_SUBJECT_OVERLAP(400, 10065, "subjects overlap with an existing stream"),
    TEMPLATE_CREATE(500, 10066, "{detail}"),
    TEMPLATE_DELETE(500, 10067, "{detail}"),
    TEMPLATE_NOT_FOUND(404, 10068, "template not found"),
    STREAM_UPDATE(500, 10069, "{detail}"),
    WRONG_LAST_MESSAGE_ID(400, 10070, "wrong last msg ID: {detail}"),
    WRONG_LAST_SEQUENCE(400, 10071, "wrong last sequence: {detail}"),
    TEMPLATE_NAME_MISMATCH(400, 10073, "template name in subject does not match request"),
    REPLICAS_NOT_SUPPORTED(500, 10074, "replicas > 1 not supported in non-clustered mode"),
    PEER_REMAP(503, 10075, "peer remap failed"),
    STORE_FAILED(503, 10077, "{detail}"),
    CONSUMER_DELIVER_TO_WILDCARDS(400, 10079, "consumer deliver subject has wildcards"),
    CONSUMER_PUSH_MAX_WAITING(400, 10080, "consumer in push mode can not set max waiting"),
    CONSUMER_DELIVER_CYCLE(400, 10081, "consumer deliver subject forms a cycle"),
    CONSUMER_MAX_PENDING_NEEDS_ACK_POLICY(400, 10082, "consumer requires ack policy for max ack pending"),
    CONSUMER_SMALL_HEARTBEAT(400, 10083, "consumer idle heartbeat needs to be >= 100ms"),
    CONSUMER_PULL_REQUIRES_ACK(400, 10084, "consumer in pull mode requires explicit ack policy on workqueue stream"),
    CONSUMER_PULL_WITH_RATE_LIMIT(400, 10086, "consumer in pull mode can not have rate limit set"),
    CONSUMER_HEARTBEAT_NEEDS_PUSH(400, 10088, "consumer idle heartbeat requires a push based consumer"),
    CONSUMER_FLOW_CONTROL_NEEDS_PUSH(400, 10089, "consumer flow control requires a push based consumer"),
    CONSUMER_DIRECT_NEEDS_PUSH(400, 10090, "consumer direct requires a push based consumer"),
    CONSUMER_DIRECT_NEEDS_EPHEMERAL(400, 10091, "consumer direct requires an ephemeral consumer"),
    CONSUMER_INVALID_POLICY(400, 10094, "{detail}"),
    CONSUMER_INVALID_SAMPLING(400, 10095, "failed to parse consumer sampling configuration: {detail}"),
    HEADERS_TOO_LARGE(400, 10097, "header size exceeds maximum allowed of 64k"),
    WORK_QUEUE_NEEDS_EXPLICIT_ACK(400, 10098, "workqueue stream requires explicit ack"),
    WORK_QUEUE_MULTIPLE_UNFILTERED(400, 10099, "multiple non-filtered consumers not allowed on workqueue stream"),
    WORK_QUEUE_CONSUMER_NOT_UNIQUE(400, 10100, "filtered consumer not unique on workqueue stream"),
    WORK_QUEUE_NEEDS_DELIVER_ALL(400, 10101, "consumer must be deliver all on workqueue stream"),
    CONSUMER_NAME_TOO_LONG(400, 10102, "consumer name is too long, maximum allowed is {detail}"),
    CONSUMER_DESCRIPTION_TOO_LONG(400, 10107, "consumer description is too long, maximum allowed is {detail}"),
    FLOW_CONTROL_NEEDS_HEARTBEAT(400, 10108, "consumer with flow control also needs heartbeats"),
    SEALED(400, 10109, "invalid operation on sealed stream"),
    PURGE_FAILED(500, 10110, "{detail}"),
    ROLLUP_FAILED(500, 10111, "{detail}"),
    CONSUMER_INVALID_DELIVER_SUBJECT(400, 10112, "invalid push consumer deliver subject"),
    MAX_BYTES_REQUIRED(400, 10113, "account requires a stream config to have max bytes set"),
    CONSUMER_MAX_EXPIRES_TOO_SMALL(400, 10115, "consumer max request expires needs to be >= 1ms"),
    CONSUMER_MAX_DELIVER_BACKOFF(400, 10116, "max deliver is required to be > length of backoff values"),
    STREAM_OFFLINE(500, 10118, "stream is offline"),
    NO_LIMITS(400, 10120, "no JetStream default or applicable tiered limit present"),
    CONSUMER_MAX_ACK_PENDING_EXCEEDED(400, 10121, "consumer max ack pending exceeds system limit of {detail}"),
    MAX_STREAM_BYTES_EXCEEDED(400, 10122, "stream max bytes exceeds account limit max stream bytes"),
    MOVE_AND_SCALE(400, 10123, "can not move and scale a stream in a single update"),
    MOVE_IN_PROGRESS(400, 10124, "stream move already in progress"),
    CONSUMER_MAX_BATCH_EXCEEDED(400, 10125, "consumer max request batch exceeds server limit of {detail}"),
    CONSUMER_REPLICAS_EXCEED_STREAM(400, 10126, "consumer config replica count exceeds parent stream"),
    CONSUMER_NAME_PATH_SEPARATORS(400, 10127, "Consumer name can not contain path separators"),
    STREAM_NAME_PATH_SEPARATORS(400, 10128, "Stream name can not contain path separators"),
    RECONFIGURATION_NOT_IN_PROGRESS(400, 10129, "stream reconfiguration not in progress"),
    STREAM_NAME_IN_USE_FOR_RESTORE(400, 10130, "stream name already in use, cannot restore"),
    CONSUMER_FILTER_MISMATCH(400, 10131, "Consumer create request did not match filtered subject from create subject"),
    REPLICAS_NEGATIVE(400, 10133, "replicas count cannot be negative"),
    CONSUMER_REPLICAS_MUST_MATCH_STREAM(
            400, 10134, "consumer config replicas must match interest retention stream's replicas"),
    CONSUMER_METADATA_TOO_LONG(400, 10135, "consumer metadata exceeds maximum size of {detail}"),
    CONSUMER_BOTH_FILTERS(400, 10136, "consumer cannot have both FilterSubject and FilterSubjects specified"),
    CONSUMER_MULTIPLE_FILTERS_NOT_ALLOWED(
            400, 10137, "consumer with multiple subject filters cannot use subject based API"),
    CONSUMER_OVERLAPPING_FILTERS(400, 10138, "consumer subject filters cannot overlap"),
    CONSUMER_EMPTY_FILTER(400, 10139, "consumer filter in FilterSubjects cannot be empty"),
    SOURCE_DUPLICATE(400, 10140, "duplicate source configuration detected"),
    SOURCE_NAME_INVALID(400, 10141, "sourced stream name is invalid"),
    MIRROR_NAME_INVALID(400, 10142, "mirrored stream name is invalid"),
    MIRROR_WITH_FIRST_SEQUENCE(400, 10143, "stream mirrors can not have first sequence configured"),
    SOURCE_WITH_FILTER_AND_TRANSFORMS(
            400, 10144, "source with multiple subject transforms cannot also have a single subject filter"),
    SOURCE_FILTER_INVALID(400, 10145, "source transform source: {detail}"),
    SOURCE_TRANSFORM_INVALID(400, 10146, "source transform: {detail}"),
    SOURCE_FILTERS_OVERLAP(400, 10147, "source filters can not overlap"),
    CONSUMER_EXISTS(400, 10148, "consumer already exists"),
    CONSUMER_DOES_NOT_EXIST(400, 10149, "consumer does not exist"),
    MIRROR_WITH_FILTER_AND_TRANSFORMS(
            400, 10150, "mirror with multiple subject transforms cannot also have a single subject filter"),
    MIRROR_FILTER_INVALID(400, 10151, "mirror transform source: {detail}"),
    MIRROR_FILTERS_OVERLAP(400, 10152, "mirror subject filters can not overlap"),
    CONSUMER_INACTIVE_THRESHOLD_EXCEEDED(400, 10153, "consumer inactive threshold exceeds system limit of {detail}"),
    MIRROR_TRANSFORM_INVALID(400, 10154, "mirror transform: {detail}"),
    TRANSFORM_SOURCE_INVALID(400, 10155, "stream transform source: {detail}"),
    TRANSFORM_DESTINATION_INVALID(400, 10156, "stream transform: {detail}"),
    PEDANTIC(400, 10157, "pedantic mode: {detail}"),
    CONSUMER_PRIORITY_POLICY_WITHOUT_GROUP(
            400, 10159, "Setting PriorityPolicy requires at least one PriorityGroup to be set"),
    CONSUMER_INVALID_PRIORITY_GROUP(400, 10160, "Provided priority group does not exist for this consumer"),
    CONSUMER_EMPTY_GROUP_NAME(400, 10161, "Group name cannot be an empty string"),
    CONSUMER_INVALID_GROUP_NAME(
            400, 10162, "Valid priority group name must match A-Z, a-z, 0-9, -_/=)+ and may not exceed 16 characters"),
    WRONG_LAST_SEQUENCE_IN_FLIGHT(400, 10164, "wrong last sequence"),
    MESSAGE_TTL_INVALID(400, 10165, "invalid per-message TTL"),
    MESSAGE_TTL_DISABLED(400, 10166, "per-message TTL is disabled"),
    TOO_MANY_REQUESTS(429, 10167, "too many requests"),
    MESSAGE_COUNTERS_DISABLED(400, 10168, "message counters is disabled"),
    COUNTER_INCREMENT_MISSING(400, 10169, "message counter increment is missing"),
    COUNTER_WITH_PAYLOAD(400, 10170, "message counter has payload"),
    COUNTER_INCREMENT_INVALID(400, 10171, "message counter increment is invalid"),
    COUNTER_BROKEN(400, 10172, "message counter is broken"),
    MIRROR_WITH_COUNTERS(400, 10173, "stream mirrors can not also calculate counters"),
    ATOMIC_PUBLISH_DISABLED(400, 10174, "atomic publish is disabled"),
    BATCH_SEQUENCE_MISSING(400, 10175, "atomic publish sequence is missing"),
    BATCH_INCOMPLETE(400, 10176, "atomic publish batch is incomplete"),
    BATCH_UNSUPPORTED_HEADER(400, 10177, "atomic publish unsupported header used: {detail}"),
    CONSUMER_PUSH_WITH_PRIORITY_GROUP(400, 10178, "priority groups can not be used with push consumers"),
    BATCH_ID_INVALID(400, 10179, "atomic publish batch ID is invalid"),
    CONSUMER_ACK_WAIT_NEGATIVE(400, 10183, "consumer ack wait needs to be positive"),
    CONSUMER_BACKOFF_NEGATIVE(400, 10184, "consumer backoff needs to be positive"),
    REQUIRED_API_LEVEL(412, 10185, "JetStream minimum api level required"),
    MIRROR_WITH_SCHEDULES(400, 10186, "stream mirrors can not also schedule messages"),
    SOURCES_WITH_SCHEDULES(400, 10187, "stream source can not also schedule messages"),
    MESSAGE_SCHEDULES_DISABLED(400, 10188, "message schedules is disabled"),
    SCHEDULE_PATTERN_INVALID(400, 10189, "message schedules pattern is invalid"),
    SCHEDULE_TARGET_INVALID(400, 10190, "message schedules target is invalid"),
    SCHEDULE_TTL_INVALID(400, 10191, "message schedules invalid per-message TTL"),
    SCHEDULE_ROLLUP_INVALID(400, 10192, "message schedules invalid rollup"),
    MISSING_EXPECTED_SUBJECT_SEQUENCE(400, 10193, "missing sequence for expected last sequence per subject"),
    CONSUMER_PRIORITY_GROUPS_WITHOUT_POLICY(400, 10196, "consumer can not have priority groups when policy is none"),
    CONSUMER_PRIORITY_TIMEOUT_WITHOUT_POLICY(400, 10197, "PinnedTTL cannot be set when PriorityPolicy is none"),
    MIRROR_WITH_ATOMIC_PUBLISH(400, 10198, "stream mirrors can not also use atomic publishing"),
    BATCH_TOO_LARGE(400, 10199, "atomic publish batch is too large: {detail}"),
    BATCH_COMMIT_INVALID(400, 10200, "atomic publish batch commit is invalid"),
    BATCH_DUPLICATE(400, 10201, "atomic publish batch contains duplicate message id"),
    SCHEDULE_SOURCE_INVALID(400, 10203, "message schedules source is invalid"),
    CONSUMER_INVALID_RESET(400, 10204, "invalid reset: {detail}"),
    FAST_BATCH_DISABLED(400, 10205, "batch publish is disabled"),
    FAST_BATCH_PATTERN_INVALID(400, 10206, "batch publish pattern is invalid"),
    FAST_BATCH_ID_INVALID(400, 10207, "batch publish ID is invalid"),
    FAST_BATCH_UNKNOWN(400, 10208, "batch publish ID unknown"),
    MIRROR_WITH_BATCH_PUBLISH(400, 10209, "stream mirrors can not also use batch publishing"),
    BATCHES_IN_FLIGHT(429, 10210, "atomic publish too many inflight"),
    FAST_BATCHES_IN_FLIGHT(429, 10211, "batch publish too many inflight"),
    MESSAGE_SCHEDULER_INVALID(400, 10212, "message schedules invalid scheduler"),
    MIRROR_CONSUMER_INVALID(400, 10213, "stream mirror consumer config is invalid"),
    SOURCE_CONSUMER_INVALID(400, 10215, "stream source consumer config is invalid"),
    SOURCE_CONSUMER_DUPLICATE(400, 10216, "duplicate stream source consumer detected"),
    CONSUMER_FLOW_ACKS_NEED_PUSH(400, 10218, "flow control ack policy requires a push based consumer"),
    CONSUMER_FLOW_ACKS_NEED_FLOW_CONTROL(400, 10219, "flow control ack policy requires flow control"),
    CONSUMER_FLOW_ACKS_NEED_MAX_ACK_PENDING(400, 10220, "flow control ack policy requires max ack pending"),
    CONSUMER_FLOW_ACKS_WITH_ACK_WAIT(400, 10221, "flow control ack policy requires unset ack wait"),
    CONSUMER_FLOW_ACKS_WITH_MAX_DELIVER(400, 10222, "flow control ack policy requires unset max deliver"),
    SCHEDULE_TIME_ZONE_INVALID(400, 10223, "message schedules time zone is invalid"),
    RESCUE_NOT_APPLIED(400, 10224, "JetStream system rescue not applied: {detail}"),
    CONSUMER_STREAM_IDENTITY_MISMATCH(400, 10225, "consumer's stream identity does not match: {detail}"),
    RECONFIGURATION_IN_PROGRESS(400, 10226, "stream reconfiguration already in progress"),
    STREAM_SOURCE_NOT_ALLOWED(400, 10227, "message stream source header is not allowed");

    private static final String DETAIL = "{detail}";
    private static final Map<Integer, JetStreamApiError> BY_ERROR_CODE =
            Stream.of(values()).collect(Collectors.toMap(JetStreamApiError::errorCode, error -> error));

    private final int code;
    private final int errorCode;
    private final String text;

    JetStreamApiError(int code, int errorCode, String text) {
        this.code = code;
        this.errorCode = errorCode;
        this.text = text;
    }

    /** The error with this {@code err_code}. Throws {@link IllegalArgumentException} if there is none. */
    public static JetStreamApiError withCode(int errorCode) {
        JetStreamApiError error = BY_ERROR_CODE.get(errorCode);
        if (error == null) {
            throw new IllegalArgumentException("unknown error code: " + errorCode);
        }
        return error;
    }

    /** The HTTP-like code. */
    public int code() {
        return code;
    }

    /** The {@code err_code}. */
    public int errorCode() {
        return errorCode;
    }

    /** The description, with the placeholder replaced by {@code detail}. */
    public String describe(String detail) {
        return text.contains(DETAIL) || !takesSuffix() || detail.isEmpty()
                ? text.replace(DETAIL, detail)
                : text + ": " + detail;
    }

    /** Whether a detail is appended to nats-server's fixed text. */
    private boolean takesSuffix() {
        return this == SYSTEM_UNAVAILABLE || this == PEER_REMAP;
    }

    /** The error with this detail. */
    public Rejected with(String detail) {
        return new Rejected(this, detail);
    }

    public Rejected rejected() {
        return new Rejected(this, "");
    }
}
