package io.tidemark.cluster.simulation;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.storage.memory.MemoryStore;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One simulated node. Its disk survives crashes; everything else is rebuilt by {@link #boot}. */
final class SimulatedNode {
    final int id;
    final Timeline timeline;
    private final SimulatedCluster cluster;
    private MemoryStore memory = new MemoryStore();
    private RaftDisks disks = new RaftDisks();
    private @Nullable Program program;
    private @Nullable SimulatedHost host;
    private int incarnation;
    private long clockOffsetNanos;
    private long pausedUntilNanos;
    private long diskHangsUntilNanos;
    private int boots;
    private boolean isAlive;

    SimulatedNode(int id, SimulatedCluster cluster) {
        this.id = id;
        this.cluster = cluster;
        timeline = cluster.timeline;
    }

    /** The peer id of a node whose disk was never lost. */
    static PeerId peer(int node) {
        return peer(node, 0);
    }

    private static PeerId peer(int node, int incarnation) {
        return new PeerId("n" + node, String.format("%08x", incarnation));
    }

    static int idOf(PeerId peer) {
        return peer.node().charAt(1) - '0';
    }

    /** The peer id of the current incarnation. */
    PeerId peer() {
        return peer(id, incarnation);
    }

    /** Sets the program to run from the next boot on. */
    void runs(Program newProgram) {
        program = newProgram;
    }

    boolean isAlive() {
        return isAlive;
    }

    Defect defect() {
        return cluster.defect;
    }

    RaftObserver observer() {
        return cluster.observer;
    }

    MemoryStore memory() {
        return memory;
    }

    RaftDisks disks() {
        return disks;
    }

    /** Available only while the node is up. */
    SimulatedHost host() {
        return Objects.requireNonNull(host);
    }

    /** Null if the group isn't running here. */
    @Nullable
    SimulatedRaft<?, ?, ?> member(GroupId group) {
        return host == null ? null : host.member(group);
    }

    void boot() {
        isAlive = true;
        boots++;
        trace("boots");
        pausedUntilNanos = 0;
        diskHangsUntilNanos = 0;
        host = new SimulatedHost(this);
        Objects.requireNonNull(program).boot();
    }

    void crash() {
        if (isAlive) {
            trace("crashes");
            isAlive = false;
            host = null;
            disks.crash(timeline);
            memory.crash();
            Objects.requireNonNull(program).crashed();
        }
    }

    /** Wipes the disk: the next boot is a new incarnation with the same name. */
    void wipe() {
        crash();
        trace("loses its disk");
        observer().diskLost(peer());
        incarnation++;
        memory = new MemoryStore();
        disks = new RaftDisks();
    }

    /** Pauses everything on this node; incoming messages are queued. */
    void pause(long nanos) {
        trace("pauses for " + nanos / Timeline.MILLISECOND + " ms");
        pausedUntilNanos = timeline.nowNanos() + nanos;
    }

    /** Blocks all syncs on this node for this long. */
    void hangDisk(long nanos) {
        trace("disk hangs for " + nanos / Timeline.MILLISECOND + " ms");
        diskHangsUntilNanos = timeline.nowNanos() + nanos;
    }

    /** How much longer syncs are blocked. */
    long diskHangsNanos() {
        return Math.max(0, diskHangsUntilNanos - timeline.nowNanos());
    }

    void moveClock(long nanos) {
        trace("clock moves by " + nanos / Timeline.MILLISECOND + " ms");
        clockOffsetNanos += nanos;
    }

    long epochNanos() {
        return SimulatedConfigs.EPOCH + timeline.nowNanos() + clockOffsetNanos;
    }

    /** The time since the last pause was over. */
    long awakeNanos() {
        return timeline.nowNanos() - pausedUntilNanos;
    }

    /** Runs the task after the delay, unless this node crashes first. */
    void later(long delayNanos, Runnable task) {
        int boot = boots;
        timeline.after(delayNanos, () -> run(boot, task));
    }

    private void run(int boot, Runnable task) {
        if (!isAlive || boot != boots) {
            return;
        }
        long pauseNanos = pausedUntilNanos - timeline.nowNanos();
        if (pauseNanos > 0) {
            timeline.after(pauseNanos, () -> run(boot, task));
        } else {
            task.run();
        }
    }

    /** Handles a message from the network. */
    void receive(Runnable task) {
        run(boots, task);
    }

    /** How many times the node has booted. */
    int boots() {
        return boots;
    }

    /** Handles a response from the network; drops it if the node has rebooted since the request. */
    void receiveAnswer(int askedInBoot, Runnable task) {
        run(askedInBoot, task);
    }

    /** Sends to the group's member on exactly that incarnation. */
    void send(PeerId to, GroupId group, Consumer<SimulatedRaft<?, ?, ?>> message) {
        SimulatedNode target = cluster.node(to);
        cluster.network.send(
                id,
                target.id,
                () -> target.receive(() -> {
                    SimulatedRaft<?, ?, ?> there = target.member(group);
                    if (there != null && target.peer().equals(to)) {
                        message.accept(there);
                    }
                }));
    }

    void trace(String line) {
        timeline.trace("n" + id + " " + line);
    }
}
