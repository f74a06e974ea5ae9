package io.tidemark.storage;

import org.jspecify.annotations.Nullable;

/** Point lookups and ordered scans over one key range. */
public interface Reads {
    /** The key's value, or null if the key is absent. */
    @Nullable
    Bytes get(Table table, Bytes key);

    /**
     * The entries with from ≤ key &lt; to, ascending. Close the cursor.
     *
     * @param to exclusive; null means to the end of the range
     */
    Cursor scan(Table table, Bytes from, @Nullable Bytes to);

    /** The same entries, descending. */
    Cursor scanBackward(Table table, Bytes from, @Nullable Bytes to);
}
