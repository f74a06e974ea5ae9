package io.tidemark.stream.model.message;

import io.tidemark.stream.model.ShortHash;
import io.tidemark.stream.model.Text;
import io.tidemark.stream.model.config.StreamSource;
import io.tidemark.stream.model.subject.SubjectTransform;
import java.util.List;
import java.util.Optional;

/**
 * The {@code Nats-Stream-Source} header in nats-server's format, which records where a sourced message came from.
 *
 * @param stream the origin's name, with a hash suffix if the source is external or uses its own consumer
 * @param filters the source's filter subjects, separated by form feeds
 * @param destinations the transform destinations, separated likewise
 * @param subject the message's original subject; empty in older formats, which end after the sequence
 * @param origin distinguishes the origin from earlier streams of the same name; empty if unknown
 */
public record SourceHeader(
        String stream, long sequence, String filters, String destinations, String subject, String origin) {
    public static final String HEADER = "Nats-Stream-Source";
    private static final String ALL = ">";

    public static SourceHeader of(StreamSource source, long sequence, String subject, String origin) {
        StreamSource.External external = source.external();
        StreamSource.SourceConsumer consumer = source.consumer();
        return new SourceHeader(
                source.name()
                        + (external == null ? "" : ":" + ShortHash.of(external.api()))
                        + (consumer == null ? "" : ":C=" + ShortHash.of(consumer.name())),
                sequence,
                joined(source.subjects()),
                joined(source.transforms().stream()
                        .map(SubjectTransform::destination)
                        .toList()),
                subject,
                origin);
    }

    private static String joined(List<String> subjects) {
        return subjects.isEmpty()
                ? ALL
                : String.join(
                        "\f",
                        subjects.stream()
                                .map(each -> each.isEmpty() ? ALL : each)
                                .toList());
    }

    /** Returns empty if the value is not in a format that a server writes. */
    public static Optional<SourceHeader> parse(String value) {
        String[] parts = value.split(" ", -1);
        if (parts.length < 2 || !parts[1].matches("[0-9]{1,18}")) {
            return Optional.empty();
        }
        return Optional.of(new SourceHeader(
                parts[0],
                Text.parseLong(parts[1]),
                parts.length > 3 ? parts[2] : ALL,
                parts.length > 3 ? parts[3] : ALL,
                parts.length > 4 ? parts[4] : "",
                parts.length > 5 ? parts[5] : ""));
    }

    /** Whether the message came through this source. */
    public boolean isOf(StreamSource source) {
        SourceHeader own = of(source, 0, "", "");
        return stream.equals(own.stream) && filters.equals(own.filters) && destinations.equals(own.destinations);
    }

    /** The header's value. */
    @Override
    public String toString() {
        String where = stream + " " + sequence + " " + filters + " " + destinations + " " + subject;
        return origin.isEmpty() ? where : where + " " + origin;
    }
}
