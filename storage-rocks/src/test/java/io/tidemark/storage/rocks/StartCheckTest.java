package io.tidemark.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.CorruptException;
import io.tidemark.storage.NewerFormatException;
import io.tidemark.storage.Table;
import io.tidemark.storage.WriteBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** If the store's files can't be accounted for, every start fails and leaves the files unchanged. */
class StartCheckTest {
    private static final Table LARGE = new Table("large", Table.Values.LARGE);
    private static final RocksOptions MODEST = new RocksOptions(8 << 20, 4 << 20, 1, null);
    private static final Bytes VALUE = Bytes.wrap(new byte[1000]);

    @TempDir
    Path directory;

    private int manifestBytesAtFirstFlush;

    @BeforeEach
    void flushTwice() throws IOException {
        try (RocksStore store = open()) {
            put(store, "first");
            store.flush();
            manifestBytesAtFirstFlush = (int) Files.size(manifest());
            put(store, "second");
        }
    }

    @Test
    void withoutCurrentTheErrorSaysHowToWriteItAgain() throws IOException {
        String name = manifest().getFileName().toString();
        Files.delete(directory.resolve("CURRENT"));

        assertRefused(CorruptException.class, "CURRENT is missing", name);

        Files.writeString(directory.resolve("CURRENT"), name + "\n");
        assertWhole();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "MANIFEST-999999\n", "\0\0\0\0"})
    void aCorruptCurrentFileIsRefused(String content) throws IOException {
        Files.writeString(directory.resolve("CURRENT"), content);

        assertRefused(
                CorruptException.class, "CURRENT", manifest().getFileName().toString());
    }

    @Test
    void aLostManifest() throws IOException {
        Files.delete(manifest());
        assertRefused(CorruptException.class, "MANIFEST");

        Files.delete(directory.resolve("CURRENT"));
        assertRefused(CorruptException.class, "MANIFEST");
    }

    /** To RocksDB, both cases look like a write interrupted by a power loss. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aManifestThatHasLostAFlushIsRefused(boolean isZeroed) throws IOException {
        byte[] whole = Files.readAllBytes(manifest());
        byte[] head = Arrays.copyOf(whole, manifestBytesAtFirstFlush);
        Files.write(manifest(), isZeroed ? Arrays.copyOf(head, whole.length) : head);

        assertRefused(CorruptException.class, "MANIFEST");

        Files.write(manifest(), whole);
        assertWhole();
    }

    @Test
    void aManifestThatHasLostACompactionIsRefused() throws IOException, RocksDBException {
        Database database = new Database(directory, List.of(LARGE), MODEST);
        byte[] before = Files.readAllBytes(manifest());
        database.rocks().compactRange(database.family(Database.RANGES));
        database.close();
        Files.write(manifest(), before);

        assertRefused(CorruptException.class, "MANIFEST");
    }

    /** Earlier builds leave such a MANIFEST behind on their first start without CURRENT. */
    @Test
    void theManifestOfAnEmptyDatabaseIsRefused() throws IOException, RocksDBException {
        Path empty = Files.createDirectory(directory.resolve("empty"));
        RocksDB.open(empty.toString()).close();
        String name = Files.readString(empty.resolve("CURRENT")).strip();
        Files.write(directory.resolve(name), Files.readAllBytes(empty.resolve(name)));
        Files.writeString(directory.resolve("CURRENT"), name + "\n");
        Files.deleteIfExists(directory.resolve("FLUSHED"));

        assertRefused(CorruptException.class, "MANIFEST");
    }

    @Test
    void theFilesOfAnInterruptedFlushAreDeleted() throws IOException {
        Path unfinished = Files.writeString(directory.resolve("000099.sst"), "half");

        assertWhole();

        assertThat(unfinished).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\0\0", "9999999999999999 0000000000000000\n"})
    void aCorruptFlushMarkerFileIsIgnored(String content) throws IOException {
        Files.writeString(directory.resolve("FLUSHED"), content);

        assertWhole();
    }

    @Test
    void anInterruptedFirstStartIsRepeated(@TempDir Path fresh) throws IOException {
        for (String name : List.of("LOCK", "LOG", "MANIFEST-000001", "000001.dbtmp")) {
            Files.createFile(fresh.resolve(name));
        }

        try (RocksStore store = RocksStore.open(fresh, List.of(LARGE), MODEST)) {
            assertThat(store.owners()).isEmpty();
        }
    }

    @Test
    void aNewerTableFormatIsNotCorruptionButAFlippedBitInItIs() throws IOException {
        Path table = files(".sst").get(0);
        byte[] content = Files.readAllBytes(table);
        int versionAt = content.length - 12;
        assertThat(content[versionAt]).isEqualTo((byte) 7);

        content[versionAt] = 8;
        Files.write(table, content);
        assertRefused(NewerFormatException.class, "newer version of RocksDB", "format_version 8");

        content[versionAt] = 7 | 8;
        Files.write(table, content);
        assertRefused(CorruptException.class, "format_version 15");
    }

    /** RocksDB opens only some of the table files at startup. */
    @Test
    void aNewerTableFormatIsFoundInTheOptionsFile() throws IOException {
        for (Path options : files("OPTIONS-")) {
            Files.writeString(options, Files.readString(options).replace("format_version=7", "format_version=8"));
        }

        assertRefused(NewerFormatException.class, "newer version of RocksDB", "format_version 8");
    }

    private void assertRefused(Class<? extends RuntimeException> failure, String... words) throws IOException {
        List<Path> before = files(".sst", ".blob", "MANIFEST", "CURRENT");
        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> open().close()).isInstanceOf(failure).hasMessageContainingAll(words);
            assertThat(files(".sst", ".blob", "MANIFEST", "CURRENT")).isEqualTo(before);
        }
    }

    private void assertWhole() {
        try (RocksStore store = open()) {
            assertThat(store.open("a").get(LARGE, Bytes.utf8("first"))).isEqualTo(VALUE);
            assertThat(store.open("a").get(LARGE, Bytes.utf8("second"))).isEqualTo(VALUE);
        }
    }

    private Path manifest() throws IOException {
        return files("MANIFEST-").get(0);
    }

    private List<Path> files(String... parts) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(
                            file -> Stream.of(parts).anyMatch(file.getFileName().toString()::contains))
                    .sorted()
                    .toList();
        }
    }

    private RocksStore open() {
        return RocksStore.open(directory, List.of(LARGE), MODEST);
    }

    private static void put(RocksStore store, String key) {
        WriteBatch batch = store.open("a").batch();
        batch.put(LARGE, Bytes.utf8(key), VALUE);
        store.open("a").write(batch);
    }
}
