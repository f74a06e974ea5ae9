package io.tidemark.stream.model.config;

import io.tidemark.stream.model.subject.SubjectMapper;
import io.tidemark.stream.model.subject.SubjectTransform;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A stream that another one copies messages from.
 *
 * @param startSequence the first message that is copied; 0: by time, or from the beginning
 * @param startTimeNanos what was stored before isn't copied; 0: by sequence, or from the beginning
 * @param filterSubject only these; empty for all
 * @param transforms only what one of them takes, under the subject that it gives; none: all, as they are
 * @param external how another account's stream is reached; null where it is of the same account
 * @param consumer through which the messages come, so that they count as acked once they are stored here; null: they are read
 */
public record StreamSource(
        String name,
        long startSequence,
        long startTimeNanos,
        String filterSubject,
        List<SubjectTransform> transforms,
        @Nullable External external,
        @Nullable SourceConsumer consumer) {
    public StreamSource {
        transforms = List.copyOf(transforms);
    }

    /** A source of the same account. */
    public StreamSource(
            String name,
            long startSequence,
            long startTimeNanos,
            String filterSubject,
            List<SubjectTransform> transforms) {
        this(name, startSequence, startTimeNanos, filterSubject, transforms, null, null);
    }

    /**
     * Another account's API, as it is imported here.
     *
     * @param api stands here for what is {@code $JS.API} there
     * @param deliver under which nats-server has messages delivered; shown again
     */
    public record External(String api, String deliver) {}

    /**
     * A consumer of the other stream, acked by flow control, that somebody made for this.
     *
     * @param deliverSubject to which it sends
     */
    public record SourceConsumer(String name, String deliverSubject) {}

    /** Which subjects are copied; empty for all. */
    public List<String> subjects() {
        if (!transforms.isEmpty()) {
            return transforms.stream().map(SubjectMapper::sourceOf).toList();
        }
        return filterSubject.isEmpty() ? List.of() : List.of(filterSubject);
    }

    /** Tells a stream's sources apart; where one begins doesn't matter. */
    public String key() {
        StringBuilder key = new StringBuilder(name).append(' ').append(filterSubject);
        for (SubjectTransform transform : transforms) {
            key.append(' ').append(transform.source()).append('>').append(transform.destination());
        }
        if (external != null) {
            key.append(" <").append(external.api());
        }
        if (consumer != null) {
            key.append(" =").append(consumer.name());
        }
        return key.toString();
    }
}
