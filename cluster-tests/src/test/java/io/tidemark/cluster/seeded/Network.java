package io.tidemark.cluster.seeded;

import io.tidemark.cluster.seeded.Link.Direction;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.ratis.transport.HandshakeListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Puts a relay in front of each node's Raft port. Node n listens on 127.0.2.n and advertises 127.0.3.n, where its relay
 * listens on the same port. Nodes are numbered from 1.
 */
final class Network implements AutoCloseable {
    /** The connections that one node dials to another. */
    record Pair(int from, int to) {
        @Override
        public String toString() {
            return "n" + from + ">n" + to;
        }
    }

    private final int latencyMillis;
    private final Verdict verdict;
    private final Consumer<Frame> observer;
    private final List<ServerSocket> relays = new ArrayList<>();

    /**
     * These sockets never accept. They keep the kernel from giving a route port to a wildcard listener while its node
     * is stopped.
     */
    private final List<ServerSocket> routePorts = new ArrayList<>();

    private final Map<Pair, Link> links = new ConcurrentHashMap<>();
    private final Map<Long, Integer> nodesByDigest = new ConcurrentHashMap<>();

    /** @param observer sees each request, on the relay's threads */
    Network(int nodes, int latencyMillis, Verdict verdict, Consumer<Frame> observer) throws IOException {
        this.latencyMillis = latencyMillis;
        this.verdict = verdict;
        this.observer = observer;
        for (int node = 1; node <= nodes; node++) {
            InetAddress address = InetAddress.getByName(relayHost(node));
            ServerSocket relay = new ServerSocket(0, 0, address);
            relays.add(relay);
            routePorts.add(new ServerSocket(0, 0, address));
            int target = node;
            verdict.spawn("relay-n" + node, () -> accept(relay, target));
        }
    }

    static String listenHost(int node) {
        return "127.0.2." + node;
    }

    static String relayHost(int node) {
        return "127.0.3." + node;
    }

    int nodes() {
        return relays.size();
    }

    int raftPort(int node) {
        return relays.get(node - 1).getLocalPort();
    }

    String routeAddress(int node) {
        return listenHost(node) + ":" + routePorts.get(node - 1).getLocalPort();
    }

    /** Call before the peer dials: the relay recognises the peer by its handshake. */
    void register(PeerId peer, int node) {
        nodesByDigest.put(HandshakeListener.digest(peer.toString()), node);
    }

    Link link(Pair pair) {
        return links.computeIfAbsent(pair, unused -> new Link());
    }

    void heal() {
        links.values().forEach(Link::heal);
    }

    private void accept(ServerSocket relay, int node) {
        try {
            while (true) {
                connect(relay.accept(), node, relay.getLocalPort());
            }
        } catch (IOException e) {
            if (!relay.isClosed()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void connect(Socket dialler, int node, int port) throws IOException {
        Socket listener;
        try {
            listener = new Socket(InetAddress.getByName(listenHost(node)), port);
        } catch (IOException nodeIsDown) {
            dialler.close();
            return;
        }
        RelayedConnection connection =
                new RelayedConnection(dialler, listener, latencyMillis, request -> inspect(request, node));
        verdict.spawn("requests-to-n" + node, () -> connection.copy(Direction.REQUESTS));
        verdict.spawn("answers-of-n" + node, () -> connection.copy(Direction.ANSWERS));
    }

    private Optional<Link> inspect(Frame request, int to) {
        observer.accept(request);
        return nodesByDigest.entrySet().stream()
                .filter(peer -> peer.getValue() != to && request.introduces(peer.getKey()))
                .findFirst()
                .map(peer -> link(new Pair(peer.getValue(), to)));
    }

    @Override
    public void close() throws IOException {
        for (int i = 0; i < relays.size(); i++) {
            relays.get(i).close();
            routePorts.get(i).close();
        }
        links.values().forEach(Link::end);
    }
}
