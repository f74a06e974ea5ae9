package io.tidemark.stream.model.config;

import java.util.List;
import java.util.stream.Stream;

/**
 * Which nodes may carry a stream.
 *
 * @param cluster empty for whichever
 * @param tags that a node must have, or with {@code !} in front, must not have
 */
public record StreamPlacement(String cluster, List<String> tags) {
    public static final StreamPlacement ANYWHERE = new StreamPlacement("", List.of());

    public StreamPlacement {
        tags = List.copyOf(tags);
    }

    /** The same with further tags. */
    public StreamPlacement and(List<String> more) {
        return new StreamPlacement(
                cluster, Stream.concat(tags.stream(), more.stream()).toList());
    }
}
