package io.tidemark.node.backend;

import io.tidemark.meta.MetaClient;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.raft.PeerId;
import io.tidemark.stream.port.Placements;
import java.util.List;

/** The placement of streams according to this node's latest meta image. */
record DesiredPlacements(MetaClient meta) implements Placements {
    @Override
    public List<PeerId> of(int stream) {
        return meta.image().stream(stream).map(StreamAssignment::peers).orElse(List.of());
    }

    @Override
    public boolean isDeleted(int stream) {
        return meta.image().isDeleted(stream);
    }
}
