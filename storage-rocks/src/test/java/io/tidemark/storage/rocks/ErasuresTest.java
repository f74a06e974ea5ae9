package io.tidemark.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.Table;
import io.tidemark.storage.View;
import io.tidemark.storage.WriteBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ErasuresTest {
    private static final Table VALUES = new Table("values", Table.Values.LARGE);
    private static final Bytes KEY = Bytes.utf8("key");
    private static final String SECRET = "a secret";

    @TempDir
    private Path directory;

    /** Short values are stored with their keys, long ones in blob files. */
    @ParameterizedTest
    @ValueSource(ints = {1, 1000})
    void deletedDataIsErasedFromTheFilesEvenAfterARestart(int repeats) {
        try (RocksStore store = open()) {
            GroupStore range = store.open("a");
            WriteBatch written = range.batch();
            written.put(VALUES, KEY, Bytes.utf8(SECRET.repeat(repeats)));
            written.put(VALUES, Bytes.utf8("other"), Bytes.utf8("stays".repeat(1000)));
            range.write(written);
            store.flush();
            View before = range.view();
            WriteBatch deleted = range.batch();
            deleted.delete(VALUES, KEY);
            range.write(deleted);

            store.eraseDeleted();

            assertThat(before.get(VALUES, KEY)).isNotNull();
        }
        assertThat(holdsTheSecret()).isTrue();
        try (RocksStore store = open()) {
            await().atMost(Duration.ofMinutes(1))
                    .ignoreException(UncheckedIOException.class)
                    .until(() -> !holdsTheSecret());
            assertThat(store.open("a").get(VALUES, Bytes.utf8("other"))).isEqualTo(Bytes.utf8("stays".repeat(1000)));
        }
    }

    @Test
    void rewritesTakeAHundredthOfTheTimeAndMissNoRequest() {
        long second = TimeUnit.SECONDS.toNanos(1);
        Database database = new Database(directory, List.of(VALUES), RocksOptions.defaults());
        try {
            RangeNumbers numbers = new RangeNumbers(database);
            Erasures erasures = new Erasures(numbers, 0);
            assertThat(erasures.due(0)).isEmpty();

            erasures.request();
            long first = erasures.due(0).orElseThrow();
            erasures.request();
            erasures.done(first, 0, second);
            assertThat(numbers.isErasureDue()).isTrue();
            assertThat(erasures.due(100 * second)).isEmpty();

            erasures.done(erasures.due(101 * second).orElseThrow(), 101 * second, 102 * second);
            assertThat(numbers.isErasureDue()).isFalse();
            assertThat(erasures.due(1000 * second)).isEmpty();
        } finally {
            database.close();
        }
    }

    private RocksStore open() {
        return RocksStore.open(directory, List.of(VALUES), RocksOptions.defaults());
    }

    private boolean holdsTheSecret() {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(SECRET)) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
