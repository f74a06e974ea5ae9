package io.tidemark.storage.rocks;

import io.tidemark.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/** Loads RocksDB's native library once per process; later calls have no effect. */
final class NativeLibrary {
    private static boolean isLoaded;

    private NativeLibrary() {}

    /**
     * If the options specify no directory, the library is loaded from the JVM's library path, or else unpacked from the
     * jar.
     */
    static synchronized void load(RocksOptions options) {
        @Nullable Path directory = options.nativeLibraryDirectory();
        if (directory == null) {
            RocksDB.loadLibrary();
            return;
        }
        Path library = directory.resolve(Environment.getJniLibraryFileName("rocksdb"));
        if (!Files.isReadable(library)) {
            throw new IllegalArgumentException("no native library " + library);
        }
        if (isLoaded) {
            return;
        }
        try {
            loadThroughLink(library.toRealPath());
            isLoaded = true;
        } catch (IOException e) {
            throw new StorageException("can't load " + library, e);
        }
    }

    /**
     * RocksDB 11.8 searches a directory for a name that its own library files don't have ("rocksdbjnijni"), so it is
     * given a temporary directory with a symbolic link of that name.
     */
    private static void loadThroughLink(Path library) throws IOException {
        Path directory = Files.createTempDirectory("rocksdb-link");
        Path link = directory.resolve(Environment.getJniLibraryFileName("rocksdbjni"));
        try {
            Files.createSymbolicLink(link, library);
            RocksDB.loadLibrary(List.of(directory.toString()));
        } finally {
            Files.deleteIfExists(link);
            Files.deleteIfExists(directory);
        }
    }
}
