package io.tidemark.raft.ratis;

import io.tidemark.raft.ClusterSecret;
import io.tidemark.raft.Group;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.GroupSpec;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.RaftTables;
import io.tidemark.raft.ReplicaExtent;
import io.tidemark.raft.SnapshotTransport;
import io.tidemark.raft.ratis.disk.Disk;
import io.tidemark.raft.ratis.proto.RangeRequest;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.Reads;
import io.tidemark.storage.Store;
import io.tidemark.storage.Table;
import io.tidemark.storage.memory.MemoryStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A host that can be closed and opened again; its store outlives it. */
public final class TestNode implements SnapshotTransport, ClusterFacts, AutoCloseable {
    /** The secret of nodes without credentials. */
    static final ClusterSecret OPEN = ClusterSecret.of("c", List.of(ClusterSecret.Credentials.NONE));

    private final PeerId id;
    private final Path directory;
    private final Map<PeerId, TestNode> nodes;
    private final MemoryStore store;
    private @Nullable RatisHost host;
    Register register = new Register();
    volatile Disk disk = Disk.REAL;
    volatile String clusterId = "one";
    volatile boolean isAlone;
    volatile int featureLevel;
    volatile long clockErrorNanos;
    public volatile Runnable beforeLogSync = () -> {};

    /** The highest minimum index that this node has requested from a donor. */
    volatile long minIndexAsked = -1;

    /** The store for the host's next opening; by default {@link #store()}. */
    Store opensWith;

    List<Table> tables = List.of(RaftTables.GROUP_STATE, Register.ROWS);

    final CompletableFuture<String> tooOld = new CompletableFuture<>();

    /** An upper limit on the disk's reported free space. */
    volatile long freeBytes = Long.MAX_VALUE;

    /** Whether the state machine that is started next can be opened. */
    boolean opens = true;

    /** The number of snapshot requests that will fail. */
    final AtomicInteger failures = new AtomicInteger();

    TestNode(PeerId id, Path directory, Map<PeerId, TestNode> nodes) {
        this.id = id;
        this.directory = directory.resolve(id.node());
        this.nodes = nodes;
        this.store = new MemoryStore();
        opensWith = store;
        nodes.put(id, this);
    }

    public PeerId id() {
        return id;
    }

    @Override
    public Map<Integer, ReplicaExtent> extents(Reads content) {
        return tables.contains(Ledger.INFO) ? new Ledger().extents(content) : Map.of();
    }

    Path directory() {
        return directory;
    }

    MemoryStore store() {
        return store;
    }

    public RatisHost host() {
        if (host == null) {
            throw new IllegalStateException("closed: " + id);
        }
        return host;
    }

    boolean isOpen() {
        return host != null;
    }

    Peer peer() {
        return new Peer(id, host().address(), Peer.Kind.VOTER);
    }

    TestNode open() {
        return openOn(0);
    }

    /** Opens on the given port, or on the node's own if 0. Another connection may be using that port for a moment. */
    TestNode openOn(int port) {
        RatisConfig config = new RatisConfig(directory, id, "127.0.0.1", port, "127.0.0.1", OPEN, null, tables, this);
        Await.until(() -> opens(config), () -> "port " + port + " is in use");
        return this;
    }

    private boolean opens(RatisConfig config) {
        try {
            host = RatisHost.open(
                    config,
                    opensWith,
                    () -> TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()) + clockErrorNanos,
                    () -> this,
                    new Disk() {
                        @Override
                        public void sync(Path path) throws IOException {
                            disk.sync(path);
                        }

                        @Override
                        public void beforeLogSync(Path log) {
                            beforeLogSync.run();
                        }

                        @Override
                        public long freeBytes(FileStore files) throws IOException {
                            return Math.min(freeBytes, disk.freeBytes(files));
                        }
                    });
            return true;
        } catch (UncheckedIOException e) {
            if (String.valueOf(e.getMessage()).contains("in use")) {
                return false;
            }
            throw e;
        }
    }

    public Group<Register.Put, Long> start(GroupId group, List<Peer> initialMembers) {
        register = new Register();
        register.opens = opens;
        return Await.result(host().start(new GroupSpec<>(group, "G", initialMembers, register, register)));
    }

    @SuppressWarnings("unchecked") // All test groups have the same types.
    public Group<Register.Put, Long> group(GroupId group) {
        return (Group<Register.Put, Long>) host().find(group).orElseThrow();
    }

    boolean leads(GroupId group) {
        return host != null
                && host().find(group).map(g -> g.leadership().isLeader()).orElse(false);
    }

    long count(GroupId group) {
        try (var view = group(group).localView()) {
            return Register.count(view);
        }
    }

    @Override
    public List<PeerId> reachable() {
        return nodes.values().stream()
                .filter(node -> node != this && node.isOpen())
                .map(TestNode::id)
                .toList();
    }

    @Override
    public CompletableFuture<Bytes> ask(PeerId donor, Bytes request) {
        TestNode node = nodes.get(donor);
        try {
            minIndexAsked = Math.max(
                    minIndexAsked, RangeRequest.parseFrom(request.toArray()).getMinIndex());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (failures.getAndDecrement() > 0) {
            return CompletableFuture.failedFuture(new IllegalStateException("link broken"));
        }
        return node == null || !node.isOpen()
                ? CompletableFuture.failedFuture(new IllegalStateException("unreachable"))
                : node.host().donor().answer(request);
    }

    @Override
    public void close() {
        if (host != null) {
            host.close();
            host = null;
        }
    }

    @Override
    public String clusterId() {
        return clusterId;
    }

    @Override
    public boolean isOnlyHolder(GroupId group) {
        return isAlone;
    }

    @Override
    public int featureLevel() {
        return featureLevel;
    }

    @Override
    public void needsNewerBuild(String reason) {
        tooOld.complete(reason);
    }
}
