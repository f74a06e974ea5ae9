package io.tidemark.node.process;

import io.tidemark.storage.rocks.RocksOptions;
import java.nio.file.Files;
import java.nio.file.Path;

/** Locates files of the installed distribution, if the launcher started this process. */
public final class Distribution {
    private Distribution() {}

    /** RocksDB options that use the native library unpacked by the build, if present. */
    public static RocksOptions rocksOptions() {
        String home = System.getProperty("tidemark.home", "");
        Path directory = Path.of(home, "lib", "native");
        return home.isEmpty() || !Files.exists(directory)
                ? RocksOptions.defaults()
                : RocksOptions.defaults().withNativeLibraryDirectory(directory);
    }
}
