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
 * Detects that this node's directory is a stale copy, which lacks entries that the node has acknowledged since the copy
 * was made.
 *
 * <p>Each start of the node (a run) picks a random run number, whose low bits count up while the node runs, and stores
 * it in the file {@code runs}. Nodes remember each other's latest run numbers and exchange them in the handshake of
 * each connection, before any vote. A node is stale if a peer reports one of its runs that its directory doesn't know,
 * or knows only with a lower count. The file {@code outdated} then records that state and lists the groups that have
 * caught up, until all have. Thread-safe.
 */
public final class StaleDirectoryDetector implements HandshakeListener {
    private static final Logger LOG = LoggerFactory.getLogger(StaleDirectoryDetector.class);
    private static final Pattern LINE = Pattern.compile("([0-9a-f]{16}) ([0-9a-f]{16})");

    /**
     * The number of runs remembered per node. More than one, because a stale node may stop before it has persisted what
     * it learned.
     */
    private static final int REMEMBERED = 16;

    /** The low bits of a run number, which count up. */
    private static final int AGE_BITS = 24;

    private final Path file;
    private final Path mark;
    private final long self;
    private final Supplier<String> clusterId;
    private final Executor slow;
    private final long drawn = new SecureRandom().nextLong() << AGE_BITS;

    /** The latest durable run number; 0 if none is durable. */
    private volatile long run;

    /** Held while the files are written. Acquired before this object's monitor, which event loops need. */
    private final Object writing = new Object();

    /** Run numbers by node digest, oldest first; guarded by this. */
    private final Map<Long, List<Long>> known = new HashMap<>();

    private final AtomicBoolean isChanged = new AtomicBoolean();
    private volatile boolean isOutdated;

    /** On a stale copy, the ids of the groups that have caught up; guarded by this. */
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
        // A corrupt line means a forgotten run; at worst the node wrongly considers itself stale.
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

    /** Increments this run's number, so that earlier copies of the directory become stale. Blocks on disk I/O. */
    public void advance() {
        synchronized (writing) {
            long next = run == 0 ? drawn : run + 1;
            learn(self, next);
            if (!isClosed && save()) {
                run = next;
            }
        }
    }

    /** Whether the group's member may lack entries that it has acknowledged. */
    public synchronized boolean mayLack(GroupId group) {
        return isOutdated && !whole.contains(group.toString());
    }

    /** Whether the directory is known to be a stale copy and {@link #caughtUp()} hasn't been called yet. */
    public boolean isOutdated() {
        return isOutdated;
    }

    /** Records that the group's member has all of the group's committed entries. */
    public synchronized void caughtUp(GroupId group) {
        whole.add(group.toString());
        saveSoon();
    }

    /** Records that every member that this node should host has all of its group's committed entries. */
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

    /** Records a run number. Returns false if that run was already known with this or a higher count. */
    private synchronized boolean learn(long node, long number) {
        List<Long> staleDetector = of(node);
        staleDetector.removeIf(met -> isSameRun(met, number) && met < number);
        return staleDetector.stream().noneMatch(met -> isSameRun(met, number)) && staleDetector.add(number);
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

    /** Writes pending changes and prevents further writes, because the files now belong to the next start. */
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

    /** Returns false if the write fails: a node with a full disk must still be able to start. */
    private boolean save() {
        synchronized (writing) {
            String text = text(); // First, so that a missed run is never written without the stale marker.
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
        known.forEach((node, staleDetector) ->
                staleDetector.forEach(one -> text.append(String.format("%016x %016x\n", node, one))));
        return text.toString();
    }

    private synchronized String wholeGroups() {
        return String.join("\n", whole);
    }
}
