package io.tidemark.bench.server;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A cluster of one server program, on free local ports, with its data in a temporary directory. */
public final class Cluster implements Closeable {
    /** The offset of the Raft port from the cluster port, for servers that have a separate one. */
    private static final int RAFT_PORT_OFFSET = 1000;

    /** Indexes into the three ports of a node. */
    private static final int CLIENT = 0;

    private static final int MONITOR = 1;
    private static final int ROUTE = 2;

    /** The data directory, relative to a node's directory. */
    private static final String DATA = "data";

    private final Path directory;
    private final List<Node> nodes;
    private final Topology topology;
    private final Optional<TcpProxy> proxy;
    private final Thread ender = new Thread(this::end);

    private Cluster(Path directory, List<Node> nodes, Topology topology, Optional<TcpProxy> proxy) {
        this.directory = directory;
        this.nodes = nodes;
        this.topology = topology;
        this.proxy = proxy;
        Runtime.getRuntime().addShutdownHook(ender);
    }

    /** Starts the nodes without waiting until they are ready. */
    public static Cluster start(ServerChoice choice, int nodeCount, Topology topology) throws IOException {
        Path directory = Files.createTempDirectory("tidemark-bench");
        int[] ports = freePorts(3 * nodeCount + 2);
        int leafPort = ports[3 * nodeCount];
        int remotePort = topology == Topology.PROXIED_LEAF ? ports[3 * nodeCount + 1] : leafPort;
        String routes = IntStream.range(0, nodeCount)
                .mapToObj(i -> "nats://127.0.0.1:" + ports[3 * i + ROUTE])
                .collect(Collectors.joining(", "));
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < nodeCount; i++) {
            String name = "n" + (i + 1);
            Path home = directory.resolve(name);
            int client = ports[3 * i + CLIENT];
            int monitor = ports[3 * i + MONITOR];
            String config = """
                    server_name: %s
                    listen: 127.0.0.1:%d
                    http: 127.0.0.1:%d
                    max_payload: 16MB
                    jetstream { store_dir: "%s"%s%s }
                    """.formatted(
                            name,
                            client,
                            monitor,
                            home.resolve(DATA),
                            choice.syncAlways() ? ", sync_interval: always" : "",
                            topology == Topology.ROUTES ? "" : ", domain: " + name);
            if (topology != Topology.ROUTES) {
                // Compression would shrink the generated payloads far more than real ones.
                config += i == 0
                        ? "leafnodes { listen: 127.0.0.1:%d, advertise: \"127.0.0.1:%d\", compression: off }%n"
                                .formatted(leafPort, remotePort)
                        : "leafnodes { remotes: [{ url: \"nats-leaf://127.0.0.1:%d\" }] }%n".formatted(remotePort);
            } else if (nodeCount > 1) {
                config += "cluster { name: bench, listen: 127.0.0.1:%d, routes: [%s] }%n"
                        .formatted(ports[3 * i + ROUTE], routes);
            }
            nodes.add(new Node(choice, name, client, monitor, home, config));
        }
        Optional<TcpProxy> proxy =
                remotePort == leafPort ? Optional.empty() : Optional.of(new TcpProxy(remotePort, leafPort));
        Cluster cluster = new Cluster(directory, List.copyOf(nodes), topology, proxy);
        try {
            for (Node node : nodes) {
                node.start();
            }
        } catch (IOException | RuntimeException failed) {
            cluster.close();
            throw failed;
        }
        return cluster;
    }

    /** Finds free ports whose corresponding Raft ports are free too. */
    public static int[] freePorts(int count) throws IOException {
        List<ServerSocket> held = new ArrayList<>();
        try {
            int[] ports = new int[count];
            for (int i = 0; i < count; ) {
                ServerSocket socket = listen(0);
                held.add(socket);
                try {
                    held.add(listen(socket.getLocalPort() + RAFT_PORT_OFFSET));
                    ports[i++] = socket.getLocalPort();
                } catch (IOException | IllegalArgumentException taken) {
                    // Try another port.
                }
            }
            return ports;
        } finally {
            for (ServerSocket socket : held) {
                socket.close();
            }
        }
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }

    public List<Node> nodes() {
        return nodes;
    }

    public int maxReplicas() {
        return topology == Topology.ROUTES ? nodes.size() : 1;
    }

    /** The proxy between the leaf nodes and their hub. */
    public TcpProxy proxy() {
        return proxy.orElseThrow(() -> new IllegalStateException("no proxy in the topology " + topology));
    }

    /** Shuts down all processes gracefully, and waits until they have exited. */
    public void stop() {
        nodes.forEach(Node::terminate);
        nodes.forEach(Node::awaitEnd);
    }

    /** Deletes the nodes' data. The processes must have exited. */
    public void wipe() {
        nodes.forEach(node -> deleteAll(node.directory().resolve(DATA)));
    }

    /** Starts all processes again, on their data. */
    public void startAgain() throws IOException {
        for (Node node : nodes) {
            node.start();
        }
    }

    /** The node of this name. */
    public Node node(String name) {
        return nodes.stream()
                .filter(node -> node.name().equals(name))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("no node " + name));
    }

    public Usage usage() throws IOException {
        Usage all = Usage.NONE;
        for (Node node : nodes) {
            if (node.alive()) {
                all = all.plus(Usage.of(node.pid()));
            }
        }
        return all;
    }

    /** The end of each node's log. */
    public String logTail() {
        return nodes.stream()
                .map(node -> node.name() + (node.alive() ? " logged:\n" : " has ended; it logged:\n") + node.logTail())
                .collect(Collectors.joining("\n"));
    }

    /** Kills the nodes and deletes their data. Synchronized, because the shutdown hook may call it concurrently. */
    private synchronized void end() {
        nodes.stream().filter(Node::alive).forEach(Node::kill);
        deleteAll(directory);
    }

    private static void deleteAll(Path tree) {
        if (!Files.exists(tree)) {
            return;
        }
        try (Stream<Path> files = Files.walk(tree)) {
            files.sorted(Comparator.reverseOrder()).forEach(Cluster::delete);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public void close() {
        end();
        proxy.ifPresent(TcpProxy::close);
        try {
            Runtime.getRuntime().removeShutdownHook(ender);
        } catch (IllegalStateException ending) {
            // The shutdown hook is already running.
        }
    }

    private static void delete(Path file) {
        try {
            Files.delete(file);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
