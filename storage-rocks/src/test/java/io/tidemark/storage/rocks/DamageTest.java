package io.tidemark.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.CorruptException;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.NotInMemoryException;
import io.tidemark.storage.StorageException;
import io.tidemark.storage.Table;
import io.tidemark.storage.View;
import io.tidemark.storage.WriteBatch;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Every kind of data loss is reported as corruption, by whichever operation finds it. */
class DamageTest {
    private static final Table LARGE = new Table("payloads", Table.Values.LARGE);
    private static final RocksOptions MODEST = new RocksOptions(8 << 20, 4 << 20, 1, null);
    private static final Bytes VALUE = Bytes.wrap(new byte[1000]);

    @TempDir
    Path directory;

    enum Harm {
        FLIPPED,
        TRUNCATED,
        MISSING,
        /** Replaces the file with a directory, which opens but fails every read, like a bad sector. */
        UNREADABLE;

        void strike(Path file) throws IOException {
            if (this == MISSING || this == UNREADABLE) {
                Files.delete(file);
                for (int i = 0; this == UNREADABLE && i < 10; i++) {
                    Files.createDirectories(file.resolve("entry-that-gives-the-directory-a-size-" + i));
                }
            } else if (this == FLIPPED) {
                flip(file, file.toString().endsWith(".blob") ? 500 : 10);
            } else {
                try (RandomAccessFile content = new RandomAccessFile(file.toFile(), "rw")) {
                    content.setLength(content.length() / 2);
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLostValueAffectsOnlyItsOwner(Harm harm) throws IOException {
        fill("hit", 0, 1, 2);
        Path file = newest(".blob");
        fill("sound", 0);
        harm.strike(file);

        try (RocksStore store = open()) {
            assertThatThrownBy(() -> store.open("hit").get(LARGE, key(0))).isInstanceOf(CorruptException.class);
            try (Cursor cursor = store.open("hit").scan(LARGE, Bytes.EMPTY, null)) {
                assertThatThrownBy(cursor::next).isInstanceOf(CorruptException.class);
            }
            assertThat(store.open("sound").get(LARGE, key(0))).isEqualTo(VALUE);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLostTableFileIsReportedAsCorruptionAtStartOrOnRead(Harm harm) throws IOException {
        fill("hit", 0);
        harm.strike(newest(".sst"));

        assertThatThrownBy(() -> {
                    try (RocksStore store = open()) {
                        store.open("hit").get(LARGE, key(0));
                    }
                })
                .isInstanceOf(CorruptException.class);
    }

    @ParameterizedTest
    @EnumSource
    void aCompactionThatFindsALostValueMarksTheStoreAsDamaged(Harm harm) throws IOException {
        fill("hit", 0, 1, 2);
        harm.strike(newest(".blob"));
        Database database = new Database(directory, List.of(LARGE), MODEST);
        try {
            assertThatThrownBy(() -> moveAllValues(database)).isInstanceOf(RocksDBException.class);

            assertThatThrownBy(database::flush).isInstanceOf(StorageException.class);
            assertThat(database.isDamaged()).isTrue();
        } finally {
            database.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aScrubReportsTheLostValuesAndReadsTheOthers(Harm harm) throws IOException {
        fill("a", 0, 2, 4);
        fill("a", 1);
        harm.strike(newest(".blob"));
        fill("a", 5);
        harm.strike(newest(".blob"));

        try (RocksStore store = open()) {
            assertThat(scrub(store)).containsExactly("0", "1 lost", "2", "4", "5 lost");
        }
    }

    /**
     * A symbolic link to itself simulates a lack of descriptors or permissions: the file exists but can't be opened.
     */
    @ParameterizedTest
    @ValueSource(strings = {".sst", ".blob"})
    void aFileThatCannotBeOpenedIsNotCorruption(String suffix) throws IOException {
        fill("a", 0);
        Path file = newest(suffix);
        Files.delete(file);
        Files.createSymbolicLink(file, file);

        assertThatThrownBy(this::open).isExactlyInstanceOf(StorageException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "true, While pread offset 51200 len 512, Input/output error",
        "true, While pread offset 51200 len 512, Eingabe-/Ausgabefehler",
        "true, While reading file sequentially, Input/output error",
        "true, While open a file for random read, Structure needs cleaning",
        "false, While pread offset 51200 len 512, Cannot allocate memory",
        "false, While open a file for random read, Too many open files",
        "false, While open a file for random read, Permission denied",
        "false, While appending to file, Input/output error",
        "false, While fdatasync, Input/output error",
        "false, While appending to file, No space left on device",
        "false, While open a file for appending, Read-only file system"
    })
    void onlyFailedReadsCountAsCorruption(boolean isDamage, String operation, String error) {
        String message = operation + ": /store/000009.sst: " + error;
        Status status = new Status(Status.Code.IOError, Status.SubCode.None, message);

        assertThat(Failures.isDamage(new RocksDBException(message, status))).isEqualTo(isDamage);
    }

    @Test
    void aScrubStopsAtLostKeys() throws IOException {
        fill("a", 0);
        Harm.FLIPPED.strike(newest(".sst"));

        RocksStore store = open();

        // If a compaction has found the corruption in the meantime, closing fails too.
        assertThatThrownBy(() -> {
                    try (store) {
                        scrub(store);
                    }
                })
                .isInstanceOf(CorruptException.class);
    }

    @Test
    void aScrubLeavesNothingInTheCache() {
        try (RocksStore store = open()) {
            WriteBatch batch = store.open("a").batch();
            for (int i = 0; i < 100; i++) {
                batch.put(LARGE, key(i), Bytes.wrap(new byte[200]));
            }
            store.open("a").write(batch);
            store.flush();

            assertThat(scrub(store)).hasSize(100);

            try (View view = store.open("a").view()) {
                assertThatThrownBy(() -> view.inMemory().get(LARGE, key(50))).isInstanceOf(NotInMemoryException.class);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLostValueThatWasRewrittenDoesNotFailCompaction(Harm harm) throws Exception {
        fill("a", 0, 2);
        fill("a", 1);
        harm.strike(newest(".blob"));
        fill("a", 1);

        Database database = new Database(directory, List.of(LARGE), MODEST);
        try {
            moveAllValues(database);
        } finally {
            database.close();
        }

        try (RocksStore store = open()) {
            assertThat(scrub(store)).containsExactly("0", "1", "2");
        }
    }

    private static void moveAllValues(Database database) throws RocksDBException {
        try (CompactRangeOptions whole =
                new CompactRangeOptions().setBottommostLevelCompaction(BottommostLevelCompaction.kForce)) {
            new BlobGarbageCollector(database, LARGE).rewrite(whole);
        }
    }

    private static List<String> scrub(RocksStore store) {
        List<String> rows = new ArrayList<>();
        try (View view = store.open("a").view();
                Cursor cursor = view.scrub(LARGE, Bytes.EMPTY, null)) {
            while (cursor.next()) {
                String key = String.valueOf(cursor.key().toArray()[0]);
                try {
                    assertThat(cursor.value().size()).isPositive();
                    rows.add(key);
                } catch (CorruptException e) {
                    rows.add(key + " lost");
                }
            }
        }
        return rows;
    }

    private RocksStore open() {
        return RocksStore.open(directory, List.of(LARGE), MODEST);
    }

    /** Writes one table file and one blob file. */
    private void fill(String owner, int... keys) {
        try (RocksStore store = open()) {
            GroupStore group = store.open(owner);
            store.flush();
            WriteBatch batch = group.batch();
            for (int key : keys) {
                batch.put(LARGE, key(key), VALUE);
            }
            group.write(batch);
        }
    }

    /** A table file's properties contain the name of its table. */
    private Path newest(String suffix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                if (file.toString().endsWith(suffix)
                        && (suffix.equals(".blob")
                                || Files.readString(file, StandardCharsets.ISO_8859_1)
                                        .contains(LARGE.name()))) {
                    return file;
                }
            }
            throw new AssertionError("no " + suffix);
        }
    }

    private static Bytes key(int number) {
        return Bytes.wrap(new byte[] {(byte) number});
    }

    private static void flip(Path file, long offset) throws IOException {
        try (RandomAccessFile content = new RandomAccessFile(file.toFile(), "rw")) {
            content.seek(offset);
            int old = content.read();
            content.seek(offset);
            content.write(old ^ 1);
        }
    }
}
