package io.tidemark.stream.model.config;

import io.tidemark.stream.model.ShortHash;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * The consumer that the server creates on a work queue or interest stream for a mirror or source, so that messages are
 * retained until copied. The name and metadata match nats-server's, so such a consumer in a nats-server backup keeps
 * working.
 *
 * @param metadata identifies the copying stream
 */
public record SourcingConsumer(String name, Map<String, String> metadata, StreamSource source) {
    private static final String OF_MIRROR = "_nats.mirror.";
    private static final String OF_SOURCE = "_nats.src.";

    /**
     * The consumer for one source of a copying stream. The name depends on whether that stream sources the same origin
     * more than once; an existing consumer keeps its name when that changes.
     *
     * @param domain empty for none
     * @param present the origin's existing consumers
     */
    public static SourcingConsumer of(
            String account, String domain, StreamConfig copy, StreamSource source, DesiredConsumers present) {
        return named(account, domain, copy, source, id -> nameOfSource(id, copy, source, present));
    }

    /**
     * The consumer for an origin in another cluster. That origin's consumers are unknown, so the name doesn't depend on
     * the stream's other sources.
     */
    public static SourcingConsumer ofRemote(String account, String domain, StreamConfig copy, StreamSource source) {
        return named(account, domain, copy, source, id -> nameWithKey(id, source));
    }

    private static String nameWithKey(String id, StreamSource source) {
        return "JS_SRC_" + ShortHash.of(id + " " + source.key());
    }

    private static SourcingConsumer named(
            String account, String domain, StreamConfig copy, StreamSource source, UnaryOperator<String> sourceName) {
        boolean isMirror = copy.origins().mirror() != null;
        String id = ShortHash.of(copy.name() + " " + account + (domain.isEmpty() ? "" : " " + domain));
        String name = isMirror ? "JS_MIRROR_" + id : sourceName.apply(id);
        String prefix = isMirror ? OF_MIRROR : OF_SOURCE;
        Map<String, String> metadata = new TreeMap<>(Map.of(prefix + "stream", copy.name(), prefix + "acc", account));
        if (!domain.isEmpty()) {
            metadata.put(prefix + "domain", domain);
        }
        return new SourcingConsumer(name, metadata, source);
    }

    private static String nameOfSource(String id, StreamConfig copy, StreamSource source, DesiredConsumers present) {
        String alone = "JS_SRC_" + ShortHash.of(id);
        String amongOthers = nameWithKey(id, source);
        List<StreamSource> namesakes = copy.origins().sources().stream()
                .filter(other -> other.name().equals(source.name()))
                .toList();
        DesiredConsumer former = present.get(alone);
        boolean inherits = former != null
                && namesakes.stream()
                        .filter(other -> other.subjects().equals(former.config().filterSubjects()))
                        .limit(1)
                        .anyMatch(source::equals);
        return !present.containsKey(amongOthers) && (namesakes.size() == 1 || inherits) ? alone : amongOthers;
    }

    /**
     * Whether a consumer is a sourcing consumer, which counts against no limit and shares a work queue's messages with
     * other consumers.
     */
    public static boolean isSourcing(ConsumerConfig config) {
        return config.ackPolicy() == ConsumerConfig.AckPolicy.FLOW_CONTROL
                && (config.metadata().containsKey(OF_MIRROR + "stream")
                        || config.metadata().containsKey(OF_SOURCE + "stream"));
    }

    public boolean isOfMirror() {
        return metadata.containsKey(OF_MIRROR + "stream");
    }

    /** The request that creates this consumer on the origin. */
    public ConsumerConfigRequest request(ConsumerConfig.Start start, String deliverSubject) {
        return request(name, metadata, source.subjects(), start, deliverSubject);
    }

    /** The durable consumer that replaces the direct one which another server's mirror or source has asked for. */
    public static ConsumerConfigRequest durable(ConsumerConfigRequest direct, ConsumerConfig.Start start) {
        ConsumerConfig raw = direct.raw();
        List<String> subjects =
                direct.filterSubject().isEmpty() ? raw.filterSubjects() : List.of(direct.filterSubject());
        return request(raw.name(), raw.metadata(), subjects, start, raw.push().deliverSubject());
    }

    private static ConsumerConfigRequest request(
            String name,
            Map<String, String> metadata,
            List<String> subjects,
            ConsumerConfig.Start start,
            String deliverSubject) {
        ConsumerConfig none = ConsumerConfigRequest.EMPTY;
        boolean isSingle = subjects.size() == 1;
        ConsumerConfig raw = new ConsumerConfig(
                name,
                none.namedBy(),
                none.description(),
                start,
                ConsumerConfig.AckPolicy.FLOW_CONTROL,
                none.ackWaitNanos(),
                none.maxDeliver(),
                none.backoffNanos(),
                isSingle ? List.of() : subjects,
                none.filterForm(),
                none.replayPolicy(),
                none.rateLimitBitsPerSecond(),
                none.sampleFrequency(),
                none.maxAckPending(),
                none.headersOnly(),
                none.pull(),
                new ConsumerConfig.Push(deliverSubject, "", 0, true),
                none.inactiveThresholdNanos(),
                none.replicas(),
                none.memoryStorage(),
                none.direct(),
                metadata,
                none.priority(),
                none.pauseUntilNanos());
        return new ConsumerConfigRequest(
                raw, name, isSingle ? subjects.get(0) : "", start.timeNanos() != 0, false, true);
    }
}
