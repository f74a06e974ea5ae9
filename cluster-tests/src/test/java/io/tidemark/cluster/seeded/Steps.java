package io.tidemark.cluster.seeded;

import io.tidemark.cluster.seeded.Link.Direction;
import io.tidemark.cluster.seeded.Network.Pair;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Turns activities into steps. Everything is drawn here, before the run: no step depends on what the cluster does. */
final class Steps {
    /** The duration of a fault that only the next calm ends. */
    private static final int UNTIL_CALM = 3_600_000;

    private static final int BULK_MESSAGE_BYTES = 100_000;
    private static final List<Integer> LARGE_MESSAGE_BYTES = List.of(1_100_000, 3_000_000, 9_000_000);

    /** The limit of bulk messages in a run, because each calm reads all of them. */
    private static final int BULK_MESSAGES_MAX = 700;

    /** An ordered consumer is leased to a follower only if it lags by 5,000 messages. */
    private static final int LONG_STREAM_MESSAGES = 8000;

    private final Dice dice;
    private final List<Integer> nodes;
    private final List<String> streams;
    private final List<Step> steps = new ArrayList<>();
    private final Set<Integer> stopped = new TreeSet<>();
    private int bulkMessages;
    private boolean hasLongStream;
    private boolean hasCopy;

    private interface NodeFault {
        void begin(SeededCluster cluster, int node, Deadline until) throws IOException;
    }

    private interface Offline {
        void change(SeededNode node) throws IOException;
    }

    Steps(Dice dice, int nodes, int streams) {
        this.dice = dice;
        this.nodes = IntStream.rangeClosed(1, nodes).boxed().toList();
        this.streams = IntStream.range(0, streams).mapToObj(i -> "S" + i).toList();
    }

    List<Step> list() {
        return List.copyOf(steps);
    }

    void add(String text, Step.Action action) {
        steps.add(new Step(text, action));
    }

    void pause(int millis) {
        if (millis > 0) {
            add("wait " + millis + " ms", cluster -> cluster.pause(millis));
        }
    }

    void calm() {
        stopped.clear();
        add("calm", SeededCluster::calm);
    }

    void disaster(Disaster disaster) {
        disaster.steps().forEach(steps::add);
    }

    /** Publishes to all streams, so that each has data to lose. */
    void fill() {
        publish(streams, 5, dice.oneOf(100, 15_000, 15_000));
        pause(200);
    }

    void add(Activity activity) {
        switch (activity) {
            case PUBLISH -> publish(someStreams(), dice.oneOf(1, 5, 30), dice.oneOf(16, 500, 5000));
            case BULK -> bulk();
            case SCALE -> scale();
            case MOVE -> move();
            case STEP_DOWN -> onStreams("step down the leaders of", someStreams(), Workload::stepDown);
            case CONSUME -> consume();
            case BACKUP -> onStreams("back up and restore", List.of("R" + steps.size()), Workload::backUpAndRestore);
            case IDLE -> add("idle for 12 s", cluster -> cluster.idle(12_000));
            case PARTITION -> partition();
            case HOLD -> hold();
            case STALL -> stall();
            case END -> onLinks("end", someLinks(), Link::end);
            case TRAP -> trap();
            case PAUSE -> pauseThreads();
            case SLOW_SYNCS -> slowSyncs();
            case FAILING_SYNCS ->
                onNodes(
                        "fail syncs",
                        (cluster, node, until) -> cluster.node(node).disk().failSyncs(until));
            case FAILING_VOTES -> onNodes("fail writes of vote files", SeededCluster::failVoteWrites);
            case FULL_DISK ->
                onNodes(
                        "fill the disk",
                        (cluster, node, until) -> cluster.node(node).disk().fill(until));
            case FAILING_TRANSFERS ->
                onNodes(
                        "fail transfers",
                        (cluster, node, until) -> cluster.node(node).failTransfers(until));
            case STOP -> stopOrStart();
            case RESTART -> restart();
            case WIPE -> offline("wipe", node -> true, SeededNode::wipe);
            case OLDER_COPY -> olderCopy();
            case DISASTER -> throw new IllegalArgumentException("a disaster has its own dice");
        }
    }

    private void publish(List<String> targets, int count, int bytes) {
        onStreams(
                "publish " + count + " x " + bytes + " bytes to",
                targets,
                (workload, stream) -> workload.publish(stream, count, bytes));
    }

