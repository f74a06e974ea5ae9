package io.tidemark.stream.model.config;

import io.tidemark.stream.model.subject.SubjectMapper;
import io.tidemark.stream.model.subject.SubjectTransform;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A stream that a mirror or source copies messages from.
 *
 * @param startSequence the first sequence to copy; 0 to start by time or from the beginning
 * @param startTimeNanos earlier messages are not copied; 0 to start by sequence or from the beginning
 * @param filterSubject the subjects to copy; empty for all
 * @param transforms only messages that match a transform are copied, with the transformed subject; if empty, all are
 *     copied unchanged
 * @param external how to reach a stream in another account; null for the same account
 * @param consumer the consumer that delivers the messages, which count as acked once stored here; null if the messages
 *     are read directly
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

    /** A source in the same account. */
    public StreamSource(
            String name,
            long startSequence,
            long startTimeNanos,
            String filterSubject,
            List<SubjectTransform> transforms) {
        this(name, startSequence, startTimeNanos, filterSubject, transforms, null, null);
    }

    /**
     * Another account's API, as imported into this account.
     *
     * @param api the local prefix that maps to the other account's {@code $JS.API}
     * @param deliver nats-server's delivery prefix; only reported back
     */
    public record External(String api, String deliver) {}

    /**
     * A user-created consumer on the origin stream that feeds this source and is acked by flow control.
     *
     * @param deliverSubject the consumer's deliver subject
     */
    public record SourceConsumer(String name, String deliverSubject) {}

    /** Which subjects are copied; empty for all. */
    public List<String> subjects() {
        if (!transforms.isEmpty()) {
            return transforms.stream().map(SubjectMapper::sourceOf).toList();
        }
        return filterSubject.isEmpty() ? List.of() : List.of(filterSubject);
    }

    /** Identifies the source among a stream's sources. The start position is not part of the key. */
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
