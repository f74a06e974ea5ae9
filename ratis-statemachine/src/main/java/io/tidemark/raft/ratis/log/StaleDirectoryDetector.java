package io.tidemark.raft.ratis.log;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.ratis.proto.Introduction;
import io.tidemark.raft.ratis.transport.HandshakeListener;
import io.tidemark.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out that this node's directory is an older copy, which lacks what the node has acknowledged since. Each start draws a
 * number, whose low bits count up while the node runs, and keeps it in the file {@code runs}; nodes remember each other's last
 * numbers, and say them on each new connection, before any vote. A node that hears of a run of its own which its directory
 * doesn't know, or not that far, is outdated. The file of that name says so, and lists the groups that have caught up, until
 * all have. Any thread.
 */
public final class StaleDirectoryDetector implements HandshakeListener {
    private static final Logger LOG = LoggerFactory.getLogger(StaleDirectoryDetector.class);
    private static final Pattern LINE = Pattern.compile("([0-9a-f]{16}) ([0-9a-f]{16})");

    /** Runs of each other node. More than one, because an older copy may end before it has noted what it was told. */
    private static final int REMEMBERED = 16;

    /** The part of a run's number that counts. */
    private static final int AGE_BITS = 24;

    private final Path file;
    private final Path mark;
    private final long self;
    private final Supplier<String> clusterId;
    private final Executor slow;
    private final long drawn = new SecureRandom().nextLong() << AGE_BITS;

    /** As far as it is durable; 0 where nothing of it is. */
    private volatile long run;

    /** Held while the files are written; taken before this object's monitor, which event loops need. */
    private final Object writing = new Object();

    /** By the node's digest, oldest first; guarded by this. */
    private final Map<Long, List<Long>> known = new HashMap<>();

    private final AtomicBoolean isChanged = new AtomicBoolean();
    private volatile boolean isOutdated;

    /** The ids of an older copy's groups that lack nothing any more; guarded by this. */
    private final Set<String> whole = new TreeSet<>();

    /** Guarded by {@link #writing}. */
    private boolean isClosed;

    public StaleDirectoryDetector(Path directory, PeerId self, Supplier<String> clusterId, Executor slow)
            throws IOException {
        this.self = HandshakeListener.digest(self.toString());
        this.clusterId = clusterId;
        this.slow = slow;
        file = directory.resolve("runs");
        mark = directory.resolve("outdated");
        // A damaged line is a run that is forgotten: at worst the node takes itself for outdated.
        Matcher line = LINE.matcher(Files.exists(file) ? GroupFiles.text(file) : "");
        while (line.find()) {
            of(Long.parseUnsignedLong(line.group(1), 16)).add(Long.parseUnsignedLong(line.group(2), 16));
        }
        if (Files.exists(mark)) {
            outdated();
            GroupFiles.text(mark).lines().forEach(whole::add);
        }
        advance();
    }

    /** Counts this run up, so that a copy of the directory from before is an older one. Waits for the disk. */
    public void advance() {
        synchronized (writing) {
            long next = run == 0 ? drawn : run + 1;
            learn(self, next);
            if (!isClosed && save()) {
                run = next;
            }
        }
    }

    /** Whether the group's member may lack what it has acknowledged. */
    public synchronized boolean mayLack(GroupId group) {
        return isOutdated && !whole.contains(group.toString());
    }

    /** Whether the directory is known to be an older copy, and hasn't {@link #caughtUp()}. */
    public boolean isOutdated() {
        return isOutdated;
    }

    /** The group's member holds what the group has committed. */
    public synchronized void caughtUp(GroupId group) {
        whole.add(group.toString());
        saveSoon();
    }

    /** Each member that this node should have holds what its group has committed. */
    public synchronized void caughtUp() {
        LOG.info("the older copy of this node's directory has caught up");
        isOutdated = false;
        saveSoon();
    }

    @Override
    public synchronized Introduction to(long receiver) {
        return Introduction.newBuilder()
                .setClusterId(clusterId.get())
                .setSender(self)
                .setRun(run)
                .setReceiver(receiver)
                .addAllReceiverRuns(receiver == self ? List.of() : known.getOrDefault(receiver, List.of()))
                .build();
    }

    @Override
    public synchronized void heard(Introduction theirs) {
        boolean hasMissed = false;
        if (theirs.getReceiver() == self) {
            for (long met : theirs.getReceiverRunsList()) {
                hasMissed |= learn(self, met);
            }
        }
        if (hasMissed) {
            outdated();
            saveSoon();
        }
        if (theirs.getSender() != self && theirs.getRun() != 0 && learn(theirs.getSender(), theirs.getRun())) {
            List<Long> others = of(theirs.getSender());
            others.subList(0, Math.max(0, others.size() - REMEMBERED)).clear();
            saveSoon();
        }
    }

    /** False where the node's run was known that far. */
    private synchronized boolean learn(long node, long number) {
        List<Long> runs = of(node);
        runs.removeIf(met -> isSameRun(met, number) && met < number);
        return runs.stream().noneMatch(met -> isSameRun(met, number)) && runs.add(number);
    }

    private static boolean isSameRun(long one, long other) {
        return one >>> AGE_BITS == other >>> AGE_BITS;
    }

    private List<Long> of(long node) {
        return known.computeIfAbsent(node, first -> new ArrayList<>());
    }

    private void outdated() {
        isOutdated = true;
        whole.clear();
        LOG.error(
                "this node runs on an older copy of its directory, and has no vote until it has caught up: start all"
                        + " other nodes. If they are older copies or lost, stop this node, delete {} and start it: what"
                        + " was acknowledged since the copy may be lost then",
                mark);
    }

    /** Writes what isn't written yet, and nothing afterwards: the files are the next start's. */
    public void close() {
        synchronized (writing) {
            flush();
            isClosed = true;
        }
    }

    private void flush() {
        synchronized (writing) {
            if (!isClosed && isChanged.getAndSet(false)) {
                save();
            }
        }
    }

    private void saveSoon() {
        isChanged.set(true);
        try {
            slow.execute(this::flush);
        } catch (RejectedExecutionException e) {
            LOG.debug("closing, another node's start isn't recorded");
        }
    }

    /** False where the disk takes nothing: a node with a full one has to start all the same. */
    private boolean save() {
        synchronized (writing) {
            String text = text(); // First: a run that was missed is written only behind the mark.
            try {
                if (isOutdated) {
                    DurableFiles.write(mark, wholeGroups());
                } else {
                    Files.deleteIfExists(mark);
                }
                DurableFiles.write(file, text);
                return true;
            } catch (IOException e) {
                LOG.warn("only this process knows of a node's start file={} cause={}", file, e.toString());
                return false;
            }
        }
    }

    private synchronized String text() {
        StringBuilder text = new StringBuilder();
        known.forEach((node, runs) -> runs.forEach(one -> text.append(String.format("%016x %016x\n", node, one))));
        return text.toString();
    }

    private synchronized String wholeGroups() {
        return String.join("\n", whole);
    }
}
