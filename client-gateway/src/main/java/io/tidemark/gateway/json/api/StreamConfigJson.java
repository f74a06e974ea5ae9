package io.tidemark.gateway.json.api;

import static io.tidemark.gateway.json.FieldTable.Shown.ALWAYS;
import static io.tidemark.gateway.json.FieldTable.Shown.IF_ANY;

import io.tidemark.gateway.json.EmptyBody;
import io.tidemark.gateway.json.EnumNames;
import io.tidemark.gateway.json.FieldTable;
import io.tidemark.gateway.json.GoValue;
import io.tidemark.gateway.json.GoValue.Place;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.JsonBody;
import io.tidemark.stream.model.ApiLevel;
import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfig.Compression;
import io.tidemark.stream.model.config.StreamConfig.ConsumerLimits;
import io.tidemark.stream.model.config.StreamConfig.Discard;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import io.tidemark.stream.model.config.StreamConfig.Storage;
import io.tidemark.stream.model.config.StreamConfig.StreamLimits;
import io.tidemark.stream.model.config.StreamConfig.StreamPermissions;
import io.tidemark.stream.model.config.StreamConfigRequest;
import io.tidemark.stream.model.config.StreamFeatures;
import io.tidemark.stream.model.config.StreamFeatures.PersistMode;
import io.tidemark.stream.model.config.StreamFeatures.Republish;
import io.tidemark.stream.model.config.StreamOrigins;
import io.tidemark.stream.model.config.StreamPlacement;
import io.tidemark.stream.model.config.StreamSource;
import io.tidemark.stream.model.config.StreamTemplate;
import io.tidemark.stream.model.subject.SubjectTransform;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A stream's config: the body of create and update requests, and {@code config} in responses. */
public final class StreamConfigJson {
    private static final EnumNames<Retention> RETENTION = EnumNames.of(Retention.class)
            .with("limits", Retention.LIMITS)
            .with("interest", Retention.INTEREST)
            .with("workqueue", Retention.WORK_QUEUE);
    private static final EnumNames<Discard> DISCARD =
            EnumNames.of(Discard.class).with("old", Discard.OLD).with("new", Discard.NEW);
    private static final EnumNames<Storage> STORAGE =
            EnumNames.of(Storage.class).with("file", Storage.FILE).with("memory", Storage.MEMORY);
    private static final EnumNames<Compression> COMPRESSION = new EnumNames<>(
                    Compression.class, value -> "unknown compression algorithm")
            .ofStrings()
            .with("none", Compression.NONE)
            .with("s2", Compression.S2);
    private static final EnumNames<PersistMode> PERSIST_MODE = EnumNames.of(PersistMode.class)
            .with("", PersistMode.DEFAULT)
            .with("default", PersistMode.DEFAULT)
            .with("async", PersistMode.ASYNC);

    private static final FieldTable<Draft, Void> PLACEMENT = FieldTable.<Draft, Void>strict("Placement")
            .input("cluster", (draft, value, place) -> draft.cluster = GoValue.text(value, place))
            .input("tags", (draft, value, place) -> draft.tags = GoValue.texts(value, place))
            .input("preferred", (draft, value, place) -> draft.preferred = GoValue.text(value, place));

    private static final FieldTable<Draft, Void> TRANSFORM = FieldTable.<Draft, Void>strict("SubjectTransformConfig")
            .input("src", (draft, value, place) -> draft.source = GoValue.text(value, place))
            .input("dest", (draft, value, place) -> draft.destination = GoValue.text(value, place));

    private static final FieldTable<Draft, Void> REPUBLISH = FieldTable.<Draft, Void>strict("RePublish")
            .input("src", (draft, value, place) -> draft.source = GoValue.text(value, place))
            .input("dest", (draft, value, place) -> draft.destination = GoValue.text(value, place))
            .input("headers_only", (draft, value, place) -> draft.headersOnly = GoValue.flag(value, place));

    private static final FieldTable<Draft, ConsumerLimits> CONSUMER_LIMITS = FieldTable.<Draft, ConsumerLimits>strict(
                    "StreamConsumerLimits")
            .nanos(
                    "inactive_threshold",
                    IF_ANY,
                    (draft, value) -> draft.consumerInactiveThresholdNanos = value,
                    ConsumerLimits::inactiveThresholdNanos)
            .integer(
                    "max_ack_pending",
                    IF_ANY,
                    (draft, value) -> draft.consumerMaxAckPending = value,
                    ConsumerLimits::maxAckPending);

