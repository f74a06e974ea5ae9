package io.tidemark.bench.scenario;

import io.tidemark.bench.client.Load;
import io.tidemark.bench.server.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** All scenarios, in the order of the table. */
public final class Scenarios {
    private static final int[] SIZES = {16, 512, 1024, 4096, 8192};
    private static final int[] WINDOWS = {1, 16, 64, 256, 4096};
    private static final int[] CONNECTIONS = {4, 16};

    private Scenarios() {}

    /** The default scenarios, each a different kind of workload. */
    public static List<Scenario> main() {
        UnaryOperator<Load> asked = UnaryOperator.identity();
        UnaryOperator<Load> sync = load -> load.withWindow(1).withConnections(1);
        return List.of(
                warm("ordinary-r3", "R3: small operations of all kinds, each at its pace", 3, 10, new OrdinaryLoad(3)),
                warm("ordinary-r1", "R1: small operations of all kinds, each at its pace", 1, 10, new OrdinaryLoad(1)),
                warm("r3-async", "R3: publish", 3, 1, new Publish(3, 1, asked)),
                warm("r3-sync", "R3: publish, each after the ack of the one before", 3, 50, new Publish(3, 1, sync)),
                warm("r1-async", "R1: publish", 1, 1, new Publish(1, 1, asked)),
                warm("r1-sync", "R1: publish, each after the ack of the one before", 1, 50, new Publish(1, 1, sync)),
                warm(
                        "r1-delivery",
                        "R1: publish to a pull that waits, each after the one before",
                        1,
                        100,
                        LoneDeliveries::run),
                warm("pull-100", "R3: pull 100 messages at a time, ack each", 3, 4, Pull.ACKED),
                warm(
                        "work-queue",
                        "R3 work queue: publish, pull 100 at a time, ack, all at once",
                        3,
                        4,
                        WorkQueue::run),
                warm("ordered", "R3: read all in order, as an ordered consumer does", 3, 1, Pull.ORDERED),
                warm("push", "R3: read all from a push consumer with flow control", 3, 1, Push::run),
                warm("kv-put", "R3 bucket: put under 10,000 keys in turn, 256 waiting for acks", 3, 2, KeyValue.PUT),
                warm("kv-get", "R3 bucket: get the value of a key, each after the one before", 3, 20, KeyValue.GET),
                warm("kv-watch", "R3 bucket: read the latest value of every key", 3, 2, KeyValue.WATCH),
                warm(
                        "core-pub-sub",
                        "core publish, one connection to one subscriber on another",
                        1,
                        1,
                        CorePublish::run),
                warm("core-request", "core request and reply, each after the one before", 1, 20, CoreRequest::run),
                warm("connect", "up to 9,000 clients connect, one after the other", 1, 20, Connecting::run),
                warm("backup", "R3: publish while the stream is backed up", 3, 1, Backup::besidePublishers),
                warm("create-streams", "create R3 streams, one after the other", 3, 4000, Creation.STREAMS),
                warm(
                        "create-consumers",
                        "create consumers of an R3 stream, one after the other",
                        3,
                        1000,
                        Creation.CONSUMERS),
                warm("bucket-life", "create an R3 bucket, put 20 keys, remove it", 3, 8000, BucketLives::run),
                warm("r3-streams-100", "R3: publish to 100 streams in turn", 3, 4, new Publish(3, 100, asked)),
                cold(
                        "first-requests",
                        "start a node without data; two streams and a consumer",
                        1,
                        1,
                        FirstRequests::run),
                cold("idle-100", "100 empty R3 streams that nobody uses", 3, 2000, new Idle(100)),
                cold("leader-loss", "R3: publish 2000 a second while the leader is killed", 3, 10, LeaderLoss::run),
                cold("restart-r3", "R3: restart with a million messages", 3, 1, new Restart(3)),
                cold("restart-r1", "R1: restart with a million messages", 1, 1, new Restart(1)));
    }

