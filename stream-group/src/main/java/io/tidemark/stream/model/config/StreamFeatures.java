package io.tidemark.stream.model.config;

import io.tidemark.stream.model.subject.SubjectTransform;
import org.jspecify.annotations.Nullable;

/**
 * What a stream does with its messages beyond keeping them.
 *
 * @param deleteMarkerTtlNanos how long a marker stays where a subject's last message went by age; 0: there are none
 * @param transform changes the subjects of what is published; null where nothing is configured
 * @param republish where stored messages are published again; null for nowhere
 * @param allowCounter each subject is a counter, and messages are increments ({@code Nats-Incr})
 * @param allowSchedules messages may be published later, or again and again ({@code Nats-Schedule})
 * @param allowBatched publishers may send batches with flow control (reply subjects that end in {@code $FI})
 * @param persistMode as asked for; shown again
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

    /** When nats-server writes a message. Here it is on the disks of a majority before it is acknowledged, in both modes. */
    public enum PersistMode {
        DEFAULT,
        ASYNC
    }

    /**
     * Publish what was stored again.
     *
     * @param source which stored subjects; empty for all
     * @param headersOnly without the payload
     */
    public record Republish(String source, String destination, boolean headersOnly) {
        /** What its subjects become. */
        public SubjectTransform transform() {
            return new SubjectTransform(source, destination);
        }
    }
}