    private static final FieldTable<Draft, StreamConfig> FIELDS = FieldTable.<Draft, StreamConfig>strictEmbedded(
                    "StreamConfigRequest", "StreamConfig")
            .text("name", ALWAYS, (draft, value) -> draft.name = value, StreamConfig::name)
            .text("description", IF_ANY, (draft, value) -> draft.description = value, StreamConfig::description)
            .texts("subjects", (draft, value) -> draft.subjects = value, StreamConfig::subjects)
            .oneOf("retention", RETENTION, (draft, value) -> draft.retention = value, StreamConfig::retention)
            .integer(
                    "max_consumers",
                    ALWAYS,
                    (draft, value) -> draft.maxConsumers = value,
                    it -> it.limits().maxConsumers())
            .int64(
                    "max_msgs",
                    ALWAYS,
                    (draft, value) -> draft.maxMessages = value,
                    it -> it.limits().maxMessages())
            .int64(
                    "max_bytes",
                    ALWAYS,
                    (draft, value) -> draft.maxBytes = value,
                    it -> it.limits().maxBytes())
            .nanos(
                    "max_age",
                    ALWAYS,
                    (draft, value) -> draft.maxAgeNanos = value,
                    it -> it.limits().maxAgeNanos())
            .int64(
                    "max_msgs_per_subject",
                    ALWAYS,
                    (draft, value) -> draft.maxMessagesPerSubject = value,
                    it -> it.limits().maxMessagesPerSubject())
            .int32(
                    "max_msg_size",
                    IF_ANY,
                    (draft, value) -> draft.maxMessageSize = value,
                    it -> it.limits().maxMessageSize())
            .oneOf(
                    "discard",
                    DISCARD,
                    (draft, value) -> draft.discard = value,
                    it -> it.limits().discard())
            .oneOf("storage", STORAGE, (draft, value) -> draft.storage = value, StreamConfig::storage)
            .integer("num_replicas", ALWAYS, (draft, value) -> draft.replicas = value, StreamConfig::replicas)
            .flag("no_ack", IF_ANY, (draft, value) -> draft.noAck = value, StreamConfig::noAck)
            .text("template_owner", IF_ANY, (draft, value) -> draft.templateOwner = value, StreamTemplate::ownerOf)
            .nanos(
                    "duplicate_window",
                    IF_ANY,
                    (draft, value) -> draft.duplicateWindowNanos = value,
                    StreamConfig::duplicateWindowNanos)
            .nested("placement", PLACEMENT, (json, config) -> writePlacement(json, config.placement()))
            .field(
                    "mirror",
                    (draft, value, place) -> draft.mirror = StreamSourceJson.read(value, place),
                    StreamConfigJson::writeMirror)
            .field("sources", StreamConfigJson::readSources, StreamConfigJson::writeSources)
            .oneOf("compression", COMPRESSION, (draft, value) -> draft.compression = value, StreamConfig::compression)
            .unsigned("first_seq", (draft, value) -> draft.firstSequence = value, StreamConfig::firstSequence)
            .field("subject_transform", StreamConfigJson::readTransform, StreamConfigJson::writeTransform)
            .field("republish", StreamConfigJson::readRepublish, StreamConfigJson::writeRepublish)
            .flag(
                    "allow_direct",
                    ALWAYS,
                    (draft, value) -> draft.allowDirect = value,
                    it -> it.permissions().allowDirect())
            .flag(
                    "mirror_direct",
                    ALWAYS,
                    (draft, value) -> draft.mirrorDirect = value,
                    it -> it.permissions().mirrorDirect())
            .flag(
                    "discard_new_per_subject",
                    IF_ANY,
                    (draft, value) -> draft.discardNewPerSubject = value,
                    it -> it.limits().discardNewPerSubject())
            .flag(
                    "sealed",
                    ALWAYS,
                    (draft, value) -> draft.sealed = value,
                    it -> it.permissions().sealed())
            .flag(
                    "deny_delete",
                    ALWAYS,
                    (draft, value) -> draft.denyDelete = value,
                    it -> it.permissions().denyDelete())
            .flag(
                    "deny_purge",
                    ALWAYS,
                    (draft, value) -> draft.denyPurge = value,
                    it -> it.permissions().denyPurge())
            .flag(
                    "allow_rollup_hdrs",
                    ALWAYS,
                    (draft, value) -> draft.allowRollup = value,
                    it -> it.permissions().allowRollup())
            .nested("consumer_limits", CONSUMER_LIMITS, StreamConfigJson::writeConsumerLimits)
            .flag(
                    "allow_msg_ttl",
                    ALWAYS,
                    (draft, value) -> draft.allowMessageTtl = value,
                    it -> it.permissions().allowMessageTtl())
            .nanos(
                    "subject_delete_marker_ttl",
                    IF_ANY,
                    (draft, value) -> draft.deleteMarkerTtlNanos = value,
                    it -> it.features().deleteMarkerTtlNanos())
            .flag(
                    "allow_msg_counter",
                    IF_ANY,
                    (draft, value) -> draft.allowCounter = value,
                    it -> it.features().allowCounter())
            .flag(
                    "allow_atomic",
                    IF_ANY,
                    (draft, value) -> draft.allowAtomic = value,
                    it -> it.permissions().allowAtomic())
            .flag(
                    "allow_msg_schedules",
                    IF_ANY,
                    (draft, value) -> draft.allowSchedules = value,
                    it -> it.features().allowSchedules())
            .field(
                    "persist_mode",
                    (draft, value, place) -> draft.persistMode = PERSIST_MODE.parse(value, place),
                    (json, it) -> json.textIfAny(
                            "persist_mode", it.features().persistMode() == PersistMode.ASYNC ? "async" : ""))
            .flag(
                    "allow_batched",
                    IF_ANY,
                    (draft, value) -> draft.allowBatched = value,
                    it -> it.features().allowBatched())
            .input("metadata", (draft, value, place) -> draft.metadata = GoValue.textMap(value, place))
            .input(
                    "pedantic",
                    (draft, value, place) ->
                            draft.pedantic = GoValue.flag(value, Place.BODY.field("StreamConfigRequest", "pedantic")));

