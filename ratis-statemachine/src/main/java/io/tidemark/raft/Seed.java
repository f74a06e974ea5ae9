package io.tidemark.raft;

import io.tidemark.storage.StagedRange;
import java.util.concurrent.CompletableFuture;

/** The content of a new group before its first entry, identical on all initial members. */
public interface Seed {
    /** Completes once the seed is available to {@link #fill} a range on this node. */
    CompletableFuture<?> known();

    /**
     * Writes the seed into the range. May be slow.
     *
     * @return the log time at which the group starts (epoch nanos)
     */
    long fill(StagedRange range);
}
