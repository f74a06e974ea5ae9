package io.tidemark.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.CorruptException;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.NewerFormatException;
import io.tidemark.storage.NotInMemoryException;
import io.tidemark.storage.Reads;
import io.tidemark.storage.StagedRange;
import io.tidemark.storage.StorageException;
import io.tidemark.storage.Store;
import io.tidemark.storage.StoreContractTest;
import io.tidemark.storage.Table;
import io.tidemark.storage.View;
import io.tidemark.storage.WriteBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class RocksStoreTest extends StoreContractTest {
    private static final RocksOptions MODEST = new RocksOptions(1 << 20, 4 << 20, 1, null);

    @TempDir
    @SuppressWarnings("NullAway.Init") // Set before each test.
    Path directory;

    @Override
    protected Store openStore() {
        return RocksStore.open(directory, TABLES, MODEST);
    }

    @Override
    protected void cutPower(Store running) {
        ((RocksStore) running).abandon();
    }

    @Test
    void useAfterCloseThrows() {
        GroupStore group = store.open("a");
        put(group, "k", "v");
        View view = group.view();
        Cursor cursor = group.scan(SMALL, Bytes.EMPTY, null);
        assertThat(cursor.next()).isTrue();

        store.close();

        assertThatThrownBy(cursor::next).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> view.get(SMALL, bytes("k"))).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> group.get(SMALL, bytes("k"))).isInstanceOf(IllegalStateException.class);
        cursor.close();
        view.close();
    }

    /** Small values stay cached after a read; large values are never cached. */
    @Test
    void inMemoryReadsThrowIfTheyNeedTheDisk() {
        GroupStore group = store.open("a");
        WriteBatch batch = group.batch();
        batch.put(SMALL, bytes("k"), bytes("v"));
        batch.put(LARGE, bytes("k"), Bytes.wrap(new byte[1000]));
        group.write(batch);
        try (View view = group.view()) {
            assertThat(view.inMemory().get(SMALL, bytes("k"))).isEqualTo(bytes("v"));
            assertThat(view.inMemory().get(LARGE, bytes("k"))).isEqualTo(Bytes.wrap(new byte[1000]));
            assertThat(view.inMemory().get(SMALL, bytes("other"))).isNull();
        }
        store.close();
        store = openStore();

        View view = store.open("a").view();
        Reads inMemory = view.inMemory();
        assertThat(view.get(SMALL, bytes("k"))).isEqualTo(bytes("v"));
        assertThat(inMemory.get(SMALL, bytes("k"))).isEqualTo(bytes("v"));
        assertThat(view.get(LARGE, bytes("k"))).isEqualTo(Bytes.wrap(new byte[1000]));
        assertThatThrownBy(() -> inMemory.get(LARGE, bytes("k"))).isInstanceOf(NotInMemoryException.class);
        assertThatThrownBy(() -> inMemory.scan(SMALL, Bytes.EMPTY, null)).isInstanceOf(NotInMemoryException.class);

        view.close();
        assertThatThrownBy(() -> inMemory.get(SMALL, bytes("k"))).isInstanceOf(IllegalStateException.class);
    }

    /** Unflushed writes are charged to the cache. */
    @Test
    void writesLeaveCacheSpaceForReads() {
        for (long heapMegabytes : new long[] {64, 1024, 65_536}) {
            RocksOptions options = RocksOptions.forMachine(heapMegabytes << 20, 2);
            long readMegabytes = (options.blockCacheBytes() - options.writeBufferBytes()) >> 20;
            assertThat(readMegabytes).isEqualTo(Math.max(32, heapMegabytes / 8));
        }
    }

    @Test
    void aStoreWithAnUndeclaredTableIsRefused() {
        store.close();

        assertThatThrownBy(() -> RocksStore.open(directory, List.of(SMALL), MODEST))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("large");

        Table added = new Table("added", Table.Values.SMALL);
        store = RocksStore.open(directory, List.of(SMALL, LARGE, added), MODEST);
        assertThat(store.open("a").get(added, bytes("k"))).isNull();
    }

    private void fill(String owner, int megabytes) {
        for (int i = 0; i < megabytes; i++) {
            put(owner, i, 1 << 20);
        }
        store.flush();
    }

    private void put(String owner, int key, int bytes) {
        GroupStore group = store.open(owner);
        WriteBatch batch = group.batch();
        batch.put(LARGE, Bytes.wrap(new byte[] {(byte) key}), Bytes.wrap(new byte[bytes]));
        group.write(batch);
    }

    private long megabytesOnDisk() {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.mapToLong(file -> file.toFile().length()).sum() >> 20;
        } catch (IOException | UncheckedIOException e) {
            return Long.MAX_VALUE; // A file was deleted during the listing.
        }
    }

    private void awaitDisk(long megabytes) {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (megabytesOnDisk() > megabytes) {
            assertThat(System.nanoTime()).as("%s MB on disk", megabytesOnDisk()).isLessThan(deadline);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }

    /** Power is cut when only some of the changes are applied and durable. */
    @Test
    void changesThatHaveBegunAreFinishedByTheNextStart() {
        GroupStore group = store.open("a");
        put(group, "changed", "old");
        put(group, "gone", "old");
        put(group, "stays", "old");
        RocksStore running = (RocksStore) store;
        StagedChanges amendment = running.amendment("a", 100);
        WriteBatch batch = amendment.changes().batch();
        batch.deleteRange(SMALL, bytes("gone"), bytes("h"));
        batch.put(SMALL, bytes("changed"), bytes("new"));
        batch.put(LARGE, bytes("large"), Bytes.wrap(new byte[300_000]));
        amendment.write(batch);
        running.beginChanges(amendment);
        View during = group.view();
        WriteBatch half = group.batch();
        half.delete(SMALL, bytes("gone"));
        ((LiveRange) group).stageChanges(half);
        store.flush();

        assertThat(forward(group.view(), Bytes.EMPTY, null)).containsExactly("changed=old", "gone=old", "stays=old");
        assertThatThrownBy(() -> put(group, "k", "v")).hasMessageContaining("is being changed");
        running.abandon();
        during.close();
        store = openStore();

        GroupStore after = store.open("a");
        assertThat(forward(after, Bytes.EMPTY, null)).containsExactly("changed=new", "stays=old");
        assertThat(after.get(LARGE, bytes("large"))).isEqualTo(Bytes.wrap(new byte[300_000]));
        put(after, "changed", "newest");
        store.flush();
        running = (RocksStore) store;
        running.abandon();
        store = openStore();
        assertThat(forward(store.open("a"), Bytes.EMPTY, null)).containsExactly("changed=newest", "stays=old");
    }

    /** One surviving old range keeps RocksDB from deleting newer files by age. */
    @Test
    void theSpaceOfADestroyedRangeIsReclaimed() {
        fill("old", 1);
        for (int i = 0; i < 3; i++) {
            fill("large", 40);
            store.destroy("large");
        }

        awaitDisk(10);

        assertThat(store.open("old").get(LARGE, Bytes.wrap(new byte[] {0}))).isNotNull();
    }

    @Test
    void aViewOutlivesTheDestructionOfItsRangeOnDisk() {
        GroupStore group = store.open("a");
        for (int i = 0; i < 20; i++) {
            WriteBatch batch = group.batch();
            batch.put(LARGE, Bytes.wrap(new byte[] {(byte) i}), Bytes.wrap(new byte[100_000]));
            group.write(batch);
            store.flush();
        }
        View view = group.view();

        store.destroy("a");

        int count = 0;
        try (Cursor cursor = view.scan(LARGE, Bytes.EMPTY, null)) {
            while (cursor.next()) {
                assertThat(cursor.value().size()).isEqualTo(100_000);
                count++;
            }
        }
        view.close();
        assertThat(count).isEqualTo(20);
    }

    @Test
    void theSpaceOfADestroyedRangeIsReclaimedIfAnotherSharesItsFiles() {
        fill("old", 1);
        for (int i = 0; i < 40; i++) {
            put("small", i, 1000);
            put("large", i, 1 << 20);
        }
        store.flush();

        store.destroy("large");

        awaitDisk(5);
        assertThat(store.open("small").get(LARGE, Bytes.wrap(new byte[] {7}))).isEqualTo(Bytes.wrap(new byte[1000]));
    }

    @Test
    void rowsOfANewerVersionAreRefusedAndOlderOnesOpened() {
        List<Table> newer = List.of(new Table(SMALL.name(), SMALL.values(), "", 2), LARGE);
        put(store.open("a"), "k", "v");
        store.close();
        RocksStore.open(directory, newer, MODEST).close();

        assertThatThrownBy(this::openStore)
                .isInstanceOf(NewerFormatException.class)
                .hasMessageContaining("version 2 in table small");

        store = RocksStore.open(directory, newer, MODEST);
        assertThat(store.open("a").get(newer.get(0), bytes("k"))).isEqualTo(bytes("v"));
    }

    @Test
    void aCorruptFirstValueAffectsOnlyItsOwner() throws IOException {
        put("hit", 0, 10_000);
        put("sound", 0, 10_000);
        store.close();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.blob")) {
            for (Path file : files) {
                byte[] content = Files.readAllBytes(file);
                content[5000] = 1;
                Files.write(file, content);
            }
        }

        store = openStore();

        Bytes key = Bytes.wrap(new byte[1]);
        assertThat(store.open("sound").get(LARGE, key)).isNotNull();
        assertThatThrownBy(() -> store.open("hit").get(LARGE, key)).isInstanceOf(CorruptException.class);
    }

    @Test
    void aFailedDestructionKeepsTheRangeForARetry(@TempDir Path elsewhere) throws IOException {
        put(store.open("a"), "k", "v");
        Path away = Files.move(directory, elsewhere.resolve("away"));
        assertThatThrownBy(store::flush).isInstanceOf(StorageException.class);
        Files.move(away, directory);

        assertThatThrownBy(() -> store.destroy("a")).isInstanceOf(StorageException.class);

        assertThat(store.owners()).contains("a");
        cutPower(store);
    }

    /** After a full disk RocksDB resumes automatically, and makes the data of the failed flush durable. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void aCommitWhoseFlushFailsIsRolledBack() throws IOException {
        put(store.open("a"), "k", "old");
        store.flush();
        List<Path> nextFiles = new ArrayList<>();
        try (StagedRange staged = store.stage("a")) {
            WriteBatch batch = staged.batch();
            batch.put(SMALL, bytes("k"), bytes("new"));
            staged.write(batch);
            for (int number = 1; number < 200; number++) {
                Path file = directory.resolve("%06d.sst".formatted(number));
                if (Files.notExists(file)) {
                    nextFiles.add(Files.createSymbolicLink(file, Path.of("/dev/full")));
                }
            }
            assertThatThrownBy(staged::commit).isInstanceOf(StorageException.class);
            for (Path file : nextFiles) {
                if (Files.isSymbolicLink(file)) {
                    Files.deleteIfExists(file);
                }
            }
            long deadlineNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
            while (catchThrowable(store::flush) != null && System.nanoTime() < deadlineNanos) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
            }
            assertThat(store.isFailing()).isFalse();
        }

        cutPower(store);
        store = openStore();

        assertThat(store.open("a").get(SMALL, bytes("k"))).isEqualTo(bytes("old"));
    }
}
