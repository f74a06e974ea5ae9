package io.tidemark.storage;

/**
 * Read and write access to one owner's key range. Reads see the latest writes; only one thread writes.
 *
 * <p>After a snapshot install has switched the owner to another range (see {@link Store#stage}), this object refers to
 * the new range.
 */
public interface GroupStore extends Reads {
    String owner();

    View view();

    WriteBatch batch();

    /** Writes the batch, which must come from this store. Durable after the next {@link Store#flush()}. */
    void write(WriteBatch batch);
}
