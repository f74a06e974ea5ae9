package io.tidemark.cluster.seeded;

import io.tidemark.cluster.Trees;
import io.tidemark.gateway.route.RouteClient;
import io.tidemark.gateway.route.RouteService;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.recovery.ClusterRecovery;
import io.tidemark.meta.recovery.proto.RecoveryProto.Report;
import io.tidemark.meta.recovery.proto.RecoveryProto.Request;
import io.tidemark.node.EmbeddedNode;
import io.tidemark.node.process.StartException;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.SnapshotTransport;
import io.tidemark.raft.ratis.HostAccess;
import io.tidemark.raft.ratis.RatisConfig;
import io.tidemark.raft.ratis.RatisHost;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.logging.log4j.LogManager;
import org.apache.ratis.server.RaftServer.Division;
import org.jspecify.annotations.Nullable;

/** One node, across its restarts. The schedule's thread starts and stops it; any thread may inspect it. */
final class SeededNode {
    private static final long STOP_MILLIS = 60_000;

    private final int number;
    private final Path directory;
    private final Network network;
    private final Verdict verdict;
    private final FaultyDisk disk = new FaultyDisk();
    private volatile Deadline transfersFail = Deadline.PASSED;
    private volatile @Nullable EmbeddedNode node;
    private volatile @Nullable RatisHost host;
    private volatile @Nullable Client client;
    private volatile @Nullable String restartReason;
    private @Nullable Thread starting;

    SeededNode(int number, Path parent, Network network, Verdict verdict) {
        this.number = number;
        this.network = network;
        this.verdict = verdict;
        directory = parent.resolve(name());
    }

    String name() {
        return "n" + number;
    }

    FaultyDisk disk() {
        return disk;
    }

    /** True from start until stop, whether or not the node serves yet. */
    boolean isRunning() {
        return node != null;
    }

    Optional<RatisHost> host() {
        return Optional.ofNullable(host);
    }

    /** Empty until the node accepts clients. */
    Optional<Client> client() {
        return Optional.ofNullable(client);
    }

    MetaImage image() {
        return Optional.ofNullable(node).map(EmbeddedNode::image).orElse(MetaImage.EMPTY);
    }

    Map<GroupId, Division> divisions() {
        Map<GroupId, Division> divisions = new HashMap<>();
        host().ifPresent(open -> open.onDisk()
                .forEach(group ->
                        HostAccess.division(open, group).ifPresent(division -> divisions.put(group, division))));
        return divisions;
    }

    /** Doesn't wait. Does nothing if the node runs. */
    void start() throws IOException {
        if (isRunning()) {
            return;
        }
        Path config = Files.writeString(directory.resolveSibling(name() + ".conf"), config());
        EmbeddedNode started = new EmbeddedNode(config, this::openHost);
        node = started;
        starting = verdict.spawn("start-" + name(), () -> {
            try {
                started.start();
                started.needsRestart().thenAccept(reason -> restartReason = reason);
                client = started.clientPort() == 0 ? null : new Client(started.clientPort());
            } catch (IOException | InterruptedException | RuntimeException e) {
                verdict.violated(Invariant.NODES_START_AND_STOP, name() + " didn't start", e);
            }
        });
    }

    /** Starts the stopped node on a thread that expects it to give up. The monitors don't see it. */
    Thread startAsLost() {
        return verdict.spawn("lost-" + name(), () -> {
            EmbeddedNode lost = new EmbeddedNode(
                    directory.resolveSibling(name() + ".conf"),
                    (config, store, clock, transfer) ->
                            HostAccess.open(config, Network.relayHost(number), store, clock, transfer, disk));
            try {
                lost.start();
                verdict.violated(Invariant.LOST_NODES_STAY_OUT, name() + " accepts clients");
            } catch (StartException refused) {
                if (!String.valueOf(refused.getMessage()).contains("declared lost")) {
                    verdict.violated(Invariant.LOST_NODES_STAY_OUT, name() + " doesn't say why it stops", refused);
                }
            } finally {
                lost.abandon();
            }
        });
    }

