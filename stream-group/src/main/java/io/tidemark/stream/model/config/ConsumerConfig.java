package io.tidemark.stream.model.config;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What somebody wants a consumer to be, complete: every default is filled in.
 *
 * @param name the consumer's name, always there; see {@code namedBy}
 * @param namedBy where the name came from: decides how it is shown and whether the consumer is durable
 * @param description empty where there is none
 * @param start where delivery begins
 * @param ackWaitNanos 0 where the policy knows no acks and none was given
 * @param maxDeliver -1 means unlimited
 * @param filterSubjects empty means everything
 * @param filterForm whether the filter was given as one subject or as a list
 * @param rateLimitBitsPerSecond 0 means unlimited
 * @param sampleFrequency as given; empty where there is none
 * @param maxAckPending -1 means unlimited; 0 where the policy knows no acks
 * @param inactiveThresholdNanos 0 means never removed for inactivity
 * @param replicas as given; 0 means the stream's
 * @param metadata sorted by key
 * @param pauseUntilNanos nothing is delivered before then, since the epoch; 0 where it was never paused, or resumed
 */
public record ConsumerConfig(
        String name,
        NamedBy namedBy,
        String description,
        Start start,
        AckPolicy ackPolicy,
        long ackWaitNanos,
        int maxDeliver,
        List<Long> backoffNanos,
        List<String> filterSubjects,
        FilterForm filterForm,
        ReplayPolicy replayPolicy,
        long rateLimitBitsPerSecond,
        String sampleFrequency,
        int maxAckPending,
        boolean headersOnly,
        PullLimits pull,
        Push push,
        long inactiveThresholdNanos,
        int replicas,
        boolean memoryStorage,
        boolean direct,
        Map<String, String> metadata,
        Priority priority,
        long pauseUntilNanos) {
    public ConsumerConfig {
        backoffNanos = List.copyOf(backoffNanos);
        filterSubjects = List.copyOf(filterSubjects);
        metadata = java.util.Collections.unmodifiableMap(new TreeMap<>(metadata));
    }

    /** The same under another name. */
    ConsumerConfig named(String newName) {
        return with(newName, maxDeliver, metadata, pauseUntilNanos);
    }

    /** The same with other metadata. */
    public ConsumerConfig withMetadata(Map<String, String> newMetadata) {
        return with(name, maxDeliver, newMetadata, pauseUntilNanos);
    }

    /** The same, paused until then; 0: not paused. */
    public ConsumerConfig paused(long untilNanos) {
        return with(name, maxDeliver, metadata, untilNanos);
    }

    /** The same, delivering a message however often it takes. */
    public ConsumerConfig withoutMaxDeliver() {
        return with(name, -1, metadata, pauseUntilNanos);
    }

    private ConsumerConfig with(
            String newName, int newMaxDeliver, Map<String, String> newMetadata, long newPauseUntilNanos) {
        return new ConsumerConfig(
                newName,
                namedBy,
                description,
                start,
                ackPolicy,
                ackWaitNanos,
                newMaxDeliver,
                backoffNanos,
                filterSubjects,
                filterForm,
                replayPolicy,
                rateLimitBitsPerSecond,
                sampleFrequency,
                maxAckPending,
                headersOnly,
                pull,
                push,
                inactiveThresholdNanos,
                replicas,
                memoryStorage,
                direct,
                newMetadata,
                priority,
                newPauseUntilNanos);
    }

    public boolean isPush() {
        return !push.deliverSubject().isEmpty();
    }

    /** What its metadata asks for beyond {@code nats-server}. */
    public ConsumerExtension extension() {
        return ConsumerExtension.of(metadata);
    }

    /** Whether it serves a stream that copies this one, and no client. */
    public boolean isForCopy() {
        return direct || SourcingConsumer.isOne(this);
    }

    public boolean isDurable() {
        return namedBy == NamedBy.DURABLE;
    }

    /** Where the name came from. */
    public enum NamedBy {
        /** {@code durable_name}: kept for ever unless an inactivity threshold says otherwise. */
        DURABLE,
        /** {@code name} alone: an ephemeral with a chosen name. */
        NAME,
        /** Drawn by the server: shown as the consumer's name, not in its config. */
        GENERATED
    }

    /** How the filter was written; it is shown again in the same form. */
    public enum FilterForm {
        SINGLE,
        LIST
    }

    /** The {@code deliver_policy}. */
    public enum DeliverPolicy {
        ALL,
        LAST,
        NEW,
        BY_START_SEQUENCE,
        BY_START_TIME,
        LAST_PER_SUBJECT
    }

    /** Which acks a consumer wants. */
    public enum AckPolicy {
        NONE,
        ALL,
        EXPLICIT,
        FLOW_CONTROL
    }

    /** Which of the waiting pulls is served. */
    public enum PriorityPolicy {
        /** All in turn. */
        NONE,
        /** Only clients whose conditions are met: that so much is pending. */
        OVERFLOW,
        /** One client, until it is gone for too long. */
        PINNED_CLIENT,
        /** Clients with the lowest number first. */
        PRIORITIZED
    }

    /**
     * How pulls are told apart.
     *
     * @param groups what pulls may name; empty where the policy is {@code NONE}
     * @param timeoutNanos for {@code PINNED_CLIENT}: how long its client may stay away
     */
    public record Priority(PriorityPolicy policy, List<String> groups, long timeoutNanos) {
        public static final Priority NONE = new Priority(PriorityPolicy.NONE, List.of(), 0);

        public Priority {
            groups = List.copyOf(groups);
        }
    }

    /** How fast stored messages are delivered. */
    public enum ReplayPolicy {
        INSTANT,
        ORIGINAL
    }

    /**
     * Where delivery begins.
     *
     * @param sequence for {@code BY_START_SEQUENCE}, else 0
     * @param timeNanos for {@code BY_START_TIME}, since the epoch, else 0
     */
    public record Start(DeliverPolicy policy, long sequence, long timeNanos) {}

    /** What a pull may ask for; 0 means unlimited. {@code maxWaiting} is 0 on push consumers. */
    public record PullLimits(int maxWaiting, int maxBatch, long maxExpiresNanos, int maxBytes) {}

    /**
     * Where and how messages are pushed. On a pull consumer the subject is empty.
     *
     * @param deliverGroup the queue group, empty where there is none
     * @param idleHeartbeatNanos 0 means none
     */
    public record Push(String deliverSubject, String deliverGroup, long idleHeartbeatNanos, boolean flowControl) {}
}
