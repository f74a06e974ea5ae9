package io.tidemark.raft.ratis.log;

import io.tidemark.storage.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that a log has lost its tail, which would otherwise look like a log that never grew further. A file next to
 * the log records an index that the member has applied. That entry was already synced in the log, so the file needs no
 * fsync: after a power loss it is either correct, or fails its checksum and is ignored. There is one instance per
 * opening of the log. Thread-safe.
 */
public final class LogEndMarker {
    private static final Logger LOG = LoggerFactory.getLogger(LogEndMarker.class);
    private static final int FILE_BYTES = Long.BYTES + Integer.BYTES;

    private final Path file;
    private volatile boolean isLost;
    private long noted;

    /** @param held the last index in the log or the store */
    public LogEndMarker(Path file, long held) throws IOException {
        this.file = file;
        noted = read(file);
        prepare();
        isLost = held < noted;
        if (isLost) {
            LOG.error(
                    "a log has lost its end: it holds entries up to {}, and held them up to {}. In a group of more than"
                            + " two it has no vote until a leader has sent them again. If the other replicas are lost"
                            + " or have lost them too, stop this node, delete {} and start it",
                    held,
                    noted,
                    file);
        }
    }

    /** The index that the file records; -1 if it is missing or corrupt. */
    public static long read(Path file) throws IOException {
        return Files.exists(file) ? decode(DurableFiles.read(file)) : -1;
    }

    /** Whether the member lacked committed entries when it was opened and hasn't been seen to catch up since. */
    public boolean isLost() {
        return isLost;
    }

    /** May block on disk I/O. */
    public synchronized void note(long appliedIndex, boolean hasCaughtUp) {
        if (appliedIndex <= noted && !(isLost && hasCaughtUp)) {
            return;
        }
        isLost = false;
        noted = appliedIndex;
        try {
            Files.write(file, encode(appliedIndex), StandardOpenOption.WRITE);
        } catch (IOException e) {
            LOG.debug("the log end marker wasn't written file={} cause={}", file, e.toString());
        }
    }

    /**
     * Creates the file if it is missing. {@link #note} never creates it, because the group's directory may be deleted
     * concurrently.
     */
    private void prepare() {
        try {
            Files.write(file, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            LOG.warn("can't write the log end marker file={} cause={}", file, e.toString());
        }
    }

    private static byte[] encode(long index) {
        ByteBuffer bytes = ByteBuffer.allocate(FILE_BYTES).putLong(index);
        return bytes.putInt(checksum(bytes.array())).array();
    }

    private static long decode(byte[] content) {
        ByteBuffer bytes = ByteBuffer.wrap(content);
        return content.length >= FILE_BYTES && bytes.getInt(Long.BYTES) == checksum(content) ? bytes.getLong(0) : -1;
    }

    private static int checksum(byte[] content) {
        CRC32C checksum = new CRC32C();
        checksum.update(content, 0, Long.BYTES);
        return (int) checksum.getValue();
    }
}
