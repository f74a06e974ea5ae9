package io.tidemark.raft.ratis.log;

import io.tidemark.raft.ratis.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.raftlog.segmented.LogWorker;
import org.jspecify.annotations.Nullable;

/**
 * Makes durable which files a log consists of. Ratis (3.3.0) syncs what it writes into a segment, but neither a new segment's
 * name, nor that it has deleted or shortened others. It writes to a new one after each of these. Used by the log's thread.
 */
public final class SegmentDirectorySync {
    private final Path directory;
    private final Disk disk;
    private final Supplier<@Nullable Division> division;
    private @Nullable LogWorker worker;

    /** What Ratis wrote to at the last sync. */
    private @Nullable Object synced;

    /** @param division gives null once it is being closed */
    public SegmentDirectorySync(Path directory, Disk disk, Supplier<@Nullable Division> division) {
        this.directory = directory;
        this.disk = disk;
        this.division = division;
    }

    /** Before entries count as durable. */
    @SuppressWarnings("ReferenceEquality") // Each opened file has an object of its own.
    public void keep() throws IOException {
        disk.beforeLogSync(directory);
        Object written = written();
        if (written != null && written == synced) {
            return;
        }
        List<SegmentFile> segments = SegmentFile.list(directory);
        if (segments.size() > 1) {
            disk.sync(segments.get(segments.size() - 2).path());
        }
        disk.sync(directory);
        synced = written;
    }

    private @Nullable Object written() {
        Division open = worker == null ? division.get() : null;
        if (open != null) {
            worker = new LogWorker(open.getRaftLog());
        }
        return worker == null ? null : worker.file();
    }
}
