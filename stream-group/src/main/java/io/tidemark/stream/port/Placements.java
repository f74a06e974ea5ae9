package io.tidemark.stream.port;

import io.tidemark.raft.PeerId;
import java.util.List;

/** Where streams are supposed to be, as this node knows. Any thread. */
public interface Placements {
    /** The stream's replicas; empty where the stream isn't known. */
    List<PeerId> of(int stream);

    /** True where the stream was known, and is no more. */
    boolean isDeleted(int stream);
}
