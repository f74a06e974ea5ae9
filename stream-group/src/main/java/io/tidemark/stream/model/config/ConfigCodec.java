package io.tidemark.stream.model.config;

import com.google.protobuf.InvalidProtocolBufferException;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.StoredNumbers;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.config.ConsumerConfig.DeliverPolicy;
import io.tidemark.stream.model.config.ConsumerConfig.FilterForm;
import io.tidemark.stream.model.config.ConsumerConfig.NamedBy;
import io.tidemark.stream.model.config.ConsumerConfig.Priority;
import io.tidemark.stream.model.config.ConsumerConfig.PriorityPolicy;
import io.tidemark.stream.model.config.ConsumerConfig.PullLimits;
import io.tidemark.stream.model.config.ConsumerConfig.Push;
import io.tidemark.stream.model.config.ConsumerConfig.ReplayPolicy;
import io.tidemark.stream.model.config.ConsumerConfig.Start;
import io.tidemark.stream.model.config.StreamConfig.Compression;
import io.tidemark.stream.model.config.StreamConfig.ConsumerLimits;
import io.tidemark.stream.model.config.StreamConfig.Discard;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import io.tidemark.stream.model.config.StreamConfig.Storage;
import io.tidemark.stream.model.config.StreamConfig.StreamLimits;
import io.tidemark.stream.model.config.StreamConfig.StreamPermissions;
import io.tidemark.stream.model.config.StreamFeatures.PersistMode;
import io.tidemark.stream.model.config.StreamFeatures.Republish;
import io.tidemark.stream.model.config.StreamSource.External;
import io.tidemark.stream.model.config.StreamSource.SourceConsumer;
import io.tidemark.stream.model.proto.ConsumerConfigRecord;
import io.tidemark.stream.model.proto.ExternalRecord;
import io.tidemark.stream.model.proto.MetadataEntry;
import io.tidemark.stream.model.proto.RepublishRecord;
import io.tidemark.stream.model.proto.SourceConsumerRecord;
import io.tidemark.stream.model.proto.SourceRecord;
import io.tidemark.stream.model.proto.StreamConfigRecord;
import io.tidemark.stream.model.proto.TransformRecord;
import io.tidemark.stream.model.subject.SubjectTransform;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Encodes configs for logs and tables, using {@code model.proto}. Equal configs always produce the same bytes. Enum
 * constants are numbered by their index in the lists below, so new ones must be appended.
 */
public final class ConfigCodec {
    private static final List<Retention> RETENTION_NUMBERS =
            List.of(Retention.LIMITS, Retention.INTEREST, Retention.WORK_QUEUE);
    private static final List<Storage> STORAGE_NUMBERS = List.of(Storage.FILE, Storage.MEMORY);
    private static final List<Discard> DISCARD_NUMBERS = List.of(Discard.OLD, Discard.NEW);
    private static final List<Compression> COMPRESSION_NUMBERS = List.of(Compression.NONE, Compression.S2);
    private static final List<NamedBy> NAMED_BY_NUMBERS = List.of(NamedBy.DURABLE, NamedBy.NAME, NamedBy.GENERATED);
    private static final List<DeliverPolicy> DELIVER_POLICY_NUMBERS = List.of(
            DeliverPolicy.ALL,
            DeliverPolicy.LAST,
            DeliverPolicy.NEW,
            DeliverPolicy.BY_START_SEQUENCE,
            DeliverPolicy.BY_START_TIME,
            DeliverPolicy.LAST_PER_SUBJECT);
    private static final List<AckPolicy> ACK_POLICY_NUMBERS =
            List.of(AckPolicy.NONE, AckPolicy.ALL, AckPolicy.EXPLICIT, AckPolicy.FLOW_CONTROL);
    private static final List<FilterForm> FILTER_FORM_NUMBERS = List.of(FilterForm.SINGLE, FilterForm.LIST);
    private static final List<PriorityPolicy> PRIORITY_POLICY_NUMBERS = List.of(
            PriorityPolicy.NONE, PriorityPolicy.OVERFLOW, PriorityPolicy.PINNED_CLIENT, PriorityPolicy.PRIORITIZED);
    private static final List<ReplayPolicy> REPLAY_POLICY_NUMBERS =
            List.of(ReplayPolicy.INSTANT, ReplayPolicy.ORIGINAL);

