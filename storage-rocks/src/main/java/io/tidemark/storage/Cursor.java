package io.tidemark.storage;

/**
 * An iterator over entries in key order. A new cursor is positioned before the first entry: call {@link #next()}. Used
 * by one thread.
 */
public interface Cursor extends AutoCloseable {
    /** Advances to the next entry; returns false if there is none. */
    boolean next();

    Bytes key();

    Bytes value();

    @Override
    void close();
}