    /** Sends the request as {@code tidemark recover} does. A failure is an error in the report. */
    CompletableFuture<Report> recover(Request request) {
        RouteClient route = Objects.requireNonNull(node).dial(network.routeAddress(number));
        return route.accepted()
                .thenCompose(accepted -> route.call(RouteService.Kind.RECOVERY, ClusterRecovery.encode(request)))
                .thenApply(ClusterRecovery::decodeReport)
                .exceptionally(failure ->
                        Report.newBuilder().setError(failure.toString()).build())
                .whenCompleteAsync((report, failure) -> route.close());
    }

    /** Does nothing if the node is stopped. */
    void stop(boolean handsOver) throws InterruptedException {
        EmbeddedNode running = node;
        Thread start = starting;
        if (running == null || start == null) {
            return;
        }
        running.cancelStart();
        Thread stopping = verdict.spawn("stop-" + name(), () -> {
            try {
                start.join();
                close(running, handsOver);
            } catch (InterruptedException | RuntimeException e) {
                verdict.violated(Invariant.NODES_START_AND_STOP, name() + " didn't stop", e);
            }
        });
        stopping.join(STOP_MILLIS);
        if (stopping.isAlive()) {
            verdict.violated(Invariant.NODES_START_AND_STOP, name() + " hangs in its stop");
        }
        node = null;
        restartReason = null;
    }

    private void close(EmbeddedNode running, boolean handsOver) throws InterruptedException {
        Client connected = client;
        synchronized (this) {
            host = null;
            client = null;
        }
        if (handsOver) {
            running.close();
        } else {
            running.abandon();
        }
        if (connected != null) {
            connected.close();
        }
    }

    /** Restarts the node if it has requested that, as the real program does. */
    void restartIfAsked() throws IOException, InterruptedException {
        if (restartReason != null) {
            LogManager.getLogger(SeededNode.class).info("{} restarts: {}", name(), restartReason);
            stop(true);
            start();
        }
    }

    /** Flushes the store, which lets the logs be purged. */
    synchronized void flush() {
        host().ifPresent(RatisHost::flush);
    }

    void blockVoteFiles() throws IOException {
        for (Division division : divisions().values()) {
            disk.blockVoteFile(
                    division.getRaftStorage().getStorageDir().getCurrentDir().toPath());
        }
    }

    /** Makes this node's snapshot transfers fail, as if its routes were down. */
    void failTransfers(Deadline until) {
        transfersFail = until;
    }

    void heal() throws IOException {
        transfersFail = Deadline.PASSED;
        disk.heal();
    }

    /** Call while the node is stopped. */
    void wipe() {
        Trees.delete(directory);
        if (hasCopy()) {
            Trees.delete(copy());
        }
    }

    boolean hasCopy() {
        return Files.exists(copy());
    }

    /** Call while the node is stopped. */
    void takeCopy() throws IOException {
        if (hasCopy()) {
            Trees.delete(copy());
        }
        Trees.copy(directory, copy());
    }

    /** Call while the node is stopped. */
    void restoreCopy() throws IOException {
        Trees.delete(directory);
        Files.move(copy(), directory);
    }

    private Path copy() {
        return directory.resolveSibling(name() + ".copy");
    }

    private RatisHost openHost(
            RatisConfig config, Store store, LongSupplier wallClockNanos, Supplier<SnapshotTransport> transfer) {
        network.register(config.self(), number);
        RatisHost opened = HostAccess.open(
                config, Network.relayHost(number), store, wallClockNanos, () -> faulty(transfer.get()), disk);
        host = opened;
        return opened;
    }

    private SnapshotTransport faulty(SnapshotTransport real) {
        return new SnapshotTransport() {
            @Override
            public List<PeerId> reachable() {
                return transfersFail.isAhead() ? List.of() : real.reachable();
            }

            @Override
            public CompletableFuture<Bytes> ask(PeerId donor, Bytes request) {
                return transfersFail.isAhead()
                        ? CompletableFuture.failedFuture(new IOException("injected failure of a transfer"))
                        : real.ask(donor, request);
            }
        };
    }

    private String config() {
        String routes = IntStream.rangeClosed(1, network.nodes())
                .mapToObj(other -> "\"nats://" + network.routeAddress(other) + "\"")
                .collect(Collectors.joining(", "));
        return """
                server_name: %s
                listen: "127.0.0.1:-1"
                max_payload: 16MB
                jetstream { store_dir: "%s" }
                cluster { name: seeded, listen: "%s", raft_port: %d, routes: [%s] }
                """.formatted(name(), directory, network.routeAddress(number), network.raftPort(number), routes);
    }
}
