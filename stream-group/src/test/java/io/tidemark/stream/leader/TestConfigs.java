package io.tidemark.stream.leader;

import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.config.ConsumerConfig.DeliverPolicy;
import io.tidemark.stream.model.config.ConsumerConfig.FilterForm;
import io.tidemark.stream.model.config.ConsumerConfig.NamedBy;
import io.tidemark.stream.model.config.ConsumerConfig.Priority;
import io.tidemark.stream.model.config.ConsumerConfig.PullLimits;
import io.tidemark.stream.model.config.ConsumerConfig.Push;
import io.tidemark.stream.model.config.ConsumerConfig.ReplayPolicy;
import io.tidemark.stream.model.config.ConsumerConfig.Start;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfig.Compression;
import io.tidemark.stream.model.config.StreamConfig.ConsumerLimits;
import io.tidemark.stream.model.config.StreamConfig.Discard;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import io.tidemark.stream.model.config.StreamConfig.Storage;
import io.tidemark.stream.model.config.StreamConfig.StreamLimits;
import io.tidemark.stream.model.config.StreamConfig.StreamPermissions;
import java.util.List;
import java.util.Map;

/** Configs for tests: a catch-all stream, and a concise builder for consumers. */
public final class TestConfigs {
    private static final long SECOND = 1_000_000_000L;

    private TestConfigs() {}

    public static StreamConfig stream(Retention retention) {
        return stream(retention, new StreamLimits(-1, -1, -1, 0, -1, -1, Discard.OLD, false));
    }

    public static StreamConfig stream(Retention retention, StreamLimits limits) {
        return stream(retention, limits, 0);
    }

    static StreamConfig stream(Retention retention, StreamLimits limits, long duplicateWindowNanos) {
        return new StreamConfig(
                "S",
                "",
                List.of("s.>"),
                retention,
                Storage.FILE,
                1,
                false,
                limits,
                duplicateWindowNanos,
                0,
                Compression.NONE,
                new StreamPermissions(false, false, false, false, false, false),
                new ConsumerLimits(0, 0),
                Map.of());
    }

    public static Draft pull(String name) {
        return new Draft(name);
    }

    public static Draft push(String name, String subject) {
        Draft draft = new Draft(name);
        draft.push = new Push(subject, "", 0, false);
        draft.maxWaiting = 0;
        return draft;
    }

    /** A builder for a consumer config. */
    public static final class Draft {
        private final String name;
        private AckPolicy ackPolicy = AckPolicy.EXPLICIT;
        private Start start = new Start(DeliverPolicy.ALL, 0, 0);
        private List<String> filters = List.of();
        private long ackWaitNanos = 30 * SECOND;
        private int maxDeliver = -1;
        private List<Long> backoff = List.of();
        private int maxAckPending = 1000;
        private int maxWaiting = 512;
        private int maxBatch;
        private boolean headersOnly;
        private boolean isOrdered;
        private Push push = new Push("", "", 0, false);
        private long inactiveThresholdNanos;
        private long rateLimit;
        private String sampling = "";
        private Priority priority = Priority.NONE;
        private Map<String, String> metadata = Map.of();

        private Draft(String name) {
            this.name = name;
        }

        public Draft acks(AckPolicy policy) {
            ackPolicy = policy;
            return this;
        }

        /** An ordered consumer, as clients create it. */
        public Draft ordered() {
            isOrdered = true;
            return acks(AckPolicy.NONE);
        }

        Draft from(Start newStart) {
            start = newStart;
            return this;
        }

        public Draft filter(String... subjects) {
            filters = List.of(subjects);
            return this;
        }

        Draft ackWait(long nanos) {
            ackWaitNanos = nanos;
            return this;
        }

        public Draft maxDeliver(int deliveries) {
            maxDeliver = deliveries;
            return this;
        }

        Draft backoff(Long... nanos) {
            backoff = List.of(nanos);
            return this;
        }

        public Draft maxAckPending(int messages) {
            maxAckPending = messages;
            return this;
        }

        Draft maxWaiting(int requests) {
            maxWaiting = requests;
            return this;
        }

        Draft maxBatch(int messages) {
            maxBatch = messages;
            return this;
        }

        public Draft headersOnly() {
            headersOnly = true;
            return this;
        }

        public Draft flowing(long heartbeatNanos) {
            push = new Push(push.deliverSubject(), push.deliverGroup(), heartbeatNanos, true);
            return this;
        }

        Draft heartbeat(long heartbeatNanos) {
            push = new Push(push.deliverSubject(), push.deliverGroup(), heartbeatNanos, false);
            return this;
        }

        Draft inactiveAfter(long nanos) {
            inactiveThresholdNanos = nanos;
            return this;
        }

        Draft rateLimit(long bitsPerSecond) {
            rateLimit = bitsPerSecond;
            return this;
        }

        Draft sampled(String frequency) {
            sampling = frequency;
            return this;
        }

        /** Adds a metadata entry. */
        public Draft asking(String key, String value) {
            metadata = Map.of(key, value);
            return this;
        }

        Draft prioritized(Priority how) {
            priority = how;
            return this;
        }

        public ConsumerConfig build() {
            return new ConsumerConfig(
                    name,
                    isOrdered ? NamedBy.NAME : NamedBy.DURABLE,
                    "",
                    start,
                    ackPolicy,
                    ackWaitNanos,
                    maxDeliver,
                    backoff,
                    filters,
                    FilterForm.LIST,
                    ReplayPolicy.INSTANT,
                    rateLimit,
                    sampling,
                    maxAckPending,
                    headersOnly,
                    new PullLimits(maxWaiting, maxBatch, 0, 0),
                    push,
                    inactiveThresholdNanos,
                    0,
                    isOrdered,
                    false,
                    metadata,
                    priority,
                    0);
        }
    }
}
