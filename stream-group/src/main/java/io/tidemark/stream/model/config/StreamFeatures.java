package io.tidemark.stream.model.config;

import io.tidemark.stream.model.subject.SubjectTransform;
import org.jspecify.annotations.Nullable;

/**
 * A stream's optional message-processing features.
 *
 * @param deleteMarkerTtlNanos the TTL of the marker left when a subject's last message expires; 0 disables markers
 * @param transform rewrites the subjects of published messages; null if not configured
 * @param republish where stored messages are republished; null if not configured
 * @param allowCounter each subject is a counter, and messages are increments ({@code Nats-Incr})
 * @param allowSchedules messages may be scheduled for delayed or recurring publication ({@code Nats-Schedule})
 * @param allowBatched publishers may send batches with flow control (reply subjects that end in {@code $FI})
 * @param persistMode as requested; only reported back
 */
public record StreamFeatures(
        long deleteMarkerTtlNanos,
        @Nullable SubjectTransform transform,
        @Nullable Republish republish,
        boolean allowCounter,
        boolean allowSchedules,
        boolean allowBatched,
        PersistMode persistMode) {
    public static final StreamFeatures NONE =
            new StreamFeatures(0, null, null, false, false, false, PersistMode.DEFAULT);

    /**
     * The persist mode of nats-server. In both modes, Tidemark writes a message to the disks of a majority before
     * acknowledging it.
     */
    public enum PersistMode {
        DEFAULT,
        ASYNC
    }

    /**
     * The settings for republishing stored messages.
     *
     * @param source the stored subjects to republish; empty for all
     * @param headersOnly whether to omit the payload
     */
    public record Republish(String source, String destination, boolean headersOnly) {
        /** The transform from stored to republished subjects. */
        public SubjectTransform transform() {
            return new SubjectTransform(source, destination);
        }
    }
}