    private ConfigCodec() {}

    public static Bytes encode(StreamConfig config) {
        StreamLimits limits = config.limits();
        StreamPermissions permissions = config.permissions();
        StreamConfigRecord.Builder record = StreamConfigRecord.newBuilder()
                .setName(config.name())
                .setDescription(config.description())
                .addAllSubjects(config.subjects())
                .setRetention(RETENTION_NUMBERS.indexOf(config.retention()))
                .setStorage(STORAGE_NUMBERS.indexOf(config.storage()))
                .setReplicas(config.replicas())
                .setNoAck(config.noAck())
                .setMaxConsumers(limits.maxConsumers())
                .setMaxMessages(limits.maxMessages())
                .setMaxBytes(limits.maxBytes())
                .setMaxAgeNanos(limits.maxAgeNanos())
                .setMaxMessagesPerSubject(limits.maxMessagesPerSubject())
                .setMaxMessageSize(limits.maxMessageSize())
                .setDiscard(DISCARD_NUMBERS.indexOf(limits.discard()))
                .setDiscardNewPerSubject(limits.discardNewPerSubject())
                .setDuplicateWindowNanos(config.duplicateWindowNanos())
                .setFirstSequence(config.firstSequence())
                .setCompression(COMPRESSION_NUMBERS.indexOf(config.compression()))
                .setSealed(permissions.sealed())
                .setDenyDelete(permissions.denyDelete())
                .setDenyPurge(permissions.denyPurge())
                .setAllowRollup(permissions.allowRollup())
                .setAllowDirect(permissions.allowDirect())
                .setMirrorDirect(permissions.mirrorDirect())
                .setAllowMessageTtl(permissions.allowMessageTtl())
                .setAllowAtomic(permissions.allowAtomic())
                .setConsumerInactiveThresholdNanos(config.consumerLimits().inactiveThresholdNanos())
                .setConsumerMaxAckPending(config.consumerLimits().maxAckPending())
                .addAllMetadata(entries(config.metadata()))
                .setPlacementCluster(config.placement().cluster())
                .addAllPlacementTags(config.placement().tags());
        write(config.features(), record);
        StreamSource mirror = config.origins().mirror();
        if (mirror != null) {
            record.setMirror(write(mirror));
        }
        config.origins().sources().forEach(source -> record.addSources(write(source)));
        return Bytes.wrap(record.build().toByteArray());
    }

    private static void write(StreamFeatures features, StreamConfigRecord.Builder record) {
        SubjectTransform transform = features.transform();
        if (transform != null) {
            record.setTransform(
                    TransformRecord.newBuilder().setSource(transform.source()).setDestination(transform.destination()));
        }
        Republish republish = features.republish();
        if (republish != null) {
            record.setRepublish(RepublishRecord.newBuilder()
                    .setSource(republish.source())
                    .setDestination(republish.destination())
                    .setHeadersOnly(republish.headersOnly()));
        }
        record.setDeleteMarkerTtlNanos(features.deleteMarkerTtlNanos())
                .setAllowCounter(features.allowCounter())
                .setAllowSchedules(features.allowSchedules())
                .setAllowBatched(features.allowBatched())
                .setPersistAsync(features.persistMode() == PersistMode.ASYNC);
    }

    private static SourceRecord write(StreamSource source) {
        SourceRecord.Builder record = SourceRecord.newBuilder()
                .setName(source.name())
                .setStartSequence(source.startSequence())
                .setStartTimeNanos(source.startTimeNanos())
                .setFilterSubject(source.filterSubject());
        for (SubjectTransform transform : source.transforms()) {
            record.addTransforms(
                    TransformRecord.newBuilder().setSource(transform.source()).setDestination(transform.destination()));
        }
        External external = source.external();
        if (external != null) {
            record.setExternal(
                    ExternalRecord.newBuilder().setApi(external.api()).setDeliver(external.deliver()));
        }
        SourceConsumer consumer = source.consumer();
        if (consumer != null) {
            record.setConsumer(SourceConsumerRecord.newBuilder()
                    .setName(consumer.name())
                    .setDeliverSubject(consumer.deliverSubject()));
        }
        return record.build();
    }

