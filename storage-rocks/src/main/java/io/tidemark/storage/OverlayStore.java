package io.tidemark.storage;

import org.jspecify.annotations.Nullable;

/** A writable range on top of a read-only one. All writes stay in memory. Not thread-safe. */
public final class OverlayStore implements GroupStore {
    private final String owner;
    private final BufferedBatch written;

    public OverlayStore(String owner, Reads base) {
        this.owner = owner;
        written = new BufferedBatch(base);
    }

    @Override
    public String owner() {
        return owner;
    }

    /** Not supported, because the overlay keeps no earlier versions. */
    @Override
    public View view() {
        throw new UnsupportedOperationException("an overlay has no views");
    }

    @Override
    public WriteBatch batch() {
        return new BufferedBatch(this);
    }

    @Override
    public void write(WriteBatch batch) {
        BufferedBatch.take(batch, this).copyTo(new BufferedBatch.Target() {
            @Override
            public void deleteRange(Table table, Bytes from, @Nullable Bytes to) {
                written.deleteRange(table, from, to);
            }

            @Override
            public void put(Table table, Bytes key, Bytes value) {
                written.put(table, key, value);
            }

            @Override
            public void delete(Table table, Bytes key) {
                written.delete(table, key);
            }
        });
    }

    @Override
    public @Nullable Bytes get(Table table, Bytes key) {
        return written.get(table, key);
    }

    @Override
    public Cursor scan(Table table, Bytes from, @Nullable Bytes to) {
        return written.scan(table, from, to);
    }

    @Override
    public Cursor scanBackward(Table table, Bytes from, @Nullable Bytes to) {
        return written.scanBackward(table, from, to);
    }
}
