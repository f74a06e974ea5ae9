package io.tidemark.raft.ratis.log;

import io.tidemark.raft.DamagedGroupException;
import io.tidemark.raft.ratis.disk.Disk;
import io.tidemark.raft.ratis.log.GroupFiles.RaftMeta;
import io.tidemark.raft.ratis.log.SegmentFile.Found;
import io.tidemark.storage.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies and repairs a group's log before Ratis opens it. After a flipped bit, Ratis would either refuse to start or
 * truncate the acknowledged entries that follow.
 *
 * <ul>
 *   <li>Corruption at or below the durable applied index is harmless: the log is rewritten to start after it.
 *   <li>Corruption above that index, but at or below the commit index recorded in a later entry, affects acknowledged
 *       data. Nothing is changed, and the member must not start.
 *   <li>A file with an unknown header or an unreadable sector is never truncated: the member doesn't start, unless the
 *       store contains all entries of that file.
 *   <li>Any other corruption is the torn tail of a final, unsynced write, and is truncated even if valid entries
 *       follow.
 *   <li>A log that ends before the applied index, for example after a snapshot install, is deleted: Ratis would not
 *       append after the gap.
 *   <li>If the last entry has a higher term than {@code raft-meta}, the term in that file is raised.
 * </ul>
 *
 * <p>An entry found after corrupt bytes counts only if it has the group's number and a commit index below its own
 * index.
 *
 * <p>Ratis assumes that everything it reads is durable. After a process crash, however, the kernel also serves data
 * that was written but never synced, so this class syncs all remaining files. After a failed fsync that isn't enough,
 * because the kernel treats the pages as written; such segments are rewritten to a new file.
 */
public final class LogVerifier {
    private static final Logger LOG = LoggerFactory.getLogger(LogVerifier.class);

    private final Path current;
    private final long appliedIndex;
    private final long groupNumber;
    private final Disk disk;

    /**
     * @param current the group's log directory
     * @param appliedIndex the index that is durable in the store; -1 for none
     * @param groupNumber the number that the group's entries carry; 0 if the store doesn't know it
     */
    public LogVerifier(Path current, long appliedIndex, long groupNumber, Disk disk) {
        this.current = current;
        this.appliedIndex = appliedIndex;
        this.groupNumber = groupNumber;
        this.disk = disk;
    }

    /**
     * Repairs the log as far as is safe, and makes the remainder durable.
     *
     * @param distrusted whether a write or fsync of this log has failed since it was last opened
     * @return the index of the last entry; -1 if there is none
     */
    public long examine(boolean distrusted) throws IOException {
        RaftMeta meta = RaftMeta.read(current);
        // Each iteration either finds the log intact or shortens it.
        for (boolean sound = false; !sound; ) {
            try {
                checkHeaders();
                sound = examineOnce(SegmentFile.list(current));
            } catch (SegmentFile.UnreadableException e) {
                dropUpTo(e);
            }
        }
        Optional<Found> last = lastEntry();
        long lastTerm = last.map(Found::term).orElse(0L);
        if (lastTerm > meta.term()) {
            LOG.warn("term raised to that of the last entry log={} from={} to={}", current, meta.term(), lastTerm);
            new RaftMeta(lastTerm, "").write(current);
        }
        makeDurable(distrusted);
        return last.map(Found::index).orElse(-1L);
    }

    /** An unreadable sector is corruption but not a torn tail: it may become readable again. */
    private void dropUpTo(SegmentFile.UnreadableException unreadable) throws IOException {
        if (unreadable.segment.end() > appliedIndex) {
            throw new DamagedGroupException(String.valueOf(unreadable.getMessage()));
        }
        LOG.warn("log begins after a file that is applied cause={}", unreadable.getMessage());
        deleteAll(SegmentFile.list(current).stream()
                .filter(segment -> segment.start() <= unreadable.segment.start())
                .toList());
    }

    /** A header is synced before any entry is written after it, so an unknown header is not a torn tail. */
    private void checkHeaders() throws IOException {
        for (SegmentFile segment : SegmentFile.list(current)) {
            SegmentFile.Header header = segment.header();
            if (header == SegmentFile.Header.OTHER_VERSION) {
                throw new IOException("log " + segment.path() + " has the header of another format than that of Ratis "
                        + RatisVersion.SUPPORTED + ", and is left as it is: start the build that wrote it");
            }
            if (header == SegmentFile.Header.UNKNOWN && segment.end() > appliedIndex) {
                throw new DamagedGroupException(
                        "log " + segment.path() + " has an unknown header, and is left as it is");
            }
        }
    }

    private void makeDurable(boolean distrusted) throws IOException {
        for (SegmentFile segment : SegmentFile.list(current)) {
            // Earlier segments aren't rewritten, because the store already contains their entries.
            if (distrusted && (segment.isOpen() || segment.end() > appliedIndex)) {
                writeAgain(segment);
            } else {
                disk.sync(segment.path());
            }
        }
        disk.sync(current);
    }

