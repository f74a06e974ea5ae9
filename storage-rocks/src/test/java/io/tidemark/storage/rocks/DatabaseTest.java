package io.tidemark.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.Table;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDBException;

/** The guarantees that {@code Database} adds to RocksDB. */
class DatabaseTest {
    private static final List<Table> TABLES = IntStream.range(0, 4)
            .mapToObj(number -> new Table("table" + number, Table.Values.SMALL))
            .toList();
    private static final RocksOptions OPTIONS = new RocksOptions(96 << 20, 64 << 20, 3, null);

    @TempDir
    Path directory;

    /** RocksDB may wait only for the earlier flush. That depends on the table, so every table is tested. */
    @Test
    void aFlushDuringAnEarlierOneWaitsForItsOwnRows() throws RocksDBException {
        for (Table late : TABLES) {
            Database database = new Database(directory.resolve(late.name()), TABLES, OPTIONS);
            try (FlushOptions background = new FlushOptions().setWaitForFlush(false);
                    ReadOptions onDisk = new ReadOptions().setReadTier(ReadTier.PERSISTED_TIER)) {
                TABLES.forEach(table -> put(database, table, "early", 2 << 20));
                database.rocks()
                        .flush(background, TABLES.stream().map(database::family).toList());
                put(database, late, "late", 1 << 20);

                database.flush();

                assertThat(database.get(late, onDisk, RangeKeys.key(1, Bytes.utf8("late"))))
                        .as(late.name())
                        .isNotNull();
            } finally {
                database.close();
            }
        }
    }

    @Test
    void anEmptyFlushNeedsNoDiskSpace() throws RocksDBException {
        Database database = new Database(directory, TABLES, OPTIONS);
        try {
            put(database, TABLES.get(0), "row", 1);
            database.flush();
            List<String> files = database.rocks().getLiveFiles(false).files;

            database.flush();

            assertThat(database.rocks().getLiveFiles(false).files).isEqualTo(files);
        } finally {
            database.close();
        }
    }

    /** Operators free a full disk by deleting streams, so a deletion must not use up the remaining space. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void destroyingARangeReservesNoDiskSpace() throws Exception {
        try (RocksStore store = RocksStore.open(directory, TABLES, OPTIONS)) {
            store.open("a");
            store.flush();

            store.destroy("a");

            Path log;
            try (Stream<Path> files = Files.list(directory)) {
                log = files.filter(file -> file.toString().endsWith(".log"))
                        .findAny()
                        .orElseThrow();
            }
            Process du = new ProcessBuilder("du", "-k", log.toString()).start();
            String usage = new String(du.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(Integer.parseInt(usage.substring(0, usage.indexOf('\t'))))
                    .as("kilobytes of RocksDB's log")
                    .isLessThan(1024);
        }
    }

    private static void put(Database database, Table table, String key, int bytes) {
        try (NativeBatch batch = new NativeBatch(database, 1, bytes)) {
            batch.put(table, Bytes.utf8(key), Bytes.wrap(new byte[bytes]));
            batch.write();
        }
    }
}
