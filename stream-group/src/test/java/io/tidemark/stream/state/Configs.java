package io.tidemark.stream.state;

import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfig.Compression;
import io.tidemark.stream.model.config.StreamConfig.ConsumerLimits;
import io.tidemark.stream.model.config.StreamConfig.Discard;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import io.tidemark.stream.model.config.StreamConfig.Storage;
import io.tidemark.stream.model.config.StreamConfig.StreamLimits;
import io.tidemark.stream.model.config.StreamConfig.StreamPermissions;
import io.tidemark.stream.model.config.StreamFeatures;
import io.tidemark.stream.model.subject.SubjectTransform;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds stream configs from the API's field names, such as {@code max_msgs=3}. */
public final class Configs {
    private Configs() {}

    public static StreamConfig parse(List<String> options) {
        StreamConfig config = of(options.isEmpty() ? "S" : options.get(0));
        for (String option : options.subList(Math.min(1, options.size()), options.size())) {
            int at = option.indexOf('=');
            config = with(config, option.substring(0, at), option.substring(at + 1));
        }
        return config;
    }

    public static StreamConfig of(String name) {
        return new Draft(name).build();
    }

    public static StreamConfig with(StreamConfig config, String field, String value) {
        Draft draft = new Draft(config);
        draft.set(field, value);
        return draft.build();
    }

    /** The stream settings that these tests can set. */
    private static final class Draft {
        private final String name;
        private List<String> subjects = List.of("a.>", "b", "c");
        private Retention retention = Retention.LIMITS;
        private Storage storage = Storage.FILE;
        private long maxMessages = -1;
        private long maxBytes = -1;
        private long maxAgeNanos;
        private long maxMessagesPerSubject = -1;
        private int maxMessageSize = -1;
        private Discard discard = Discard.OLD;
        private boolean discardNewPerSubject;
        private long duplicateWindowNanos = 120 * StreamHarness.SECOND;
        private long firstSequence;
        private boolean isSealed;
        private boolean denyDelete;
        private boolean denyPurge;
        private boolean allowRollup;
        private boolean allowTtl;
        private boolean allowAtomic;
        private long markerTtlNanos;
        private @Nullable SubjectTransform transform;
        private boolean allowCounter;
        private boolean allowSchedules;

        Draft(String name) {
            this.name = name;
        }

        Draft(StreamConfig config) {
            name = config.name();
            subjects = config.subjects();
            retention = config.retention();
            storage = config.storage();
            duplicateWindowNanos = config.duplicateWindowNanos();
            firstSequence = config.firstSequence();
            StreamLimits limits = config.limits();
            maxMessages = limits.maxMessages();
            maxBytes = limits.maxBytes();
            maxAgeNanos = limits.maxAgeNanos();
            maxMessagesPerSubject = limits.maxMessagesPerSubject();
            maxMessageSize = limits.maxMessageSize();
            discard = limits.discard();
            discardNewPerSubject = limits.discardNewPerSubject();
            StreamPermissions permissions = config.permissions();
            isSealed = permissions.sealed();
            denyDelete = permissions.denyDelete();
            denyPurge = permissions.denyPurge();
            allowRollup = permissions.allowRollup();
            allowTtl = permissions.allowMessageTtl();
            allowAtomic = permissions.allowAtomic();
            StreamFeatures features = config.features();
            markerTtlNanos = features.deleteMarkerTtlNanos();
            transform = features.transform();
            allowCounter = features.allowCounter();
            allowSchedules = features.allowSchedules();
        }