    private static StreamSource source(SourceRecord it) {
        return new StreamSource(
                it.getName(),
                it.getStartSequence(),
                it.getStartTimeNanos(),
                it.getFilterSubject(),
                it.getTransformsList().stream()
                        .map(each -> new SubjectTransform(each.getSource(), each.getDestination()))
                        .toList(),
                it.hasExternal()
                        ? new External(
                                it.getExternal().getApi(), it.getExternal().getDeliver())
                        : null,
                it.hasConsumer()
                        ? new SourceConsumer(
                                it.getConsumer().getName(), it.getConsumer().getDeliverSubject())
                        : null);
    }

    private static StreamFeatures features(StreamConfigRecord it) {
        TransformRecord transform = it.getTransform();
        RepublishRecord republish = it.getRepublish();
        return new StreamFeatures(
                it.getDeleteMarkerTtlNanos(),
                it.hasTransform() ? new SubjectTransform(transform.getSource(), transform.getDestination()) : null,
                it.hasRepublish()
                        ? new Republish(republish.getSource(), republish.getDestination(), republish.getHeadersOnly())
                        : null,
                it.getAllowCounter(),
                it.getAllowSchedules(),
                it.getAllowBatched(),
                it.getPersistAsync() ? PersistMode.ASYNC : PersistMode.DEFAULT);
    }

    /** Throws {@link IllegalArgumentException} if the bytes are not a stream config. */
    public static StreamConfig decodeStream(Bytes bytes) {
        try {
            return stream(StreamConfigRecord.parseFrom(bytes.buffer()));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("stream config of " + bytes.size() + " bytes", e);
        }
    }

    public static Bytes encode(ConsumerConfig config) {
        PullLimits pull = config.pull();
        Push push = config.push();
        return Bytes.wrap(ConsumerConfigRecord.newBuilder()
                .setName(config.name())
                .setNamedBy(NAMED_BY_NUMBERS.indexOf(config.namedBy()))
                .setDescription(config.description())
                .setDeliverPolicy(DELIVER_POLICY_NUMBERS.indexOf(config.start().policy()))
                .setStartSequence(config.start().sequence())
                .setStartTimeNanos(config.start().timeNanos())
                .setAckPolicy(ACK_POLICY_NUMBERS.indexOf(config.ackPolicy()))
                .setAckWaitNanos(config.ackWaitNanos())
                .setMaxDeliver(config.maxDeliver())
                .addAllBackoffNanos(config.backoffNanos())
                .addAllFilterSubjects(config.filterSubjects())
                .setFilterForm(FILTER_FORM_NUMBERS.indexOf(config.filterForm()))
                .setReplayPolicy(REPLAY_POLICY_NUMBERS.indexOf(config.replayPolicy()))
                .setRateLimitBitsPerSecond(config.rateLimitBitsPerSecond())
                .setSampleFrequency(config.sampleFrequency())
                .setMaxAckPending(config.maxAckPending())
                .setHeadersOnly(config.headersOnly())
                .setMaxWaiting(pull.maxWaiting())
                .setMaxBatch(pull.maxBatch())
                .setMaxExpiresNanos(pull.maxExpiresNanos())
                .setMaxBytes(pull.maxBytes())
                .setDeliverSubject(push.deliverSubject())
                .setDeliverGroup(push.deliverGroup())
                .setIdleHeartbeatNanos(push.idleHeartbeatNanos())
                .setFlowControl(push.flowControl())
                .setInactiveThresholdNanos(config.inactiveThresholdNanos())
                .setReplicas(config.replicas())
                .setMemoryStorage(config.memoryStorage())
                .setDirect(config.direct())
                .addAllMetadata(entries(config.metadata()))
                .setPriorityPolicy(
                        PRIORITY_POLICY_NUMBERS.indexOf(config.priority().policy()))
                .addAllPriorityGroups(config.priority().groups())
                .setPriorityTimeoutNanos(config.priority().timeoutNanos())
                .setPauseUntilNanos(config.pauseUntilNanos())
                .build()
                .toByteArray());
    }

    /** Throws {@link IllegalArgumentException} if the bytes are not a consumer config. */
    public static ConsumerConfig decodeConsumer(Bytes bytes) {
        try {
            return consumer(ConsumerConfigRecord.parseFrom(bytes.buffer()));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("consumer config of " + bytes.size() + " bytes", e);
        }
    }

