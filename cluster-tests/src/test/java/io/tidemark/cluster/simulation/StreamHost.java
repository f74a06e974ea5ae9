package io.tidemark.cluster.simulation;

import io.tidemark.stream.StreamGroups;
import org.jspecify.annotations.Nullable;

/** A node to which clients can send stream requests. */
interface StreamHost {
    SimulatedNode node();

    /** Null while the node is down. */
    @Nullable
    StreamGroups groups();
}
