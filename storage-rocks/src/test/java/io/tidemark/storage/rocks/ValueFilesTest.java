package io.tidemark.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Table;
import io.tidemark.storage.rocks.BlobGarbageCollector.Census;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;

class ValueFilesTest {
    private static final Table LARGE = new Table("large", Table.Values.LARGE);
    private static final int KEPT = 1;
    private static final int PASSING = 2;
    private static final int FLUSHES = 40;
    private static final int MEGABYTE = 1 << 20;

    @TempDir
    private Path directory;

    private Database database;
    private BlobGarbageCollector files;

    @BeforeEach
    void open() {
        database = new Database(directory, List.of(LARGE), RocksOptions.defaults());
        files = new BlobGarbageCollector(database, LARGE);
    }

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void appendOnlyDataIsWrittenOnce() throws IOException, RocksDBException {
        write(0, 1000);
        List<Path> first = names();
        for (int key = 1; key < FLUSHES; key++) {
            write(key, 1000);
        }

        files.review();
        compact();

        assertThat(names()).hasSize(FLUSHES).containsAll(first);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5, FLUSHES})
    void filesWithFewLiveValuesAreCollectedEvenWithoutWrites(int count) throws RocksDBException {
        for (int key = 0; key < count; key++) {
            write(key, FLUSHES * MEGABYTE / count);
        }
        deletePassing();
        compact();
        assertThat(files.census().garbageBytes()).isGreaterThan((long) FLUSHES * MEGABYTE);

        await(() -> !files.review());

        assertThat(files.census().garbageBytes()).isLessThan(17L * MEGABYTE);
        assertThat(database.get(LARGE, database.latest(), RangeKeys.key(KEPT, key(0))))
                .hasSize(1000);
    }

    /** The thread that would stop garbage collection is waiting for that compaction. */
    @Test
    void nothingIsMovedWhileADeletedRangeIsCompacted() throws IOException, RocksDBException {
        database.rocks()
                .setOptions(
                        database.family(LARGE),
                        MutableColumnFamilyOptions.builder()
                                .setDisableAutoCompactions(true)
                                .build());
        put(KEPT, 1, 20 * MEGABYTE);
        write(0, 25 * MEGABYTE);
        deletePassing();
        compact();
        List<Path> before = names();
        assertThat(files.review()).isTrue();
        put(KEPT, 0, 1); // so that the two flushes are compacted together
        put(PASSING, 2, 1000);
        database.flush();
        deletePassing();

        try (Reclaimer reclaimer = new Reclaimer(database, List.of(files))) {
            long count = files.census().files();
            reclaimer.reclaim(PASSING);
            await(() -> files.census().files() < count);
        }

        assertThat(names()).containsAll(before);
    }

    @Test
    void aQuarterOfGarbageOrManySmallFilesAreWasteful() {
        long alive = 100L << 30;

        assertThat(new Census(1600, alive, alive / 5, alive).isWasteful()).isFalse();
        assertThat(new Census(1600, alive, alive / 3, alive).isWasteful()).isTrue();
        assertThat(new Census(10_000, alive, 0, alive).isWasteful()).isFalse();
        assertThat(new Census(20_000, alive, 0, alive).isWasteful()).isTrue();
        assertThat(new Census(1000, MEGABYTE, 0, alive).isWasteful()).isTrue();
    }

    @Test
    void theGarbageLimitIsLowerOnANearlyFullDisk() {
        long alive = 100L << 30;

        assertThat(new Census(1600, alive, alive / 5, alive / 10).isWasteful()).isTrue();
        assertThat(new Census(1600, alive, alive / 50, 0).isWasteful()).isFalse();
    }

    @Test
    void oneCollectionMovesAtMostHalfOfTheFreeSpace() {
        long alive = 100L << 30;

        assertThat(new Census(2000, alive, alive / 3, alive).shareToEmpty()).isEqualTo(0.05);
        assertThat(filesToEmpty(new Census(2000, alive, alive / 3, 20 * BlobGarbageCollector.FILE_BYTES)))
                .isEqualTo(10);
        assertThat(filesToEmpty(new Census(49, alive, alive / 3, 2 * BlobGarbageCollector.FILE_BYTES)))
                .isOne();
        assertThat(new Census(2000, alive, alive / 3, 0).shareToEmpty()).isZero();
    }

    @Test
    void onlyAWastefulStoreWithoutRoomForOneFileLacksRoom() {
        long alive = 100L << 30;
        long room = 2 * BlobGarbageCollector.FILE_BYTES;

        assertThat(new Census(2000, alive, alive / 3, room - 1).lacksRoom()).isTrue();
        assertThat(new Census(2000, alive, alive / 3, room).lacksRoom()).isFalse();
        assertThat(new Census(2000, alive, 0, room - 1).lacksRoom()).isFalse();
    }

    /** As RocksDB counts them. */
    private static long filesToEmpty(Census census) {
        return (long) (census.shareToEmpty() * census.files());
    }

    private void await(Condition condition) throws RocksDBException {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (!condition.holds()) {
            assertThat(System.nanoTime()).as("%s", files.census()).isLessThan(deadline);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }

    private interface Condition {
        boolean holds() throws RocksDBException;
    }

    private void deletePassing() {
        try (NativeBatch batch = new NativeBatch(database, PASSING, 0)) {
            batch.deleteRange(LARGE, Bytes.EMPTY, null);
            batch.write();
        }
    }

    /** Writes one file with one value from each range. */
    private void write(int key, int passingBytes) {
        put(KEPT, key, 1000);
        put(PASSING, key, passingBytes);
        database.flush();
    }

    private void put(int range, int key, int bytes) {
        try (NativeBatch batch = new NativeBatch(database, range, bytes)) {
            batch.put(LARGE, key(key), Bytes.wrap(new byte[bytes]));
            batch.write();
        }
    }

    private static Bytes key(int number) {
        return new BytesWriter(4).i32(number).toBytes();
    }

    private void compact() throws RocksDBException {
        try (CompactRangeOptions all = new CompactRangeOptions()) {
            all.setBottommostLevelCompaction(BottommostLevelCompaction.kForce);
            database.rocks().compactRange(database.family(LARGE), null, null, all);
        }
    }

    private List<Path> names() throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(file -> file.toString().endsWith(".blob")).toList();
        }
    }
}