    private StreamConfigJson() {}

    /** Returns the request as sent, or its error. An empty body is a request with no fields set. */
    public static Checked<StreamConfigRequest> read(JsonBody body) {
        return EmptyBody.isEmpty(body.bytes())
                ? new Checked.Accepted<>(StreamConfigRequest.of(StreamConfigRequest.EMPTY))
                : FIELDS.read(body, new Draft(), draft -> new Checked.Accepted<>(draft.request()));
    }

    /** Reads a config that is nested in a request. Throws {@code JsonProblem}. */
    static StreamConfigRequest readAt(Object tree, Place place) {
        Draft draft = new Draft();
        FIELDS.readAt(tree, draft, place);
        return draft.request();
    }

    /** The config as responses show it, with the server's metadata. */
    public static void write(Json json, StreamConfig config) {
        write(json, config, ApiLevel.shown(config.metadata()));
    }

    /** The config as lists show it, without the server's version and API level. */
    public static void writeListed(Json json, StreamConfig config) {
        write(json, config, config.metadata());
    }

    private static void write(Json json, StreamConfig config, Map<String, String> metadata) {
        json.object("config", inner -> {
            FIELDS.write(inner, config);
            inner.textMapIfAny("metadata", metadata);
        });
    }

    static void writePlacement(Json json, StreamPlacement placement) {
        if (!placement.equals(StreamPlacement.ANYWHERE)) {
            json.object(
                    "placement",
                    inner -> inner.textIfAny("cluster", placement.cluster()).textsIfAny("tags", placement.tags()));
        }
    }

    private static void writeConsumerLimits(Json json, StreamConfig config) {
        json.object("consumer_limits", inner -> CONSUMER_LIMITS.write(inner, config.consumerLimits()));
    }

    private static void writeMirror(Json json, StreamConfig config) {
        StreamSource mirror = config.origins().mirror();
        if (mirror != null) {
            json.object("mirror", inner -> StreamSourceJson.write(inner, mirror));
        }
    }

    private static void readSources(Draft draft, Object value, Place place) {
        for (Object each : GoValue.list(value, place, "[]*server.StreamSource")) {
            draft.sources.add(StreamSourceJson.read(each, place));
        }
    }

