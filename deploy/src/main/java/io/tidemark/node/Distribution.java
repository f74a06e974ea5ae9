package io.tidemark.node;

import io.tidemark.storage.rocks.RocksOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** What lies beside the jars, where the launcher has started this process. */
final class Distribution {
    private Distribution() {}

    /** With the native library that the build has unpacked, where it has. */
    static RocksOptions rocksOptions() {
        return find("native")
                .map(RocksOptions.defaults()::withNativeLibraryDirectory)
                .orElse(RocksOptions.defaults());
    }

    /** The names of the classes that a store needs until its first requests are answered, as {@code tidemark-prepare} saw them. */
    static Optional<Path> startClasses() {
        return find("start-classes");
    }

    private static Optional<Path> find(String name) {
        String home = System.getProperty("tidemark.home", "");
        return home.isEmpty()
                ? Optional.empty()
                : Optional.of(Path.of(home, "lib", name)).filter(Files::exists);
    }
}
