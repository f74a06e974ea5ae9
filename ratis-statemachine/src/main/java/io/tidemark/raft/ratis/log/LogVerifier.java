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
 * Judges a group's log before Ratis opens it, since Ratis would either refuse to start or cut off acknowledged entries
 * behind a flipped bit.
 *
 * <ul>
 *   <li>Bad bytes at or below the durable applied index harm nothing: the log is made to begin behind them.
 *   <li>Bad bytes above it, and at or below a commit index that an entry behind them carries: acknowledged data is
 *       damaged. Nothing is changed, and the member must not start.
 *   <li>A file with an unknown header or an unreadable sector is never cut: the member doesn't start, unless the store holds
 *       all of that file.
 *   <li>Anything else is the torn tail of a last, unsynced write, and is cut, even where valid entries follow.
 *   <li>A log that ends before the applied index, as after an install, is dropped: Ratis would append nothing behind the gap.
 *   <li>A last entry of a later term than {@code raft-meta} knows raises that term.
 * </ul>
 *
 * An entry found behind bad bytes counts only with the group's number and a commit index below its own index.
 *
 * <p>Ratis takes whatever it reads for durable. But after the death of a process the kernel also shows what was written and
 * never synced: so everything that stays is synced here. After a failed sync, that isn't enough, because the kernel holds
 * the pages for written: they are written again, to another file.
 */
public final class LogVerifier {
    private static final Logger LOG = LoggerFactory.getLogger(LogVerifier.class);

    private final Path current;
    private final long appliedIndex;
    private final long groupNumber;
    private final Disk disk;

    /**
     * @param current the group's directory of logs
     * @param appliedIndex the index that the store holds durably; -1 for none
     * @param groupNumber the number that the group's entries carry; 0 where the store doesn't know it
     */
    public LogVerifier(Path current, long appliedIndex, long groupNumber, Disk disk) {
        this.current = current;
        this.appliedIndex = appliedIndex;
        this.groupNumber = groupNumber;
        this.disk = disk;
    }

    /**
     * Repairs what may be repaired, and makes durable what is left.
     *
     * @param distrusted whether a write or a sync of this log has failed since it was opened last
     * @return the index of the last entry; -1 where there is none
     */
    public long examine(boolean distrusted) throws IOException {
        RaftMeta meta = RaftMeta.read(current);
        // Each round either finds the log sound or makes it shorter.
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

    /** An unreadable sector is damage, but no torn tail: it may be readable again later. */
    private void dropUpTo(SegmentFile.UnreadableException unreadable) throws IOException {
        if (unreadable.segment.end() > appliedIndex) {
            throw new DamagedGroupException(String.valueOf(unreadable.getMessage()));
        }
        LOG.warn("log begins after a file that is applied cause={}", unreadable.getMessage());
        deleteAll(SegmentFile.list(current).stream()
                .filter(segment -> segment.start() <= unreadable.segment.start())
                .toList());
    }

    /** A header is synced before any entry is written after it, so one that is unknown is no torn tail. */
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
            // The store holds what the segments before that one do.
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
            Files.deleteIfExists(draft); // On a full disk, half a copy would keep the room that others need.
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
            judge(segments, found, expected);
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

    /** @param bad the first index without a valid entry, where there should be one or the log's clean end */
    private void judge(List<SegmentFile> segments, List<Found> sound, long bad) throws IOException {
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

    /** Valid entries with an index above {@code bad}, in the order of the files. */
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

    /** Makes a log that begins with this entry; an interruption leaves a log with the same verdict. */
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