    private static void writeSources(Json json, StreamConfig config) {
        if (!config.origins().sources().isEmpty()) {
            json.objects("sources", config.origins().sources(), StreamSourceJson::write);
        }
    }

    private static void readTransform(Draft draft, Object value, Place place) {
        TRANSFORM.readAt(value, draft, place);
        draft.transform = new SubjectTransform(draft.source, draft.destination);
        draft.source = "";
        draft.destination = "";
    }

    private static void writeTransform(Json json, StreamConfig config) {
        SubjectTransform transform = config.features().transform();
        if (transform != null) {
            json.object(
                    "subject_transform",
                    inner -> inner.text("src", transform.source()).text("dest", transform.destination()));
        }
    }

    private static void readRepublish(Draft draft, Object value, Place place) {
        REPUBLISH.readAt(value, draft, place);
        draft.republish =
                new Republish(draft.source.isEmpty() ? ">" : draft.source, draft.destination, draft.headersOnly);
        draft.source = "";
        draft.destination = "";
    }

    private static void writeRepublish(Json json, StreamConfig config) {
        Republish republish = config.features().republish();
        if (republish != null) {
            json.object(
                    "republish",
                    inner -> inner.textIfAny("src", republish.source())
                            .text("dest", republish.destination())
                            .flagIfAny("headers_only", republish.headersOnly()));
        }
    }

    /** The fields parsed so far. */
    private static final class Draft {
        private String name = "";
        private String description = "";
        private List<String> subjects = List.of();
        private Retention retention = Retention.LIMITS;
        private Storage storage = Storage.FILE;
        private int replicas;
        private boolean noAck;
        private int maxConsumers;
        private long maxMessages;
        private long maxBytes;
        private long maxAgeNanos;
        private long maxMessagesPerSubject;
        private int maxMessageSize;
        private Discard discard = Discard.OLD;
        private boolean discardNewPerSubject;
        private long duplicateWindowNanos;
        private long firstSequence;
        private Compression compression = Compression.NONE;
        private boolean sealed;
        private boolean denyDelete;
        private boolean denyPurge;
        private boolean allowRollup;
        private boolean allowDirect;
        private boolean mirrorDirect;
        private boolean allowMessageTtl;
        private boolean allowAtomic;
        private long deleteMarkerTtlNanos;
        private @Nullable StreamSource mirror;
        private final List<StreamSource> sources = new ArrayList<>();
        private @Nullable SubjectTransform transform;
        private @Nullable Republish republish;
        private boolean allowCounter;
        private boolean allowSchedules;
        private boolean allowBatched;
        private PersistMode persistMode = PersistMode.DEFAULT;
        /** The source subject of the transform or republish that is being read. */
        private String source = "";

        private String destination = "";
        private boolean headersOnly;
        private long consumerInactiveThresholdNanos;
        private int consumerMaxAckPending;
        private Map<String, String> metadata = Map.of();
        private boolean pedantic;
        private String templateOwner = "";
        private String cluster = "";
        private List<String> tags = List.of();
        private String preferred = "";

        private StreamConfigRequest request() {
            StreamConfig raw = new StreamConfig(
                    name,
                    description,
                    subjects,
                    retention,
                    storage,
                    replicas,
                    noAck,
                    new StreamLimits(
                            maxConsumers,
                            maxMessages,
                            maxBytes,
                            maxAgeNanos,
                            maxMessagesPerSubject,
                            maxMessageSize,
                            discard,
                            discardNewPerSubject),
                    duplicateWindowNanos,
                    firstSequence,
                    compression,
                    new StreamPermissions(
                            sealed,
                            denyDelete,
                            denyPurge,
                            allowRollup,
                            allowDirect,
                            mirrorDirect,
                            allowMessageTtl,
                            allowAtomic),
                    new ConsumerLimits(consumerInactiveThresholdNanos, consumerMaxAckPending),
                    metadata,
                    new StreamFeatures(
                            deleteMarkerTtlNanos,
                            transform,
                            republish,
                            allowCounter,
                            allowSchedules,
                            allowBatched,
                            persistMode),
                    new StreamOrigins(mirror, sources),
                    new StreamPlacement(cluster, tags));
            return new StreamConfigRequest(
                    templateOwner.isEmpty() ? raw : StreamTemplate.ownedBy(templateOwner, raw), pedantic, preferred);
        }
    }
}