    /** Publishes enough to fill a segment, or to exceed the log retained for an absent member. */
    private void bulk() {
        String stream = dice.oneOf(streams);
        int count = Math.min(dice.oneOf(50, 220, 220), BULK_MESSAGES_MAX - bulkMessages);
        bulkMessages += count;
        // Derived from the step's position, since another draw would change the later steps of every seed.
        int largeBytes = count == 0 ? 0 : LARGE_MESSAGE_BYTES.get(steps.size() % LARGE_MESSAGE_BYTES.size());
        add(
                "publish %d and %d x %d bytes to %s, and flush"
                        .formatted(largeBytes, count, BULK_MESSAGE_BYTES, stream),
                cluster -> {
                    if (largeBytes > 0) {
                        cluster.workload().publish(stream, 1, largeBytes);
                    }
                    Deadline deadline = Deadline.in(5000);
                    for (int sent = 0; sent < count && deadline.isAhead(); sent += 10) {
                        CompletableFuture<Boolean> acked = cluster.workload().publish(stream, 10, BULK_MESSAGE_BYTES);
                        deadline.awaitWhile(() -> !acked.isDone());
                    }
                    cluster.flush();
                });
    }

    private void scale() {
        int replicas = dice.oneOf(1, 2, 3, 3, nodes.size(), nodes.size());
        int otherwise = replicas == 3 ? 1 : 3;
        onStreams(
                "scale to " + replicas + " replicas, or from there to " + otherwise + ",",
                someStreams(),
                (workload, stream) -> workload.scale(stream, replicas, otherwise));
    }

    private void move() {
        int replica = dice.between(0, 2);
        List<String> moved = someStreams();
        onStreams("move replica " + replica + " of", moved, (workload, stream) -> workload.move(stream, replica));
        if (dice.chance(20)) {
            pause(dice.oneOf(20, 100, 500));
            onStreams("cancel the move of", moved, Workload::cancelMove);
        }
    }

    private void consume() {
        if (!hasLongStream) {
            hasLongStream = true;
            publish(streams.subList(0, 1), LONG_STREAM_MESSAGES, 16);
            pause(500);
        }
        onStreams("read with ordered consumers", List.of(streams.get(0), streams.get(0)), Workload::consume);
    }

    private void partition() {
        List<Integer> side = minority();
        onLinks("hold until calm", across(side), link -> link.hold(Direction.BOTH, Deadline.in(UNTIL_CALM)));
    }

    private void hold() {
        Direction direction =
                dice.oneOf(List.of(Direction.BOTH, Direction.BOTH, Direction.REQUESTS, Direction.ANSWERS));
        int millis = duration();
        onLinks("hold " + direction + lasting(millis), someLinks(), link -> link.hold(direction, Deadline.in(millis)));
    }

    /**
     * Stalls many connections with entries in flight, then resumes them one by one: in random order, or node by node.
     */
    private void stall() {
        List<Pair> stalled = dice.chance(70) ? links(pair -> true) : someLinks();
        add("wait up to 3 s until all streams take a publish", cluster -> {
            CompletableFuture<Void> answered = CompletableFuture.allOf(streams.stream()
                    .map(stream -> cluster.workload().publish(stream, 1, 16))
                    .toArray(CompletableFuture<?>[]::new));
            Deadline.in(3000).awaitWhile(() -> !answered.isDone());
        });
        onLinks("hold", stalled, link -> link.hold(Direction.BOTH, Deadline.in(UNTIL_CALM)));
        publish(streams, 1, 16);
        pause(dice.between(600, 1700));
        Function<Pair, Integer> batchOf = dice.oneOf(List.of(Pair::to, Pair::to, Pair::from, pair -> 0));
        Map<Integer, List<Pair>> batches = dice.some(stalled, stalled.size()).stream()
                .collect(Collectors.groupingBy(batchOf, LinkedHashMap::new, Collectors.toList()));
        int gapMax = dice.oneOf(10, 50, 150);
        for (List<Pair> batch : batches.values()) {
            for (Pair pair : batch) {
                resume(pair);
                pause(dice.between(0, gapMax));
            }
            pause(dice.oneOf(0, 300, 600));
        }
    }

    /** A held link resumes, or delivers its held frames and closes, or closes and drops them. */
    private void resume(Pair pair) {
        boolean delivers = dice.chance(85);
        if (delivers) {
            onLinks("release", List.of(pair), Link::release);
            pause(dice.between(5, 40));
        }
        if (!delivers || dice.chance(45)) {
            int millis = dice.oneOf(0, 0, 300, 1000);
            onLinks("end, and hold" + lasting(millis), List.of(pair), link -> {
                link.hold(Direction.BOTH, Deadline.in(millis));
                link.end();
            });
        }
    }

    private void trap() {
        Frame.Type type = dice.chance(35) ? Frame.Type.CONFIGURATION : dice.oneOf(List.of(Frame.Type.values()));
        boolean repeats = dice.chance(type == Frame.Type.ANY ? 10 : 60);
        Trap trap = new Trap(
                type,
                dice.oneOf(0, 0, 0, 1, 5),
                repeats,
                dice.chance(25),
                dice.oneOf(0, 30, 300, 1000, 3000),
                dice.chance(70));
        int millis = dice.oneOf(3000, UNTIL_CALM, UNTIL_CALM);
        onLinks("trap (" + trap + ")" + lasting(millis), someLinks(), link -> link.arm(trap, Deadline.in(millis)));
    }