    private static StreamConfig stream(StreamConfigRecord it) {
        return new StreamConfig(
                it.getName(),
                it.getDescription(),
                it.getSubjectsList(),
                StoredNumbers.value(RETENTION_NUMBERS, it.getRetention()),
                StoredNumbers.value(STORAGE_NUMBERS, it.getStorage()),
                it.getReplicas(),
                it.getNoAck(),
                new StreamLimits(
                        it.getMaxConsumers(),
                        it.getMaxMessages(),
                        it.getMaxBytes(),
                        it.getMaxAgeNanos(),
                        it.getMaxMessagesPerSubject(),
                        it.getMaxMessageSize(),
                        StoredNumbers.value(DISCARD_NUMBERS, it.getDiscard()),
                        it.getDiscardNewPerSubject()),
                it.getDuplicateWindowNanos(),
                it.getFirstSequence(),
                StoredNumbers.value(COMPRESSION_NUMBERS, it.getCompression()),
                new StreamPermissions(
                        it.getSealed(),
                        it.getDenyDelete(),
                        it.getDenyPurge(),
                        it.getAllowRollup(),
                        it.getAllowDirect(),
                        it.getMirrorDirect(),
                        it.getAllowMessageTtl(),
                        it.getAllowAtomic()),
                new ConsumerLimits(it.getConsumerInactiveThresholdNanos(), it.getConsumerMaxAckPending()),
                metadata(it.getMetadataList()),
                features(it),
                new StreamOrigins(
                        it.hasMirror() ? source(it.getMirror()) : null,
                        it.getSourcesList().stream().map(ConfigCodec::source).toList()),
                new StreamPlacement(it.getPlacementCluster(), it.getPlacementTagsList()));
    }

    private static ConsumerConfig consumer(ConsumerConfigRecord it) {
        return new ConsumerConfig(
                it.getName(),
                StoredNumbers.value(NAMED_BY_NUMBERS, it.getNamedBy()),
                it.getDescription(),
                new Start(
                        StoredNumbers.value(DELIVER_POLICY_NUMBERS, it.getDeliverPolicy()),
                        it.getStartSequence(),
                        it.getStartTimeNanos()),
                StoredNumbers.value(ACK_POLICY_NUMBERS, it.getAckPolicy()),
                it.getAckWaitNanos(),
                it.getMaxDeliver(),
                it.getBackoffNanosList(),
                it.getFilterSubjectsList(),
                StoredNumbers.value(FILTER_FORM_NUMBERS, it.getFilterForm()),
                StoredNumbers.value(REPLAY_POLICY_NUMBERS, it.getReplayPolicy()),
                it.getRateLimitBitsPerSecond(),
                it.getSampleFrequency(),
                it.getMaxAckPending(),
                it.getHeadersOnly(),
                new PullLimits(it.getMaxWaiting(), it.getMaxBatch(), it.getMaxExpiresNanos(), it.getMaxBytes()),
                new Push(it.getDeliverSubject(), it.getDeliverGroup(), it.getIdleHeartbeatNanos(), it.getFlowControl()),
                it.getInactiveThresholdNanos(),
                it.getReplicas(),
                it.getMemoryStorage(),
                it.getDirect(),
                metadata(it.getMetadataList()),
                new Priority(
                        StoredNumbers.value(PRIORITY_POLICY_NUMBERS, it.getPriorityPolicy()),
                        it.getPriorityGroupsList(),
                        it.getPriorityTimeoutNanos()),
                it.getPauseUntilNanos());
    }

    private static List<MetadataEntry> entries(Map<String, String> metadata) {
        return new TreeMap<>(metadata)
                .entrySet().stream()
                        .map(entry -> MetadataEntry.newBuilder()
                                .setKey(entry.getKey())
                                .setValue(entry.getValue())
                                .build())
                        .toList();
    }

    private static Map<String, String> metadata(List<MetadataEntry> entries) {
        TreeMap<String, String> metadata = new TreeMap<>();
        entries.forEach(entry -> metadata.put(entry.getKey(), entry.getValue()));
        return metadata;
    }
}
