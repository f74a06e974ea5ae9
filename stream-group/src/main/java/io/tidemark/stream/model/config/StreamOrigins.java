package io.tidemark.stream.model.config;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where a stream's messages come from, beside publishers.
 *
 * @param mirror the stream is a copy of this one, sequences and times included; null where it is none
 * @param sources these streams' messages are stored here too, in the order in which they come
 */
public record StreamOrigins(@Nullable StreamSource mirror, List<StreamSource> sources) {
    public static final StreamOrigins NONE = new StreamOrigins(null, List.of());

    public StreamOrigins {
        sources = List.copyOf(sources);
    }

    /** The mirror, or the sources. */
    public List<StreamSource> all() {
        return mirror == null ? sources : List.of(mirror);
    }

    public boolean isEmpty() {
        return mirror == null && sources.isEmpty();
    }
}
