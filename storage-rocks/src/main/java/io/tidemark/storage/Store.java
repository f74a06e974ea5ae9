package io.tidemark.storage;

import java.util.Optional;
import java.util.Set;

/** All that one node keeps on disk outside of its Raft logs. Any thread. Failures are thrown, unchecked. */
public interface Store extends AutoCloseable {
    Optional<GroupStore> find(String owner);

    /** The owner's range, made where it doesn't exist yet; durable with the next flush, as what is written to it. */
    GroupStore open(String owner);

    /** A new content for the owner, empty at first. */
    StagedRange stage(String owner);

    /**
     * Changes to the range that the owner has: any number of them, and all or none take effect. They cost what they write,
     * whatever else the range holds. Nobody may write to the range from {@link StagedRange#commit()} on until that returns.
     */
    StagedRange amend(String owner);

    /** Everyone with a range. */
    Set<String> owners();

    /** Removes the owner's range; durable when it returns. Nothing happens where there is none. */
    void destroy(String owner);

    /** Everything that was written before the call, in all tables of all owners, is durable when it returns. */
    void flush();

    /**
     * Removes from the files all that was deleted or overwritten before the call. Returns at once; the work is done later, and
     * goes on after a restart.
     */
    void eraseDeleted();

    /** Whether a write or flush has failed, and no flush succeeded since. */
    boolean isFailing();

    /** Bytes written since the last flush began, over all owners. */
    long unflushedBytes();

    @Override
    void close();
}
