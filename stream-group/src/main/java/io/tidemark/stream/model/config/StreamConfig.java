package io.tidemark.stream.model.config;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A stream's complete config, with all defaults filled in. -1 means unlimited.
 *
 * @param description empty if none
 * @param subjects as given; may contain wildcards
 * @param replicas 1 to 5
 * @param duplicateWindowNanos 0 disables deduplication
 * @param firstSequence the configured sequence of the first message; 0 if not configured, which starts at 1
 * @param metadata sorted by key
 */
public record StreamConfig(
        String name,
        String description,
        List<String> subjects,
        Retention retention,
        Storage storage,
        int replicas,
        boolean noAck,
        StreamLimits limits,
        long duplicateWindowNanos,
        long firstSequence,
        Compression compression,
        StreamPermissions permissions,
        ConsumerLimits consumerLimits,
        Map<String, String> metadata,
        StreamFeatures features,
        StreamOrigins origins,
        StreamPlacement placement) {
    public StreamConfig {
        subjects = List.copyOf(subjects);
        metadata = java.util.Collections.unmodifiableMap(new TreeMap<>(metadata));
    }

    /** A config without optional features, sources or placement. */
    public StreamConfig(
            String name,
            String description,
            List<String> subjects,
            Retention retention,
            Storage storage,
            int replicas,
            boolean noAck,
            StreamLimits limits,
            long duplicateWindowNanos,
            long firstSequence,
            Compression compression,
            StreamPermissions permissions,
            ConsumerLimits consumerLimits,
            Map<String, String> metadata) {
        this(
                name,
                description,
                subjects,
                retention,
                storage,
                replicas,
                noAck,
                limits,
                duplicateWindowNanos,
                firstSequence,
                compression,
                permissions,
                consumerLimits,
                metadata,
                StreamFeatures.NONE,
                StreamOrigins.NONE,
                StreamPlacement.ANYWHERE);
    }

    /** Whether a backup is still being restored into the stream. */
    public boolean isBeingRestored() {
        return subjects.size() == 1 && subjects.get(0).startsWith(StreamOriginRules.FILLING_SUBJECTS);
    }

    public StreamConfig withLimits(StreamLimits changed) {
        return with(replicas, changed, permissions, metadata, features, origins, placement);
    }

    public StreamConfig withPermissions(StreamPermissions changed) {
        return with(replicas, limits, changed, metadata, features, origins, placement);
    }

    public StreamConfig withMetadata(Map<String, String> changed) {
        return with(replicas, limits, permissions, changed, features, origins, placement);
    }

    public StreamConfig withFeatures(StreamFeatures changed) {
        return with(replicas, limits, permissions, metadata, changed, origins, placement);
    }

    public StreamConfig withOrigins(StreamOrigins changed) {
        return with(replicas, limits, permissions, metadata, features, changed, placement);
    }

    public StreamConfig withPlacement(StreamPlacement changed) {
        return with(replicas, limits, permissions, metadata, features, origins, changed);
    }

    public StreamConfig withStorage(Storage changed) {
        return new StreamConfig(
                name,
                description,
                subjects,
                retention,
                changed,
                replicas,
                noAck,
                limits,
                duplicateWindowNanos,
                firstSequence,
                compression,
                permissions,
                consumerLimits,
                metadata,
                features,
                origins,
                placement);
    }

    public StreamConfig named(String newName, List<String> newSubjects) {
        return new StreamConfig(
                newName,
                description,
                newSubjects,
                retention,
                storage,
                replicas,
                noAck,
                limits,
                duplicateWindowNanos,
                firstSequence,
                compression,
                permissions,
                consumerLimits,
                metadata,
                features,
                origins,
                placement);
    }

    public StreamConfig withReplicas(int changed) {
        return with(changed, limits, permissions, metadata, features, origins, placement);
    }

    private StreamConfig with(
            int newReplicas,
            StreamLimits newLimits,
            StreamPermissions newPermissions,
            Map<String, String> newMetadata,
            StreamFeatures newFeatures,
            StreamOrigins newOrigins,
            StreamPlacement newPlacement) {
        return new StreamConfig(
                name,
                description,
                subjects,
                retention,
                storage,
                newReplicas,
                noAck,
                newLimits,
                duplicateWindowNanos,
                firstSequence,
                compression,
                newPermissions,
                consumerLimits,
                newMetadata,
                newFeatures,
                newOrigins,
                newPlacement);
    }

    /** The retention policy. */
    public enum Retention {
        LIMITS,
        INTEREST,
        WORK_QUEUE
    }

    /** The requested storage type. Both types are stored on disk. */
    public enum Storage {
        FILE,
        MEMORY
    }

    /** Whether blocks are compressed on disk. The name is nats-server's, the codec is Deflate. */
    public enum Compression {
        NONE,
        S2
    }

    /** The discard policy of a full stream. */
    public enum Discard {
        OLD,
        NEW
    }

    /**
     * A stream's limits. -1 means unlimited; an age of 0 means unlimited.
     *
     * @param discardNewPerSubject at {@code maxMessagesPerSubject}, refuse new messages instead of replacing old ones
     */
    public record StreamLimits(
            int maxConsumers,
            long maxMessages,
            long maxBytes,
            long maxAgeNanos,
            long maxMessagesPerSubject,
            int maxMessageSize,
            Discard discard,
            boolean discardNewPerSubject) {}

    /**
     * The operations that a stream permits.
     *
     * @param allowMessageTtl messages may set their own TTL ({@code Nats-TTL})
     * @param allowAtomic messages may be published as atomic batches ({@code Nats-Batch-Id})
     */
    public record StreamPermissions(
            boolean sealed,
            boolean denyDelete,
            boolean denyPurge,
            boolean allowRollup,
            boolean allowDirect,
            boolean mirrorDirect,
            boolean allowMessageTtl,
            boolean allowAtomic) {
        public StreamPermissions(
                boolean sealed,
                boolean denyDelete,
                boolean denyPurge,
                boolean allowRollup,
                boolean allowDirect,
                boolean mirrorDirect) {
            this(sealed, denyDelete, denyPurge, allowRollup, allowDirect, mirrorDirect, false, false);
        }

        StreamPermissions withMirrorDirect(boolean changed) {
            return new StreamPermissions(
                    sealed, denyDelete, denyPurge, allowRollup, allowDirect, changed, allowMessageTtl, allowAtomic);
        }
    }

    /** Defaults and caps for the stream's consumers; 0 means none. */
    public record ConsumerLimits(long inactiveThresholdNanos, int maxAckPending) {}
}
