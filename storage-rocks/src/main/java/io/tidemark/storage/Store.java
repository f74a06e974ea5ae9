package io.tidemark.storage;

import java.util.Optional;
import java.util.Set;

/**
 * The key-value store for everything that a node keeps on disk apart from its Raft logs. Thread-safe. Failures are
 * thrown as unchecked exceptions.
 */
public interface Store extends AutoCloseable {
    Optional<GroupStore> find(String owner);

    /**
     * Returns the owner's range, creating it if necessary. A new range, like its content, is durable after the next
     * flush.
     */
    GroupStore open(String owner);

    /** Stages a replacement for the owner's range, initially empty. */
    StagedRange stage(String owner);

    /**
     * Stages any number of changes to the owner's existing range, to be committed atomically. The cost depends on the
     * size of the changes, not of the range. The range must not be written to while {@link StagedRange#commit()} runs.
     */
    StagedRange stageChanges(String owner);

    /** All owners that have a range. */
    Set<String> owners();

    /** Removes the owner's range, if there is one. The removal is durable when this returns. */
    void destroy(String owner);

    /** Makes all earlier writes durable, in all tables of all owners. */
    void flush();

    /**
     * Physically removes from the files all data that was deleted or overwritten before the call. Returns immediately;
     * the work runs in the background and resumes after a restart.
     */
    void eraseDeleted();

    /** Whether a write or flush has failed, and no flush succeeded since. */
    boolean isFailing();

    /** Bytes written since the last flush began, over all owners. */
    long unflushedBytes();

    @Override
    void close();
}
