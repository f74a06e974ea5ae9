package io.tidemark.storage.rocks;

import io.tidemark.storage.CorruptException;
import io.tidemark.storage.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds ranges that contain data but have no owner: uncommitted staged ranges and dropped ranges. */
final class OrphanedRanges {
    private static final Logger LOG = LoggerFactory.getLogger(OrphanedRanges.class);

    private OrphanedRanges() {}

    /** The numbers of all non-empty ranges that aren't live. Costs one seek per range and table. */
    static List<Integer> find(Database database, NavigableSet<Integer> live) {
        Set<Integer> found = new TreeSet<>();
        for (Table table : database.tables()) {
            addFrom(database, table, live, found);
        }
        found.remove(RangeNumbers.OWN_RANGE);
        return new ArrayList<>(found);
    }

    /**
     * Skips corrupt data: corruption affects only the owner that reads it, and must not keep the other ranges from
     * opening.
     */
    private static void addFrom(Database database, Table table, NavigableSet<Integer> live, Set<Integer> found) {
        for (int from = 0; ; ) {
            Integer range;
            try {
                range = firstRange(database, table, from);
            } catch (CorruptException e) {
                LOG.warn("the store has damaged bytes cause={}", e.getMessage());
                range = live.ceiling(from);
            }
            if (range == null) {
                return;
            }
            if (!live.contains(range)) {
                found.add(range);
            }
            from = range + 1;
        }
    }

    /** The first range numbered {@code from} or higher that has a row in the table; null if there is none. */
    private static @Nullable Integer firstRange(Database database, Table table, int from) {
        database.enter();
        try (RocksIterator entries = database.rocks().newIterator(database.family(table), database.latest())) {
            entries.seek(RangeKeys.begin(from));
            entries.status();
            return entries.isValid() ? RangeKeys.range(entries.key()) : null;
        } catch (RocksDBException e) {
            throw Failures.ofRead("look through " + table.name(), e);
        } finally {
            database.leave();
        }
    }
}