        void set(String field, String value) {
            boolean isSet = value.equals("true");
            switch (field) {
                case "subjects" -> subjects = List.of(value.split(","));
                case "retention" ->
                    retention = value.equals("interest")
                            ? Retention.INTEREST
                            : value.equals("workqueue") ? Retention.WORK_QUEUE : Retention.LIMITS;
                case "storage" -> storage = value.equals("memory") ? Storage.MEMORY : Storage.FILE;
                case "max_msgs" -> maxMessages = Long.parseLong(value);
                case "max_bytes" -> maxBytes = Long.parseLong(value);
                case "max_age" -> maxAgeNanos = nanos(value);
                case "max_msgs_per_subject" -> maxMessagesPerSubject = Long.parseLong(value);
                case "max_msg_size" -> maxMessageSize = Integer.parseInt(value);
                case "discard" -> discard = value.equals("new") ? Discard.NEW : Discard.OLD;
                case "discard_new_per_subject" -> discardNewPerSubject = isSet;
                case "duplicate_window" -> duplicateWindowNanos = nanos(value);
                case "first_seq" -> firstSequence = Long.parseLong(value);
                case "sealed" -> isSealed = isSet;
                case "deny_delete" -> denyDelete = isSet;
                case "deny_purge" -> denyPurge = isSet;
                case "allow_rollup_hdrs" -> allowRollup = isSet;
                case "allow_msg_ttl" -> allowTtl = isSet;
                case "allow_atomic" -> allowAtomic = isSet;
                case "subject_delete_marker_ttl" -> markerTtlNanos = nanos(value);
                case "subject_transform" ->
                    transform = new SubjectTransform(value.split("=>")[0], value.split("=>")[1]);
                case "allow_msg_counter" -> allowCounter = isSet;
                case "allow_msg_schedules" -> allowSchedules = isSet;
                default -> throw new IllegalArgumentException("unknown field " + field);
            }
        }

        private static long nanos(String seconds) {
            return Long.parseLong(seconds) * StreamHarness.SECOND;
        }

        StreamConfig build() {
            StreamConfig config = new StreamConfig(
                    name,
                    "",
                    subjects,
                    retention,
                    storage,
                    1,
                    false,
                    new StreamLimits(
                            -1,
                            maxMessages,
                            maxBytes,
                            maxAgeNanos,
                            maxMessagesPerSubject,
                            maxMessageSize,
                            discard,
                            discardNewPerSubject),
                    duplicateWindowNanos,
                    firstSequence,
                    Compression.NONE,
                    new StreamPermissions(
                            isSealed, denyDelete, denyPurge, allowRollup, false, false, allowTtl, allowAtomic),
                    new ConsumerLimits(0, 0),
                    Map.of());
            return config.withFeatures(new StreamFeatures(
                    markerTtlNanos,
                    transform,
                    null,
                    allowCounter,
                    allowSchedules,
                    false,
                    StreamFeatures.PersistMode.DEFAULT));
        }
    }

    public static ConsumerConfig consumer(String name, List<String> filters) {
        return new ConsumerConfig(
                name,
                ConsumerConfig.NamedBy.DURABLE,
                "",
                new ConsumerConfig.Start(ConsumerConfig.DeliverPolicy.ALL, 0, 0),
                ConsumerConfig.AckPolicy.EXPLICIT,
                30 * StreamHarness.SECOND,
                -1,
                List.of(),
                filters,
                ConsumerConfig.FilterForm.LIST,
                ConsumerConfig.ReplayPolicy.INSTANT,
                0,
                "",
                1000,
                false,
                new ConsumerConfig.PullLimits(512, 0, 0, 0),
                new ConsumerConfig.Push("", "", 0, false),
                0,
                0,
                false,
                false,
                Map.of(),
                ConsumerConfig.Priority.NONE,
                0);
    }

    public static ConsumerConfig startingAt(ConsumerConfig c, ConsumerConfig.DeliverPolicy policy) {
        return changed(c, new ConsumerConfig.Start(policy, 0, 0), c.ackPolicy(), c.maxDeliver());
    }

    public static ConsumerConfig withAcks(ConsumerConfig c, ConsumerConfig.AckPolicy policy, int maxDeliver) {
        return changed(c, c.start(), policy, maxDeliver);
    }

    private static ConsumerConfig changed(
            ConsumerConfig c, ConsumerConfig.Start start, ConsumerConfig.AckPolicy policy, int maxDeliver) {
        return new ConsumerConfig(
                c.name(),
                c.namedBy(),
                c.description(),
                start,
                policy,
                c.ackWaitNanos(),
                maxDeliver,
                c.backoffNanos(),
                c.filterSubjects(),
                c.filterForm(),
                c.replayPolicy(),
                c.rateLimitBitsPerSecond(),
                c.sampleFrequency(),
                c.maxAckPending(),
                c.headersOnly(),
                c.pull(),
                c.push(),
                c.inactiveThresholdNanos(),
                c.replicas(),
                c.memoryStorage(),
                c.direct(),
                c.metadata(),
                ConsumerConfig.Priority.NONE,
                0);
    }
}
