package io.tidemark.cluster;

import io.tidemark.meta.MetaGroup;
import io.tidemark.meta.MetaLink;
import io.tidemark.meta.bootstrap.Announcement;
import io.tidemark.meta.bootstrap.Membership;
import io.tidemark.meta.bootstrap.Neighbours;
import io.tidemark.meta.bootstrap.NodeIdentity;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.leader.PlacementPolicy;
import io.tidemark.meta.reconcile.Reconciler;
import io.tidemark.meta.reconcile.StreamHosting;
import io.tidemark.meta.state.MetaStateMachine;
import io.tidemark.meta.state.MetaTables;
import io.tidemark.raft.ClusterSecret;
import io.tidemark.raft.Command;
import io.tidemark.raft.Group;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.GroupListener;
import io.tidemark.raft.GroupSpec;
import io.tidemark.raft.Outcome;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.Position;
import io.tidemark.raft.RaftTables;
import io.tidemark.raft.SnapshotTransport;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.ratis.RatisConfig;
import io.tidemark.raft.ratis.RatisHost;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.memory.MemoryStore;
import io.tidemark.stream.model.config.StoreLimits;
import io.tidemark.stream.model.config.StreamConfig;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A node with only a meta group on real Raft; its streams are Raft groups without messages. */
final class MetaNode implements MetaLink, Neighbours, SnapshotTransport, StreamHosting, AutoCloseable {
    private final String name;
    private final Path directory;
    private final MetaNetwork network;
    private final int routes;
    private final int routesToOthers;
    private final MemoryStore store;
    private final int featureLevel;
    private final List<Runnable> watchers = new CopyOnWriteArrayList<>();
    private final Set<String> hosted = new ConcurrentSkipListSet<>();
    private final ScheduledExecutorService thread;
    private final RatisHost host;
    private final MetaGroup meta;
    private final Membership membership;
    private final Reconciler reconciler;
    private final CompletableFuture<Void> joined;

    /** Starts immediately. {@code store} is the store from an earlier run of the node; null if there was none. */
    MetaNode(
            String name,
            Path directory,
            MetaNetwork network,
            int routes,
            int routesToOthers,
            @Nullable MemoryStore store) {
        this(name, directory, network, routes, routesToOthers, store, 1);
    }