    private void pauseThreads() {
        Pauses.Point point = dice.oneOf(List.of(Pauses.Point.values()));
        int every = point == Pauses.Point.APPEND_RECORD ? dice.oneOf(50, 200) : dice.oneOf(1, 2, 10);
        int millis = dice.oneOf(10, 100, 500, 1500);
        onNodes(
                "pause 1 of " + every + " threads " + millis + " ms at " + point,
                (cluster, node, until) -> cluster.pauses().add(point, node, every, millis, until));
    }

    private void slowSyncs() {
        int millis = dice.oneOf(5, 50, 300, 1000);
        onNodes(
                "slow syncs to " + millis + " ms",
                (cluster, node, until) -> cluster.node(node).disk().slowSyncs(millis, until));
    }

    /** At most a minority stays stopped. */
    private void stopOrStart() {
        int node = stopped.size() < nodes.size() / 2 ? dice.oneOf(nodes) : dice.oneOf(List.copyOf(stopped));
        if (stopped.add(node)) {
            stop(node);
        } else {
            start(node);
        }
    }

    private void restart() {
        List<Integer> restarted = someNodes();
        restarted.forEach(this::stop);
        restarted.forEach(this::start);
    }

    private void stop(int node) {
        boolean handsOver = dice.chance(25);
        add(
                (handsOver ? "shut down n" : "stop n") + node,
                cluster -> cluster.node(node).stop(handsOver));
    }

    private void start(int node) {
        stopped.remove(node);
        add("start n" + node, cluster -> cluster.node(node).start());
    }

    private void olderCopy() {
        if (hasCopy) {
            offline("restore from its copy", SeededNode::hasCopy, SeededNode::restoreCopy);
        } else {
            offline("copy", node -> true, SeededNode::takeCopy);
            calm(); // The others must see the node's next start to recognise the copy as old.
        }
        hasCopy = !hasCopy;
    }

    private void offline(String text, Predicate<SeededNode> condition, Offline offline) {
        int from = dice.oneOf(nodes);
        add("stop, " + text + " and start the first dispensable node from n" + from + " on", cluster -> {
            Optional<SeededNode> node = cluster.dispensable(from, condition);
            if (node.isPresent()) {
                node.get().stop(false);
                offline.change(node.get());
                node.get().start();
            }
        });
    }

    private void onStreams(String text, List<String> targets, BiConsumer<Workload, String> action) {
        add(
                text + " "
                        + (targets.size() == streams.size()
                                        && Set.copyOf(targets).size() > 1
                                ? "all streams"
                                : targets),
                cluster -> targets.forEach(stream -> action.accept(cluster.workload(), stream)));
    }

    private void onLinks(String text, List<Pair> pairs, Consumer<Link> action) {
        add(text + " " + pairs, cluster -> pairs.forEach(pair -> action.accept(cluster.link(pair))));
    }

    private void onNodes(String text, NodeFault fault) {
        List<Integer> targets = someNodes();
        int millis = duration();
        add(text + lasting(millis) + " on nodes " + targets, cluster -> {
            for (int node : targets) {
                fault.begin(cluster, node, Deadline.in(millis));
            }
        });
    }

    private List<String> someStreams() {
        return dice.some(streams, dice.oneOf(1, 3, streams.size() / 2, streams.size(), streams.size()));
    }

    private List<Integer> someNodes() {
        return dice.some(nodes, dice.oneOf(1, 1, 2, nodes.size() - 1, nodes.size()));
    }

    /** One link, a random half, all that touch a minority of the nodes, or all between that minority and the rest. */
    private List<Pair> someLinks() {
        List<Integer> side = minority();
        List<Pair> all = links(pair -> true);
        return switch (dice.between(0, 5)) {
            case 0 -> dice.some(all, 1);
            case 1 -> dice.some(all, all.size() / 2);
            case 2, 3 -> links(pair -> side.contains(pair.from()) || side.contains(pair.to()));
            default -> across(side);
        };
    }

    private List<Integer> minority() {
        return dice.some(nodes, dice.between(1, nodes.size() / 2));
    }

    private List<Pair> across(List<Integer> side) {
        return links(pair -> side.contains(pair.from()) != side.contains(pair.to()));
    }

    private List<Pair> links(Predicate<Pair> condition) {
        return nodes.stream()
                .flatMap(from -> nodes.stream().filter(to -> !to.equals(from)).map(to -> new Pair(from, to)))
                .filter(condition)
                .toList();
    }

    private int duration() {
        return dice.oneOf(300, 1000, 3000, UNTIL_CALM, UNTIL_CALM, UNTIL_CALM);
    }

    private static String lasting(int millis) {
        return millis == UNTIL_CALM ? " until calm" : " for " + millis + " ms";
    }
}
