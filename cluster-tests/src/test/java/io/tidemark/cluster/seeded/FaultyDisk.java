package io.tidemark.cluster.seeded;

import io.tidemark.raft.ratis.HostAccess;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/** Injects faults into the disk under one node's Raft logs. Any thread. */
final class FaultyDisk implements HostAccess.DiskFaults {
    private static final Logger LOG = LogManager.getLogger(FaultyDisk.class);

    /** Small enough that only about 15 MB of log are retained for an absent member. */
    private static final long FREE_BYTES = 100L << 20;

    /**
     * At this level new messages are rejected and no log is retained for other members, but the reserve isn't used yet.
     */
    private static final long NEARLY_FULL_BYTES = 40L << 20;

    private final List<Path> obstacles = new ArrayList<>();
    private volatile Deadline slow = Deadline.PASSED;
    private volatile Deadline failing = Deadline.PASSED;
    private volatile Deadline full = Deadline.PASSED;
    private volatile int syncMillis;

    void slowSyncs(int millis, Deadline until) {
        syncMillis = millis;
        slow = until;
    }

    void failSyncs(Deadline until) {
        failing = until;
    }

    void fill(Deadline until) {
        full = until;
    }

    /** Makes writes of this log's vote file fail: a directory takes the name of the temporary file that Ratis writes first. */
    synchronized void blockVoteFile(Path log) throws IOException {
        try {
            obstacles.add(Files.createDirectory(log.resolve("raft-meta.tmp")));
        } catch (FileAlreadyExistsException | NoSuchFileException e) {
            LOG.info("the vote file is blocked already, being written or gone: {}", e.toString());
        }
    }

    synchronized boolean hasBlockedVoteFiles() {
        return !obstacles.isEmpty();
    }

    synchronized void unblockVoteFiles() throws IOException {
        for (Path obstacle : obstacles) {
            if (Files.isDirectory(obstacle)) {
                Files.deleteIfExists(obstacle);
            }
        }
        obstacles.clear();
    }

    void heal() throws IOException {
        slow = Deadline.PASSED;
        failing = Deadline.PASSED;
        full = Deadline.PASSED;
        unblockVoteFiles();
    }

    @Override
    public void beforeSync(Path path) throws IOException {
        Deadline.in(syncMillis).awaitWhile(() -> slow.isAhead());
        if (failing.isAhead()) {
            throw new IOException("injected failure of a sync of " + path);
        }
    }

    @Override
    public long freeBytes() {
        return full.isAhead() ? NEARLY_FULL_BYTES : FREE_BYTES;
    }
}
