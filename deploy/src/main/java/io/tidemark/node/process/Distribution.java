package io.tidemark.node.process;

import io.tidemark.storage.rocks.RocksOptions;
import java.nio.file.Files;
import java.nio.file.Path;

/** What lies beside the jars, where the launcher has started this process. */
public final class Distribution {
    private Distribution() {}

    /** With the native library that the build has unpacked, where it has. */
    public static RocksOptions rocksOptions() {
        String home = System.getProperty("tidemark.home", "");
        Path directory = Path.of(home, "lib", "native");
        return home.isEmpty() || !Files.exists(directory)
                ? RocksOptions.defaults()
                : RocksOptions.defaults().withNativeLibraryDirectory(directory);
    }
}