    private MetaNode(
            String name,
            Path directory,
            MetaNetwork network,
            int routes,
            int routesToOthers,
            @Nullable MemoryStore store,
            int featureLevel) {
        this.featureLevel = featureLevel;
        this.name = name;
        this.directory = directory;
        this.network = network;
        this.routes = routes;
        this.routesToOthers = routesToOthers;
        this.store = store == null ? new MemoryStore() : store;
        thread = Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "meta-" + name));
        RandomGenerator random = new java.security.SecureRandom();
        NodeIdentity identity = NodeIdentity.open(directory.resolve(name), name, random);
        RatisConfig config = new RatisConfig(
                directory.resolve(name).resolve("raft"),
                identity.peer(),
                "127.0.0.1",
                0,
                "127.0.0.1",
                ClusterSecret.of("c", List.of(ClusterSecret.Credentials.NONE)),
                null,
                List.of(RaftTables.GROUP_STATE, MetaTables.META));
        host = RatisHost.open(
                config, this.store, () -> TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()), () -> this);
        meta = new MetaGroup(host, this, thread, random, MetaGroup.Mode.CLUSTERED, PlacementPolicy.of(1, ""));
        Membership.Setup setup = new Membership.Setup(
                true, routes, Set.of(), name + ":6222", name + ":4222", featureLevel, StoreLimits.UNLIMITED, List.of());
        membership = new Membership(identity, setup, meta, host, this, thread, random);
        reconciler = new Reconciler(meta, host, this, this, thread);
        network.joined(this);
        joined = membership.start();
        reconciler.start();
    }

    /** A stream configuration for these nodes. */
    static StreamConfig stream(String name, int replicas) {
        return new StreamConfig(
                name,
                "",
                List.of(name),
                StreamConfig.Retention.LIMITS,
                StreamConfig.Storage.FILE,
                replicas,
                false,
                new StreamConfig.StreamLimits(-1, -1, -1, 0, -1, -1, StreamConfig.Discard.OLD, false),
                0,
                0,
                StreamConfig.Compression.NONE,
                new StreamConfig.StreamPermissions(false, false, false, false, false, false),
                new StreamConfig.ConsumerLimits(0, 0),
                Map.of());
    }

    String name() {
        return name;
    }

    MetaGroup meta() {
        return meta;
    }

    RatisHost host() {
        return host;
    }

    CompletableFuture<Void> joinedCluster() {
        return joined;
    }

    /** Names of the streams whose groups run here. */
    Set<String> hosted() {
        return new TreeSet<>(hosted);
    }

    /** The meta group's voters as this node sees them; empty if it has no group. */
    Set<String> voters() {
        Set<String> voters = new TreeSet<>();
        meta.group()
                .ifPresent(group -> group.status().members().stream()
                        .map(member -> member.peer())
                        .filter(peer -> peer.kind() == Peer.Kind.VOTER)
                        .forEach(peer -> voters.add(peer.id().node())));
        return voters;
    }

    /** The voters according to this node's image. */
    Set<String> recordedVoters() {
        Set<String> voters = new TreeSet<>();
        meta.image().nodes().values().stream()
                .filter(node -> node.raft().kind() == Peer.Kind.VOTER)
                .forEach(node -> voters.add(node.name()));
        return voters;
    }

    void neighboursChanged() {
        watchers.forEach(Runnable::run);
        reconciler.wake();
    }

    /** Closes the nodes concurrently, because each waits for its host. */
    static void closeAll(Collection<MetaNode> nodes) {
        nodes.forEach(MetaNode::leave);
        CompletableFuture.allOf(nodes.stream()
                        .map(node -> CompletableFuture.runAsync(node::close, task -> new Thread(task).start()))
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    /** Whether a command failed only because a leader was missing or slow, so that it may be retried. */
    static boolean isNotNow(Throwable failure) {
        return failure instanceof TimeoutException
                || failure instanceof UnavailableException
                || failure.getCause() instanceof UnavailableException;
    }

    /** Restarts the node on its existing data. */
    MetaNode restarted() {
        return restartedAt(featureLevel);
    }

    /** Restarts the node as a build that supports feature levels up to this one. */
    MetaNode restartedAt(int level) {
        close();
        return new MetaNode(name, directory, network, routes, routesToOthers, store, level);
    }

    /** Restarts the node after a power cut, which loses unflushed data. */
    MetaNode restartedAfter(Runnable damage) {
        close();
        store.crash();
        damage.run();
        return new MetaNode(name, directory, network, routes, routesToOthers, store);
    }

    /** A node of the same name and configuration with an empty disk. */
    MetaNode replaced() {
        close();
        Trees.delete(directory.resolve(name));
        return new MetaNode(name, directory, network, routes, routesToOthers, null);
    }

    /** The directory of a group's Ratis files. */
    Path log(GroupId group) {
        return directory.resolve(name).resolve("raft/groups/" + group + "/current");
    }

    @Override
    public void announce(Announcement mine) {
        network.announce(name, mine);
    }

    @Override
    public Collection<Announcement> present() {
        return network.seenBy(name);
    }

    @Override
    public int routesToOthers() {
        return routesToOthers;
    }

    @Override
    public void watch(Runnable changed) {
        watchers.add(changed);
    }

    @Override
    public CompletableFuture<Bytes> call(PeerId node, Bytes request) {
        return network.ask(name, node.node(), other -> other.meta.handle(request));
    }

    @Override
    public Set<String> connected() {
        Set<String> names = new TreeSet<>();
        present().forEach(other -> names.add(other.id().node()));
        return names;
    }

    @Override
    public boolean isAlive(PeerId node) {
        return reachable().contains(node);
    }

    @Override
    public Set<String> storing() {
        return connected();
    }

    @Override
    public List<PeerId> reachable() {
        return present().stream().map(Announcement::id).toList();
    }

    @Override
    public CompletableFuture<Bytes> ask(PeerId donor, Bytes request) {
        return network.ask(name, donor.node(), other -> other.host.donor().answer(request));
    }

    @Override
    public GroupSpec<? extends Command, ?, ?> specFor(StreamAssignment stream, List<Peer> initialMembers) {
        return new GroupSpec<>(
                stream.group(), stream.config().name(), initialMembers, new MetaStateMachine(), new SilentListener<>());
    }

    @Override
    public void started(StreamAssignment stream, Group<?, ?> group) {
        hosted.add(stream.config().name());
    }

    @Override
    public CompletableFuture<?> release(GroupId former, int stream) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<?> drop(GroupId group, int stream) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<?> applied(int stream, long wantedRevision) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void stopped(GroupId group) {
        Optional<StreamAssignment> stream = meta.image().streams().values().stream()
                .filter(candidate -> candidate.group().equals(group))
                .findFirst();
        stream.ifPresentOrElse(known -> hosted.remove(known.config().name()), hosted::clear);
    }

    /** Stops everything except the node's Raft host. */
    void leave() {
        if (thread.isShutdown()) {
            return;
        }
        network.left(this);
        membership.stop();
        reconciler.stop();
        thread.shutdown();
    }

    @Override
    public void close() {
        leave();
        host.close();
    }

    /** Ignores all events, because these groups serve no clients. */
    private static final class SilentListener<R, E> implements GroupListener<R, E> {
        @Override
        public void applied(Position position, List<Outcome<R, E>> outcomes) {}

        @Override
        public void leading(long term) {}

        @Override
        public void following(long term, @Nullable PeerId leader) {}

        @Override
        public void replaced() {}

        @Override
        public void failed(Throwable cause) {}
    }
}
