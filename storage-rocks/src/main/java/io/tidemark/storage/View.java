package io.tidemark.storage;

import org.jspecify.annotations.Nullable;

/** A point-in-time snapshot of one owner's range. Usable by any thread, but by only one at a time. Must be closed. */
public interface View extends Reads, AutoCloseable {
    /**
     * The same entries, for callers that must not block on disk I/O. A lookup whose value isn't in memory throws {@link
     * NotInMemoryException}, and any scan may throw it too. Valid until the view is closed.
     */
    Reads inMemory();

    /**
     * A forward scan for scrubbing: the data is verified and bypasses the cache. The cursor also returns entries whose
     * large value is corrupt; {@link Cursor#value()} then throws {@link CorruptException}, and the scan can continue.
     * If keys are corrupt, {@link Cursor#next()} throws that exception and the scan stops. Valid until the view is
     * closed.
     */
    default Cursor scrub(Table table, Bytes from, @Nullable Bytes to) {
        return scan(table, from, to);
    }

    @Override
    void close();
}
