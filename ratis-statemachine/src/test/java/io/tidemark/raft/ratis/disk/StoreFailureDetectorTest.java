package io.tidemark.raft.ratis.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.raft.RaftTables;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.StorageException;
import io.tidemark.storage.Store;
import io.tidemark.storage.WriteBatch;
import io.tidemark.storage.rocks.RocksOptions;
import io.tidemark.storage.rocks.RocksStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreFailureDetectorTest {
    @TempDir
    Path directory;

    private boolean isDiskSound = true;

    @Test
    void aStoreThatFailsOnAHealthyDiskIsLostUntilItIsReopened() throws IOException {
        Path files = directory.resolve("store");
        Store store = open(files);
        StoreFailureDetector watch =
                new StoreFailureDetector(store, directory, this::sync, new DiskReserve(directory, this::sync));
        put(store, "before");
        store.flush();
        assertThat(watch.isLost(seconds(0))).isFalse();

        put(store, "after");
        Path away = Files.move(files, directory.resolve("away"));
        assertThatThrownBy(store::flush).isInstanceOf(StorageException.class);
        Files.move(away, files);
        isDiskSound = false;
        assertThat(watch.isLost(seconds(1))).isFalse();
        assertThat(watch.isLost(seconds(100))).isFalse();
        isDiskSound = true;
        assertThat(watch.isLost(seconds(101))).isFalse();
        assertThat(watch.isLost(seconds(110))).isFalse();
        assertThat(watch.isLost(seconds(111))).isTrue();

        assertThatThrownBy(store::close).isInstanceOf(StorageException.class);
        try (Store again = open(files)) {
            assertThat(value(again)).isEqualTo("before");
            again.flush();
            assertThat(again.isFailing()).isFalse();
        }
    }

    private void sync(Path path) throws IOException {
        if (!isDiskSound) {
            throw new IOException("can't sync " + path);
        }
    }

    private static Store open(Path files) {
        return RocksStore.open(files, List.of(RaftTables.GROUP_STATE), new RocksOptions(1 << 20, 4 << 20, 1, null));
    }

    private static void put(Store store, String value) {
        GroupStore group = store.open("a");
        WriteBatch batch = group.batch();
        batch.put(RaftTables.GROUP_STATE, Bytes.utf8("k"), Bytes.utf8(value));
        group.write(batch);
    }

    private static String value(Store store) {
        Bytes value = store.open("a").get(RaftTables.GROUP_STATE, Bytes.utf8("k"));
        return value == null ? "" : value.utf8();
    }

    private static long seconds(long count) {
        return TimeUnit.SECONDS.toNanos(count);
    }
}
