package io.tidemark.meta;

import io.tidemark.meta.bootstrap.Announcement;
import io.tidemark.meta.bootstrap.Membership;
import io.tidemark.meta.bootstrap.Neighbours;
import io.tidemark.meta.bootstrap.NodeIdentity;
import io.tidemark.meta.image.Capacity;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.leader.PlacementPolicy;
import io.tidemark.meta.reconcile.Reconciler;
import io.tidemark.meta.reconcile.StreamHosting;
import io.tidemark.meta.state.MetaStateMachine;
import io.tidemark.raft.Command;
import io.tidemark.raft.Group;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.GroupListener;
import io.tidemark.raft.GroupSpec;
import io.tidemark.raft.Outcome;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.Position;
import io.tidemark.raft.UnavailableException;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.memory.MemoryStore;
import io.tidemark.stream.model.config.StoreLimits;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/** A standalone node: its meta group, membership and reconciler, on single-member groups. */
public final class SingleNode implements MetaLink, Neighbours, StreamHosting, AutoCloseable {
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    /** The nodes that count as linked; calls to them fail. */
    final Set<String> connected = ConcurrentHashMap.newKeySet();

    private final LocalHost host;
    private final MetaGroup meta;
    private final CompletableFuture<Void> joined;

    public SingleNode(Path directory, MemoryStore store, long seed) {
        this(directory, store, seed, StoreLimits.UNLIMITED);
    }

    public SingleNode(Path directory, MemoryStore store, long seed, StoreLimits limits) {
        this(directory, store, seed, limits, Capacity.UNKNOWN);
    }

    public SingleNode(Path directory, MemoryStore store, long seed, StoreLimits limits, Capacity capacity) {
        SplittableRandom random = new SplittableRandom(seed);
        NodeIdentity identity = NodeIdentity.open(directory, "n1", random);
        host = new LocalHost(identity.peer(), store);
        meta = new MetaGroup(host, this, thread, random, MetaGroup.Mode.STANDALONE, PlacementPolicy.of(1, ""));
        Membership.Setup setup =
                new Membership.Setup(false, 0, Set.of(), "", "n1:4222", 1, limits, List.of(), capacity);
        joined = new Membership(identity, setup, meta, host, this, thread, random).start();
        new Reconciler(meta, host, this, this, thread).start();
    }

    public MetaGroup meta() {
        return meta;
    }

    LocalHost host() {
        return host;
    }

    public CompletableFuture<Void> joinedCluster() {
        return joined;
    }

    /** The reconciler's actions, in order. */
    BlockingQueue<String> events() {
        return events;
    }

    @Override
    public CompletableFuture<Bytes> call(PeerId node, Bytes request) {
        return CompletableFuture.failedFuture(
                new UnavailableException(UnavailableException.Reason.UNREACHABLE, "no other nodes"));
    }

    @Override
    public Set<String> connected() {
        return connected;
    }

    @Override
    public boolean isAlive(PeerId node) {
        return false;
    }

    @Override
    public Set<String> storing() {
        return Set.of();
    }

    @Override
    public void announce(Announcement mine) {}

    @Override
    public Collection<Announcement> present() {
        return List.of();
    }

    @Override
    public int routesToOthers() {
        return 0;
    }

    @Override
    public void watch(Runnable changed) {}

    @Override
    public GroupSpec<? extends Command, ?, ?> specFor(StreamAssignment stream, List<Peer> initialMembers) {
        return new GroupSpec<>(
                stream.group(), stream.config().name(), initialMembers, new MetaStateMachine(), new SilentListener<>());
    }

    @Override
    public void started(StreamAssignment stream, Group<?, ?> group) {
        events.add("started " + stream.config().name());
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
        events.add("stopped");
    }

    @Override
    public void close() {
        thread.shutdownNow();
        host.close();
    }

    /** A listener that ignores all events. */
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