    private void writeAgain(SegmentFile segment) throws IOException {
        Path draft = current.resolve("rewritten.tmp");
        try {
            segment.copyTo(draft);
            disk.sync(draft);
            Files.move(draft, segment.path(), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(draft); // On a full disk, a partial copy would occupy space that others need.
        }
    }

    private boolean examineOnce(List<SegmentFile> segments) throws IOException {
        if (segments.isEmpty()) {
            return true;
        }
        List<Found> found = new ArrayList<>();
        long first = segments.get(0).start();
        long expected = first;
        boolean bad = false;
        for (SegmentFile segment : segments) {
            bad = segment.start() != expected || !segment.read(found);
            if (!found.isEmpty()) {
                expected = Math.max(expected, found.get(found.size() - 1).index() + 1);
            }
            if (bad) {
                break;
            }
        }
        if (first > appliedIndex + 1) {
            throw new DamagedGroupException("log " + current + " begins at " + first + ", but only entries up to "
                    + appliedIndex + " are in the store");
        }
        if (bad) {
            verify(segments, found, expected);
        } else if (expected <= appliedIndex) {
            LOG.info(
                    "log ends before the content, and is dropped log={} last={} applied={}",
                    current,
                    expected - 1,
                    appliedIndex);
            deleteAll(segments);
        }
        return !bad;
    }

    private void deleteAll(List<SegmentFile> segments) throws IOException {
        for (SegmentFile segment : segments) {
            Files.delete(segment.path());
        }
        DurableFiles.sync(current);
    }

    /** @param bad the first index that has neither a valid entry nor the log's clean end */
    private void verify(List<SegmentFile> segments, List<Found> sound, long bad) throws IOException {
        List<Found> behind = behind(segments, bad);
        if (bad <= appliedIndex) {
            for (Found entry : behind) {
                if (entry.index() <= appliedIndex + 1) {
                    LOG.warn(
                            "log starts after damaged entries that are already applied log={} bad={} first={}",
                            current,
                            bad,
                            entry.index());
                    beginAt(segments, entry);
                    return;
                }
            }
        }
        long lost = Math.max(bad, appliedIndex + 1);
        long committed = committedBy(behind, sound);
        if (committed >= lost) {
            throw new DamagedGroupException("log " + current + " is damaged at " + bad + ": entries up to " + committed
                    + " were committed, those up to " + appliedIndex + " are in the store");
        }
        LOG.warn("torn tail cut log={} at={} applied={}", current, bad, appliedIndex);
        if (bad <= appliedIndex) {
            deleteAll(segments);
        } else {
            cut(segments, sound, bad);
        }
    }

    /** The valid entries with an index above {@code bad}, in file order. */
    private static List<Found> behind(List<SegmentFile> segments, long bad) throws IOException {
        List<Found> behind = new ArrayList<>();
        for (SegmentFile segment : segments) {
            if (segment.isOpen() || segment.end() >= bad) {
                segment.search(bad + 1, behind);
            }
        }
        return behind;
    }

    private long committedBy(List<Found> behind, List<Found> sound) {
        long number = groupNumber;
        for (int i = 0; number == 0 && i < sound.size(); i++) {
            number = sound.get(i).groupNumber();
        }
        long committed = -1;
        for (Found entry : behind) {
            if (number != 0 && entry.groupNumber() == number && entry.commitIndex() < entry.index()) {
                committed = Math.max(committed, entry.commitIndex());
            }
        }
        return committed;
    }

    /** Rewrites the log to start with this entry. If interrupted, the next verification reaches the same decision. */
    private void beginAt(List<SegmentFile> segments, Found entry) throws IOException {
        SegmentFile source = entry.segment();
        Path draft = current.resolve("rewritten.tmp");
        source.copyFrom(entry.offset(), draft);
        Path target = source.isOpen()
                ? current.resolve(SegmentFile.openName(entry.index()))
                : current.resolve(SegmentFile.closedName(entry.index(), source.end()));
        Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.sync(current);
        for (SegmentFile segment : segments) {
            if (segment.start() <= source.start() && !segment.path().equals(target)) {
                Files.delete(segment.path());
            }
        }
        DurableFiles.sync(current);
    }

    private void cut(List<SegmentFile> segments, List<Found> sound, long bad) throws IOException {
        for (int i = segments.size() - 1; i >= 0; i--) {
            SegmentFile segment = segments.get(i);
            if (segment.start() >= bad) {
                Files.delete(segment.path());
            }
        }
        Found last = sound.isEmpty() ? null : sound.get(sound.size() - 1);
        if (last != null && last.index() == bad - 1) {
            SegmentFile segment = last.segment();
            try (FileChannel channel = FileChannel.open(segment.path(), StandardOpenOption.WRITE)) {
                channel.truncate(last.offset() + last.size());
                channel.force(true);
            }
            if (!segment.isOpen() && segment.end() != last.index()) {
                Path target = current.resolve(SegmentFile.closedName(segment.start(), last.index()));
                Files.move(segment.path(), target, StandardCopyOption.ATOMIC_MOVE);
            }
        }
        DurableFiles.sync(current);
    }

    private Optional<Found> lastEntry() throws IOException {
        List<SegmentFile> segments = SegmentFile.list(current);
        List<Found> entries = new ArrayList<>();
        for (int i = segments.size() - 1; i >= 0 && entries.isEmpty(); i--) {
            segments.get(i).read(entries);
        }
        return entries.isEmpty() ? Optional.empty() : Optional.of(entries.get(entries.size() - 1));
    }
}
