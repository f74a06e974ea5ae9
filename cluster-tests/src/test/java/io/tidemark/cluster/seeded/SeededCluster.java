package io.tidemark.cluster.seeded;

import io.tidemark.meta.image.MetaImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.logging.log4j.LogManager;

/** The nodes of a run with their faults, clients and monitors: what a {@link Step} acts on. Used by the schedule's thread. */
final class SeededCluster {
    private static final int SAMPLE_MILLIS = 15;

    /** On a busy machine, many simultaneous first elections only make each other time out. */
    private static final int CREATED_AT_ONCE = 4;

    /** {@link #awaitWork} takes at most the timeout divided by this. */
    private static final int WORK_SHARE = 15;

    private final Verdict verdict;
    private final Duration timeout;
    private final long workMillis;
    private final Network network;
    private final Pauses pauses = new Pauses();
    private final List<SeededNode> nodes = new ArrayList<>();
    private final Workload workload;
    private final RaftMonitor raft;
    private final ContentMonitor contents;
    private final Recovery recovery;
    private final List<Thread> background = new ArrayList<>();
    private volatile boolean isPublishing;
    private volatile boolean isClosed;

    /** @param timeout for each stage of a recovery */
    SeededCluster(int size, int latencyMillis, Path directory, Verdict verdict, Duration timeout) throws IOException {
        this.verdict = verdict;
        this.timeout = timeout;
        workMillis = timeout.toMillis() / WORK_SHARE;
        raft = new RaftMonitor(verdict);
        network = new Network(size, latencyMillis, verdict, raft::observe);
        for (int number = 1; number <= size; number++) {
            nodes.add(new SeededNode(number, directory, network, verdict));
        }
        workload = new Workload(nodes, verdict);
        contents = new ContentMonitor(nodes, verdict);
        recovery = new Recovery(nodes, workload, contents, verdict, timeout);
        repeat("monitor", SAMPLE_MILLIS, () -> nodes.forEach(raft::sample));
    }

    SeededNode node(int number) {
        return nodes.get(number - 1);
    }

    Link link(Network.Pair pair) {
        return network.link(pair);
    }

    Pauses pauses() {
        return pauses;
    }

    Workload workload() {
        return workload;
    }

    /** @param replicas by the stream's name */
    void create(Map<String, Integer> replicas) throws IOException, InterruptedException {
        List<String> streams = List.copyOf(replicas.keySet());
        for (int from = 0; from < streams.size(); from += CREATED_AT_ONCE) {
            recovery.awaitEach(
                    Invariant.LEADER_AFTER_CALM,
                    "isn't created",
                    streams.subList(from, Math.min(streams.size(), from + CREATED_AT_ONCE)),
                    stream -> workload.create(stream, replicas.getOrDefault(stream, 0)));
        }
    }

    /** From now on, publishes to a random stream at this interval, except in idle periods and calms. */
    void publishEvery(int millis, long seed) {
        Random random = new Random(seed);
        repeat("publisher", millis, () -> {
            if (isPublishing) {
                List<String> streams = workload.streams();
                workload.publish(streams.get(random.nextInt(streams.size())), 1, 32);
            }
        });
    }

    void pause(int millis) {
        Deadline.in(millis).awaitWhile(() -> verdict.violation().isEmpty());
    }

    void idle(int millis) {
        isPublishing = false;
        pause(millis);
        isPublishing = true;
    }

    /** Waits so that requests and moves in flight are exposed to the faults, even on a slow machine. */
    void awaitWork() {
        Deadline.in(workMillis)
                .awaitWhile(() -> verdict.violation().isEmpty()
                        && (workload.isBusy()
                                || workload.image().streams().values().stream()
                                        .anyMatch(stream -> stream.replicas().areMembersChanging())));
    }

    void flush() {
        nodes.forEach(SeededNode::flush);
    }

