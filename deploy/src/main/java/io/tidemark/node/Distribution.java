package io.tidemark.node;

import io.tidemark.storage.rocks.RocksOptions;
import java.nio.file.Files;
import java.nio.file.Path;

/** What lies beside the jars, where the launcher has started this process. */
final class Distribution {
    private Distribution() {}

    /** With the native library that the build has unpacked, where it has. */
    static RocksOptions rocksOptions() {
        String home = System.getProperty("tidemark.home", "");
        Path directory = Path.of(home, "lib", "native");
        return home.isEmpty() || !Files.exists(directory)
                ? RocksOptions.defaults()
                : RocksOptions.defaults().withNativeLibraryDirectory(directory);
    }
}