    /** Scenario families, which vary one parameter, and other variants that run only if named. */
    public static List<Scenario> families() {
        List<Scenario> all = new ArrayList<>();
        for (int replicas : new int[] {3, 1}) {
            for (int size : SIZES) {
                all.add(publish(
                        replicas,
                        "size-" + size,
                        "messages of " + size + " bytes",
                        1 + size / 512,
                        load -> load.withPayloadBytes(size)));
            }
            for (int window : WINDOWS) {
                all.add(publish(
                        replicas,
                        "window-" + window,
                        window + " waiting for acks",
                        1 + 64 / window,
                        load -> load.withWindow(window)));
            }
            for (int connections : CONNECTIONS) {
                all.add(publish(
                        replicas,
                        "waiting-" + connections,
                        "by " + connections + " who each wait for their ack",
                        64 / connections,
                        load -> load.withConnections(connections).withWindow(1)));
                all.add(publish(
                        replicas,
                        "connections-" + connections,
                        "on " + connections + " connections",
                        1,
                        load -> load.withConnections(connections)));
            }
        }
        all.add(warm("core-two-nodes", "core publish to a subscriber on another node", 2, 1, CorePublish::across));
        all.add(warm("ordered-near", "R3: read all in order, on the leader's node", 3, 1, Pull.orderedAt(true)));
        all.add(warm("ordered-away", "R3: read all in order, on another node", 3, 1, Pull.orderedAt(false)));
        all.add(warm("create-streams-r1", "create-streams on one node", 1, 4000, Creation.STREAMS));
        all.add(warm("create-consumers-r1", "create-consumers on one node", 1, 1000, Creation.CONSUMERS));
        all.add(warm("bucket-life-among", "bucket-life, among 16 other streams", 3, 8000, BucketLives::amongOthers));
        all.add(cold("crowd", "10,000 clients with 100 subjects each come, stay and leave", 3, 20, Crowd.of(false)));
        all.add(cold("crowd-alike", "crowd, all with the same subjects", 3, 20, Crowd.of(true)));
        all.add(cold("idle-1", "an empty R3 stream that nobody uses", 3, 2000, new Idle(1)));
        all.add(cold("idle-10", "10 empty R3 streams that nobody uses", 3, 2000, new Idle(10)));
        all.addAll(overLeafConnections());
        return List.copyOf(all);
    }

    private static List<Scenario> overLeafConnections() {
        Topology proxied = Topology.PROXIED_LEAF;
        return List.of(
                leaf("core", "core publish to a subscriber on a leaf node", Topology.LEAF, CorePublish::across),
                leaf("mirror", "a mirror on a leaf node catches up", Topology.LEAF, LeafMirror::catchUp),
                leaf("mirror-50ms", "leaf-mirror with a round trip of 50 ms", proxied, LeafMirror::catchUpWithDelay),
                leaf("memory-away", "publish while nothing reaches a leaf node", proxied, LeafMirror::memoryWhileAway),
                leaf("memory-slow", "publish while a leaf node gets 1 MB/s", proxied, LeafMirror::memoryWhileSlow));
    }

    private static Scenario leaf(String name, String about, Topology topology, Scenario.Work work) {
        return new Scenario("leaf-" + name, about, 2, topology, 1, true, work);
    }

    private static Scenario publish(int replicas, String family, String about, int share, UnaryOperator<Load> shape) {
        String name = "r" + replicas + "-" + family;
        return warm(name, "R" + replicas + ": publish " + about, replicas, share, new Publish(replicas, 1, shape));
    }

    private static Scenario warm(String name, String about, int nodes, int messagesPerOperation, Scenario.Work work) {
        return new Scenario(name, about, nodes, Topology.ROUTES, messagesPerOperation, true, work);
    }

    /** A scenario without warm-up: it measures the first seconds, or nothing that JIT compilation affects. */
    private static Scenario cold(String name, String about, int nodes, int messagesPerOperation, Scenario.Work work) {
        return new Scenario(name, about, nodes, Topology.ROUTES, messagesPerOperation, false, work);
    }
}
