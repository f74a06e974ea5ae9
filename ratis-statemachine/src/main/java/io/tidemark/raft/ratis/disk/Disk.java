package io.tidemark.raft.ratis.disk;

import io.tidemark.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Path;

/** The disk operations for fsync and free space. Tests substitute a disk that fails or is full. */
public interface Disk {
    Disk REAL = DurableFiles::sync;

    /** Fsyncs a file's content or a directory's entries. */
    void sync(Path path) throws IOException;

    /** Called by a log's writer thread before each fsync of that log, which Ratis performs itself. */
    default void beforeLogSync(Path log) throws IOException {}

    /** The usable space of a file system. */
    default long freeBytes(FileStore files) throws IOException {
        return files.getUsableSpace();
    }
}
