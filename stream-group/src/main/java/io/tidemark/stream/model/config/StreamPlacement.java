package io.tidemark.stream.model.config;

import java.util.List;
import java.util.stream.Stream;

/**
 * Restricts the nodes that may host a stream.
 *
 * @param cluster empty for any
 * @param tags tags that a node must have, or must not have if prefixed with {@code !}
 */
public record StreamPlacement(String cluster, List<String> tags) {
    public static final StreamPlacement ANYWHERE = new StreamPlacement("", List.of());

    public StreamPlacement {
        tags = List.copyOf(tags);
    }

    /** A copy with additional tags. */
    public StreamPlacement and(List<String> more) {
        return new StreamPlacement(
                cluster, Stream.concat(tags.stream(), more.stream()).toList());
    }
}
