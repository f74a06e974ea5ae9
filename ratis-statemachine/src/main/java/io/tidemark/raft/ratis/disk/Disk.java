package io.tidemark.raft.ratis.disk;

import io.tidemark.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Path;

/** What makes files durable, and has room for them. Tests give one that fails, or is full. */
public interface Disk {
    Disk REAL = DurableFiles::sync;

    /** Makes a file's content durable, or the names in a directory. */
    void sync(Path path) throws IOException;

    /** Called by a log's thread before each sync of that log, which Ratis does itself. */
    default void beforeLogSync(Path log) throws IOException {}

    /** How much may still be written to a file system. */
    default long freeBytes(FileStore files) throws IOException {
        return files.getUsableSpace();
    }
}