    void failVoteWrites(int number, Deadline until) throws IOException {
        SeededNode node = node(number);
        node.blockVoteFiles();
        verdict.spawn("unblock-" + node.name(), () -> {
            until.awaitWhile(() -> node.disk().hasBlockedVoteFiles());
            try {
                node.disk().unblockVoteFiles();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    void compareNextGroup() {
        contents.sampleNext();
    }

    /** Clears all faults, and checks the recovery: first without the stopped nodes, then with them. */
    void calm() throws IOException, InterruptedException {
        isPublishing = false;
        heal();
        if (!nodes.stream().allMatch(SeededNode::isRunning)) {
            recovery.awaitMajorities();
        }
        for (SeededNode node : nodes) {
            node.start();
        }
        recovery.awaitAll();
        isPublishing = true;
    }

    /**
     * The first node, starting at {@code from}, that meets the condition and may lose its disk under the guarantees,
     * because it is in no group of fewer than three. Call right after a calm.
     */
    Optional<SeededNode> dispensable(int from, Predicate<SeededNode> condition) {
        MetaImage image = workload.image();
        for (int i = 0; i < nodes.size(); i++) {
            SeededNode node = nodes.get((from - 1 + i) % nodes.size());
            boolean isNeeded = image.streams().values().stream()
                    .anyMatch(stream -> stream.peers().size() < 3
                            && stream.peers().stream()
                                    .anyMatch(peer -> peer.node().equals(node.name())));
            if (!isNeeded && condition.test(node)) {
                LogManager.getLogger(SeededCluster.class).info("that node is {}", node.name());
                return Optional.of(node);
            }
        }
        return Optional.empty();
    }

    /**
     * A stream must keep all acknowledged messages, unless a report has warned of a loss. Then it must keep those that
     * a survivor had applied.
     */
    void loseAndRecover(Disaster disaster) throws IOException, InterruptedException {
        List<SeededNode> lost = disaster.lost().stream().map(this::node).toList();
        List<SeededNode> survivors =
                nodes.stream().filter(node -> !lost.contains(node)).toList();
        for (SeededNode node : lost) {
            node.stop(false);
        }
        isPublishing = false;
        heal();
        raft.forget();
        contents.forget();
        for (SeededNode node : survivors) {
            node.start();
        }
        recovery.awaitClients(survivors);
        if (disaster.isReplacedEarly()) {
            for (SeededNode node : lost) {
                node.wipe();
                node.start();
            }
        }
        Operator operator = new Operator(survivors, verdict, timeout);
        Map<String, Long> held = operator.held();
        Ledger before = workload.ledger().takeAll();
        Set<String> warned = operator.recover(disaster.interruptedAfterMillis());
        workload.ledger()
                .restore(before, stream -> warned.contains(stream) ? held.getOrDefault(stream, 0L) : Long.MAX_VALUE);
    }

    /** Starts the lost nodes at once, and waits until each has refused to serve. */
    void bringBack(List<Integer> lost) throws InterruptedException {
        for (Thread start :
                lost.stream().map(number -> node(number).startAsLost()).toList()) {
            start.join(timeout.toMillis());
            if (start.isAlive()) {
                verdict.violated(Invariant.LOST_NODES_STAY_OUT, start.getName() + " neither starts nor stops");
            }
        }
    }

    boolean hasSeenRaft() {
        return raft.hasSeenRaft();
    }

    private void heal() throws IOException {
        network.heal();
        pauses.heal();
        for (SeededNode node : nodes) {
            node.heal();
        }
    }

    private void repeat(String name, int millis, Runnable task) {
        background.add(verdict.spawn(name, () -> {
            while (!isClosed) {
                task.run();
                Deadline.in(millis).await();
            }
        }));
    }

    void close() throws IOException, InterruptedException {
        isClosed = true;
        heal();
        for (Thread thread : background) {
            thread.join(Duration.ofSeconds(10).toMillis());
        }
        network.close();
        for (SeededNode node : nodes) {
            node.stop(false);
        }
        pauses.close();
    }
}
