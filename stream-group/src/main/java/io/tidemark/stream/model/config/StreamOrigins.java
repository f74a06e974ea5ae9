package io.tidemark.stream.model.config;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A stream's mirror or sources.
 *
 * @param mirror the stream to copy exactly, including sequences and timestamps; null if this stream is not a mirror
 * @param sources the streams whose messages are also stored here, in order of arrival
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
