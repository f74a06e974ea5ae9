package io.tidemark.stream.port;

import io.tidemark.raft.PeerId;
import java.util.List;

/** The desired placement of streams, as far as this node knows. Thread-safe. */
public interface Placements {
    /** The stream's replicas; empty if the stream is unknown. */
    List<PeerId> of(int stream);

    /** True if the stream once existed and has been deleted. */
    boolean isDeleted(int stream);
}
