package io.tidemark.node;

import io.tidemark.gateway.route.RouteClient;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.node.backend.Backend;
import io.tidemark.node.backend.HostFactory;
import io.tidemark.node.backend.StoreStack;
import io.tidemark.node.config.CommandLine;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.raft.PeerId;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** A whole node in the test's JVM, for tests outside this package. */
public final class EmbeddedNode {
    private final Node node;

    public EmbeddedNode(Path configFile, HostFactory hosts) {
        CommandLine line = CommandLine.parse(new String[] {"-c", configFile.toString()});
        node = new Node(Main.read(line), () -> Main.read(line), hosts);
    }

    /** Blocks until clients can connect, or until {@link #cancelStart}. */
    public void start() {
        node.start();
    }

    public void cancelStart() {
        node.cancelStart();
    }

    /** 0 if the start was cancelled. */
    public int clientPort() {
        return node.clientPort();
    }

    public MetaImage image() {
        return store().map(store -> store.meta().image()).orElse(MetaImage.EMPTY);
    }

    /** Completes, with the reason, when the program would restart this node. Call after {@link #start}. */
    public CompletableFuture<String> needsRestart() {
        return store().orElseThrow().needsRestart();
    }

    /** Connects to a route port with this node's cluster secret. */
    public RouteClient dial(String address) {
        NodeConfig config = node.config();
        return new RouteClient(
                Backend.routeConfig(config, Objects.requireNonNull(config.cluster())),
                new PeerId("operator-" + UUID.randomUUID(), "0"),
                address);
    }

    /** Transfers leadership, then closes. */
    public void close() {
        node.close();
    }

    /** Closes without transferring leadership. */
    public void abandon() {
        node.abandon("stopped by a test", () -> {});
    }

    private Optional<StoreStack> store() {
        return Optional.ofNullable(node.backend()).flatMap(Backend::store);
    }
}
