package io.tidemark.storage;

import org.jspecify.annotations.Nullable;

/** One owner's range as it was when the view was opened. Any thread, one at a time; close it. */
public interface View extends Reads, AutoCloseable {
    /**
     * The same entries, for who must not wait for the disk: a key whose value isn't in memory throws {@link
     * NotInMemoryException}, and so may each walk. Ends with the view.
     */
    Reads inMemory();

    /**
     * The same entries, for a scrub: what is read is checked and stays out of the cache. A cursor also stops at an entry whose
     * large value is damaged. {@link Cursor#value()} throws {@link CorruptException} there, and the walk can go on. If keys are
     * damaged, {@link Cursor#next()} throws it and the walk ends. Only forward. Ends with the view.
     */
    default Cursor scrub(Table table, Bytes from, @Nullable Bytes to) {
        return scan(table, from, to);
    }

    @Override
    void close();
}
