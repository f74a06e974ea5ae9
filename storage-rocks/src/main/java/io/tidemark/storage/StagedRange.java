package io.tidemark.storage;

/**
 * New content for an owner's range, or a set of changes to that range, collected separately from the live range. Staged
 * data is invisible to readers of the live range until {@link #commit()}, and uncommitted data is gone after a restart.
 * Reads from this object's batches see the staged data.
 */
public interface StagedRange extends AutoCloseable {
    WriteBatch batch();

    void write(WriteBatch batch);

    /**
     * Makes the staged data durable and live. Views show the old content until this returns. If this throws, the
     * owner's range may be unusable until the next successful {@link Store#flush()}.
     */
    void commit();

    /** Discards the staged data unless it was committed. */
    @Override
    void close();
}
