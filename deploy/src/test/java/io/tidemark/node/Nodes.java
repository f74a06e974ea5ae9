package io.tidemark.node;

import io.tidemark.node.backend.HostFactory;
import io.tidemark.node.backend.StoreStack;
import io.tidemark.node.config.CommandLine;
import io.tidemark.raft.ratis.RatisHost;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/** In-process nodes, each on its own ports, that are closed together. */
final class Nodes implements AutoCloseable {
    private static final long TIMEOUT_NANOS = 90_000_000_000L;

    private final Path directory;
    private final HostFactory hosts;
    private final Map<String, Node> running = new HashMap<>();

    Nodes(Path directory) {
        this(directory, RatisHost::open);
    }

    Nodes(Path directory, HostFactory hosts) {
        this.hosts = hosts;
        this.directory = directory;
    }

    /** Starts a node with its own store directory, which is kept when the node stops. */
    Node start(String name, String... more) {
        return startOn(name, name, more);
    }

    /** @param store the name of the directory that the node keeps its store in */
    Node startOn(String store, String name, String... more) {
        List<String> flags =
                new ArrayList<>(List.of("-js", "-sd", directory.resolve(store).toString()));
        flags.addAll(List.of(more));
        return startPlain(name, flags);
    }

    /** Starts a node without JetStream. */
    Node startPlain(String name, List<String> more) {
        List<String> flags = new ArrayList<>(List.of("-a", "127.0.0.1", "-p", "-1", "-n", name));
        flags.addAll(List.of("--cluster_name", "c"));
        if (!more.contains("--cluster")) {
            flags.addAll(List.of("--cluster", "nats://127.0.0.1:-1"));
        }
        flags.addAll(more);
        CommandLine line = CommandLine.parse(flags.toArray(new String[0]));
        Node node = new Node(Main.read(line), () -> Main.read(line), hosts);
        running.put(name + "@" + System.identityHashCode(node), node);
        node.start();
        return node;
    }

    /** Starts three nodes with the same further flags, and waits until they can create a stream with three replicas. */
    List<Node> startCluster(String... more) {
        List<Node> started = new ArrayList<>();
        for (String name : List.of("a", "b", "c")) {
            List<String> flags = new ArrayList<>(List.of(more));
            if (!started.isEmpty()) {
                flags.addAll(List.of("--routes", routes(started.get(0))));
            }
            started.add(start(name, flags.toArray(String[]::new)));
        }
        try (Client client = new Client(started.get(0))) {
            ask(
                    client,
                    "$JS.API.STREAM.CREATE.READY",
                    "{\"name\":\"READY\",\"num_replicas\":3}",
                    answer -> answer.contains("\"config\""));
            client.request("$JS.API.STREAM.DELETE.READY", "");
        }
        return started;
    }

    void stop(Node node) {
        running.values().remove(node);
        node.close();
    }

    /** The value of {@code --routes} that points to these nodes. */
    static String routes(Node... nodes) {
        List<String> routes = new ArrayList<>();
        for (Node node : nodes) {
            routes.add("nats://" + Objects.requireNonNull(node.backend()).routeListener());
        }
        return String.join(",", routes);
    }

    /** Closes the node without a transfer of leadership. */
    void kill(Node node) {
        running.values().remove(node);
        node.abandon("stopped by a test", () -> {});
    }

    static StoreStack store(Node node) {
        return Objects.requireNonNull(node.backend()).store().orElseThrow();
    }

    /** Names of the nodes that this one has a link to. */
    static Set<String> linkedTo(Node node) {
        return Objects.requireNonNull(node.backend()).routes().orElseThrow().connected();
    }

    /** Repeats the request until the response is as expected, and returns that response. */
    static String ask(Client client, String subject, String body, Predicate<String> expected) {
        long deadlineNanos = System.nanoTime() + TIMEOUT_NANOS;
        String answer = client.request(subject, body);
        while (!expected.test(answer)) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new AssertionError(subject + " was last answered with " + answer);
            }
            Thread.onSpinWait();
            answer = client.request(subject, body);
        }
        return answer;
    }

    @Override
    public void close() {
        List.copyOf(running.values()).forEach(this::stop);
    }
}
