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
 * Makes changes to a log's set of segment files durable. Ratis 3.3.0 syncs the data that it writes to a segment, but
 * not the directory entry of a new segment, nor the deletion or truncation of other segments. After each of these it
 * writes to a newly opened file, which triggers the sync here. Used by the log's writer thread.
 */
public final class SegmentDirectorySync {
    private final Path directory;
    private final Disk disk;
    private final Supplier<@Nullable Division> division;
    private @Nullable LogWorker worker;

    /** The file that Ratis was writing to at the last sync. */
    private @Nullable Object synced;

    /** @param division returns null once the division is closing */
    public SegmentDirectorySync(Path directory, Disk disk, Supplier<@Nullable Division> division) {
        this.directory = directory;
        this.disk = disk;
        this.division = division;
    }

    /** Must be called before entries count as durable. */
    @SuppressWarnings("ReferenceEquality") // Each opened file has its own object.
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
