package io.tidemark.storage.rocks;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Table;
import java.util.Map;
import java.util.TreeMap;

/**
 * The persistent mapping from owners to range numbers, and other store metadata. An assignment is durable after the
 * next flush: after a power loss a number may be assigned again, but the data written under it is then lost too. A
 * removal is durable immediately.
 *
 * <pre>
 *   key            value (size in bytes)
 *   0              the next free number (4)
 *   1, owner       the owner's range number (4)
 *   2              present if deleted ranges left no files behind; an older store may have leaked some
 *   3, owner       the number of the range whose staged changes are being applied to the owner's range (4)
 *   4, table       the version of the table's rows (4); 1 if absent
 *   5              the sequence number of the {@link FlushMarker} (8)
 *   6, "erasure"   1 while the files may hold data that must be erased, else 0 (4)
 * </pre>
 */
final class RangeNumbers {
    /** The range that holds these metadata rows. */
    static final int OWN_RANGE = 0;

    private static final Bytes NEXT_KEY = new BytesWriter(1).u8(0).toBytes();
    private static final Bytes OWNER_PREFIX = new BytesWriter(1).u8(1).toBytes();

    private static final Bytes NOTHING_LEAKED_KEY = new BytesWriter(1).u8(2).toBytes();
    private static final Bytes AMENDED_PREFIX = new BytesWriter(1).u8(3).toBytes();
    private static final Bytes VERSION_PREFIX = new BytesWriter(1).u8(4).toBytes();
    static final Bytes FLUSH_MARKER_KEY = new BytesWriter(1).u8(5).toBytes();
    private static final Bytes DUE_PREFIX = new BytesWriter(1).u8(6).toBytes();
    private static final String ERASURE = "erasure";

    private final Database database;
    private int next;
    private boolean mayHaveLeaked;

    /** Calls {@code Database.enter()} itself, as do all methods of this class. */
    RangeNumbers(Database database) {
        this.database = database;
        Bytes stored;
        database.enter();
        try {
            stored = RangeReads.get(database, new Range(OWN_RANGE), database.latest(), Database.RANGES, NEXT_KEY);
            next = stored == null ? OWN_RANGE + 1 : new BytesReader(stored).i32();
            mayHaveLeaked = stored != null
                    && RangeReads.get(
                                    database,
                                    new Range(OWN_RANGE),
                                    database.latest(),
                                    Database.RANGES,
                                    NOTHING_LEAKED_KEY)
                            == null;
        } finally {
            database.leave();
        }
    }

    /** Rejects tables whose rows are too new, and returns the stored versions. */
    Map<String, Integer> checkTables() {
        Map<String, Integer> stored = read(VERSION_PREFIX);
        database.tables().forEach(table -> table.checkReadable(stored.getOrDefault(table.name(), 1), "the store"));
        return stored;
    }

    /** Checks the tables, then records this build's versions, so that no row is durable before its version. */
    void enterTables() {
        Map<String, Integer> stored = checkTables();
        if (next == OWN_RANGE + 1) {
            noteNothingLeaked();
        }
        for (Table table : database.tables()) {
            if (stored.getOrDefault(table.name(), 0) < table.version()) {
                put(VERSION_PREFIX.concat(Bytes.utf8(table.name())), table.version());
            }
        }
    }

    boolean mayHaveLeaked() {
        return mayHaveLeaked;
    }

    void noteNothingLeaked() {
        put(NOTHING_LEAKED_KEY, 0);
    }

    boolean isErasureDue() {
        return read(DUE_PREFIX).getOrDefault(ERASURE, 0) != 0;
    }

    void noteErasureDue(boolean isDue) {
        put(DUE_PREFIX.concat(Bytes.utf8(ERASURE)), isDue ? 1 : 0);
    }

    /** The live ranges by owner. */
    Map<String, Integer> read() {
        return read(OWNER_PREFIX);
    }

    /** The ranges whose staged changes may be partly applied, by the owner that the changes belong to. */
    Map<String, Integer> amended() {
        return read(AMENDED_PREFIX);
    }

    private Map<String, Integer> read(Bytes prefix) {
        Map<String, Integer> numbers = new TreeMap<>();
        RangeCursor.Walk walk =
                new RangeCursor.Walk(Database.RANGES, prefix, prefix.prefixEnd(), RangeCursor.Direction.FORWARD);
        database.enter();
        try (Cursor cursor = RangeReads.cursor(database, new Range(OWN_RANGE), null, walk)) {
            while (cursor.next()) {
                String owner = cursor.key().slice(1, cursor.key().size()).utf8();
                numbers.put(owner, new BytesReader(cursor.value()).i32());
            }
        } finally {
            database.leave();
        }
        return numbers;
    }

    /** Allocates an unused range number. */
    int take() {
        int taken = next++;
        put(NEXT_KEY, next);
        return taken;
    }

    void assign(String owner, int number) {
        put(ownerKey(owner), number);
    }

    /** Records that the changes staged in the given range are being applied to the owner's range. */
    void beginAmending(String owner, int number) {
        put(AMENDED_PREFIX.concat(Bytes.utf8(owner)), number);
    }

    /** Records that all staged changes are applied. This write is flushed atomically with the changes. */
    void endAmending(String owner) {
        database.enter();
        try (NativeBatch own = new NativeBatch(database, OWN_RANGE, 0)) {
            own.delete(Database.RANGES, AMENDED_PREFIX.concat(Bytes.utf8(owner)));
            own.write();
        } finally {
            database.leave();
        }
    }

    /** Durably removes the owner's range assignment. */
    void remove(String owner) {
        database.enter();
        try (NativeBatch own = new NativeBatch(database, OWN_RANGE, 0)) {
            own.delete(Database.RANGES, ownerKey(owner));
            own.writeSynced();
        } finally {
            database.leave();
        }
    }

    /** Deletes the range's content. */
    void delete(int number) {
        database.enter();
        try (NativeBatch content = new NativeBatch(database, number, 0)) {
            content.deleteAll();
            content.write();
        } finally {
            database.leave();
        }
    }

    private void put(Bytes key, int number) {
        database.enter();
        try (NativeBatch batch = new NativeBatch(database, OWN_RANGE, 0)) {
            batch.put(Database.RANGES, key, new BytesWriter(4).i32(number).toBytes());
            batch.write();
        } finally {
            database.leave();
        }
    }

    private static Bytes ownerKey(String owner) {
        return OWNER_PREFIX.concat(Bytes.utf8(owner));
    }
}
