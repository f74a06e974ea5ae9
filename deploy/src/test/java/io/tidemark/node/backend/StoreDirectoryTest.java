package io.tidemark.node.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.node.process.StartException;
import io.tidemark.storage.rocks.RocksStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Startup never deletes files that it can't account for. */
class StoreDirectoryTest {
    @TempDir
    Path root;

    @ParameterizedTest
    @ValueSource(strings = {"CURRENT", "MANIFEST"})
    void aStandaloneNodeRefusesEveryStartIfAStoreMetadataFileIsMissing(String lost) throws IOException {
        List<String> tables = fillAndLose(lost);

        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> new StoreDirectory(root).open(false).close())
                    .isInstanceOf(StartException.class)
                    .hasMessageContainingAll(lost, "is missing", "backup");
        }

        assertThat(names(root.resolve("store"), ".sst")).isEqualTo(tables);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CURRENT", "MANIFEST"})
    void aClusterNodeMovesAStoreWithAMissingMetadataFileAsideUnchanged(String lost) throws IOException {
        List<String> tables = fillAndLose(lost);

        for (int start = 0; start < 2; start++) {
            try (RocksStore store = new StoreDirectory(root).open(true)) {
                assertThat(store.owners()).isEmpty();
            }
        }

        List<String> aside = names(root, "store.damaged-");
        assertThat(aside).hasSize(1);
        assertThat(names(root.resolve(aside.get(0)), ".sst")).isEqualTo(tables);
        assertThat(names(root.resolve(aside.get(0)), lost)).isEmpty();
    }

    @Test
    void aStoreOfANewerRocksDbIsRefusedAndNotSetAside() throws IOException {
        new StoreDirectory(root).open(true).close();
        Files.writeString(root.resolve("store/OPTIONS-000099"), "  format_version=8\n");

        assertThatThrownBy(() -> new StoreDirectory(root).open(true).close())
                .isInstanceOf(StartException.class)
                .hasMessageContaining("newer version of RocksDB");

        assertThat(names(root, "store")).containsExactly("store");
    }

    @Test
    void onlyUnfinishedUploadsAreDeletedFromTheRestoreDirectory() throws IOException {
        Path restore = Files.createDirectories(root.resolve("restore"));
        Files.createTempFile(restore, "restore-", ".s2");
        Files.writeString(restore.resolve("stream.tar.s2"), "an operator's backup");
        Files.createDirectories(restore.resolve("ORDERS/nested"));

        new StoreDirectory(root).scratch();

        assertThat(names(restore, "")).containsExactly("ORDERS", "stream.tar.s2");
    }

    /** Returns the names of the table files. */
    private List<String> fillAndLose(String lost) throws IOException {
        try (RocksStore store = new StoreDirectory(root).open(false)) {
            store.open("a");
        }
        Path store = root.resolve("store");
        Files.delete(store.resolve(names(store, lost).get(0)));
        List<String> tables = names(store, ".sst");
        assertThat(tables).isNotEmpty();
        return tables;
    }

    private static List<String> names(Path directory, String part) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.contains(part))
                    .sorted()
                    .toList();
        }
    }
}
