package io.tidemark.raft.ratis;

import io.tidemark.raft.Command;
import io.tidemark.raft.DamagedGroupException;
import io.tidemark.raft.Group;
import io.tidemark.raft.GroupHost;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.GroupSpec;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.SnapshotTransport;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.UnavailableException.Reason;
import io.tidemark.raft.ratis.apply.CorruptionReportingView;
import io.tidemark.raft.ratis.apply.GroupTasks;
import io.tidemark.raft.ratis.audit.Audit;
import io.tidemark.raft.ratis.audit.ReplicaAudit;
import io.tidemark.raft.ratis.disk.Disk;
import io.tidemark.raft.ratis.disk.DiskReserve;
import io.tidemark.raft.ratis.disk.StoreFailureDetector;
import io.tidemark.raft.ratis.log.AppliedPosition;
import io.tidemark.raft.ratis.log.GroupFiles;
import io.tidemark.raft.ratis.log.RatisSettings;
import io.tidemark.raft.ratis.log.RatisVersion;
import io.tidemark.raft.ratis.log.StaleDirectoryDetector;
import io.tidemark.raft.ratis.proposal.ByteBudget;
import io.tidemark.raft.ratis.proposal.InflightLimiter;
import io.tidemark.raft.ratis.proposal.ProposalQueue;
import io.tidemark.raft.ratis.replica.FirstElection;
import io.tidemark.raft.ratis.replica.RatisCalls;
import io.tidemark.raft.ratis.snapshot.SeedInstaller;
import io.tidemark.raft.ratis.snapshot.SnapshotSender;
import io.tidemark.raft.ratis.time.ClusterClock;
import io.tidemark.raft.ratis.time.ElectionTimeout;
import io.tidemark.raft.ratis.transport.TransportConfig;
import io.tidemark.raft.recovery.RecoveryHost;
import io.tidemark.storage.CorruptException;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.Store;
import io.tidemark.storage.Table;
import io.tidemark.storage.View;
import io.tidemark.storage.runtime.DaemonThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.StateMachine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs all of a node's Raft groups on one Ratis server.
 *
 * <p>When a Ratis server is built, it opens every group directory in its storage directory, but a group's state machine
 * is known only when {@link #start} is called. The server is therefore built on an empty directory, and the storage
 * directory is set to the real one afterwards; Ratis rereads that property for each added group. As a result, each
 * group's log is also verified before Ratis sees it, and a corrupt log doesn't keep other groups from starting.
 */
public final class RatisHost implements GroupHost {
    private static final Logger LOG = LoggerFactory.getLogger(RatisHost.class);
    private static final long BYTES_IN_FLIGHT_MAX = 64 << 20;
    private static final int QUICK_THREADS = 4;

    private static final long SLOW_END_SECONDS = 5;
    private static final long DISK_WATCH_MILLIS = 250;

    /**
     * A disk snapshot of a running node is detected as a stale copy if the node kept running this long after it was
     * taken.
     */
    private static final long PROGRESS_SECONDS = 5;

    /** Limits the entries in flight across all groups; additional entries would only wait for a processor. */
    private static final int ENTRIES_PER_PROCESSOR = 2;

    /** How long an entry of a group without a quorum may delay other groups. */
    private static final long TIMEOUT_MILLIS = 100;

    private final RatisConfig config;
    private final Store store;
    private final HostTiming timing;
    private final List<Table> tables;
    private final GroupFiles files;
    private final Audit audit;
    private final SnapshotSender donor;
    private final SnapshotReceiver.Dependencies fetching;
    private final DiskReserve reserve;
    private final StaleDirectoryDetector staleDetector;
    private final VotePolicy votes;
    private final StoreFailureDetector storeWatch;
    private final CompletableFuture<Void> storeLost = new CompletableFuture<>();
    private final ByteBudget budget = new ByteBudget(BYTES_IN_FLIGHT_MAX, null);

    /** An eighth of the heap, but enough for any one command. */
    private final ByteBudget largeBudget = new ByteBudget(
            Math.max(ProposalQueue.LARGE_COMMAND_BYTES_MAX, Runtime.getRuntime().maxMemory() / 8), null);

    private final InflightLimiter limiter = new InflightLimiter(
            Math.max(
                    ProposalQueue.ENTRIES_IN_FLIGHT_MAX,
                    ENTRIES_PER_PROCESSOR * Runtime.getRuntime().availableProcessors()),
            TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS),
            System::nanoTime);
    private final Map<GroupId, RatisGroup<?, ?, ?>> groups = new ConcurrentHashMap<>();

    /** Groups that have any data on this node: a log, a marker file or content. */
    private final Set<GroupId> held = ConcurrentHashMap.newKeySet();

    /** Groups whose content may include writes that aren't durable yet. */
    private final Set<GroupId> opened = ConcurrentHashMap.newKeySet();

    /** Groups whose last start has failed. */
    private final Set<GroupId> unstartable = ConcurrentHashMap.newKeySet();

    private final ExecutorService quick =
            Executors.newFixedThreadPool(QUICK_THREADS, DaemonThreads.numbered("raft-quick"));
    private final ExecutorService slow = Executors.newCachedThreadPool(DaemonThreads.numbered("raft-slow"));

    /** Two threads, so that one can monitor the disk while the other is blocked on it. */
    private final ScheduledExecutorService upkeep =
            Executors.newScheduledThreadPool(2, DaemonThreads.numbered("raft-upkeep"));

    private final GroupTasks tasks = new GroupTasks(slow);
    private final RaftServer server;
    private final RatisCalls calls;
    private final Divisions divisions;
    private final ReplicaRecovery recovery;
    private final StoreFlusher flushes;
    private final LogPadding padding = new LogPadding();

    private final String address;

    private RatisHost(
            RatisConfig config,
            Store store,
            LongSupplier wallClockNanos,
            Supplier<SnapshotTransport> transfer,
            Disk disk)
            throws IOException {
        RatisVersion.check(RaftServer.class.getClassLoader());
        this.config = config;
        this.store = store;
        timing =
                new HostTiming(groups, new ClusterClock(wallClockNanos, System::nanoTime), new ElectionTimeout(), disk);
        tables = config.tables().stream()
                .sorted(Comparator.comparing(Table::name))
                .toList();
        files = new GroupFiles(config.directory());
        held.addAll(files.held());
        store.owners().stream().filter(GroupFiles::isGroup).map(GroupId::parse).forEach(held::add);
        audit = new Audit(
                config.self(),
                store,
                tables,
                config.directory().resolve("evidence"),
                transfer,
                config.cluster()::featureLevel);
        donor = new SnapshotSender(this::view, audit::answer, config.cluster()::extents, tables, slow);
        fetching = new SnapshotReceiver.Dependencies(
                config.self(), store, tables, config.cluster()::extents, transfer, slow, tasks);
        reserve = new DiskReserve(config.directory(), disk);
        storeWatch = new StoreFailureDetector(store, config.directory(), disk, reserve);
        staleDetector =
                new StaleDirectoryDetector(config.directory(), config.self(), config.cluster()::clusterId, slow);
        votes = new VotePolicy(groups, files, timing, reserve, staleDetector, config.cluster());
        int port = config.port() != 0 ? config.port() : files.portDrawn();
        RaftProperties properties = RatisSettings.create();
        RatisSettings.storage(properties, files.scan());
        Set<GroupId> reachable = ConcurrentHashMap.newKeySet();
        TransportConfig links = new TransportConfig(
                config.self(),
                config.listenHost(),
                port,
                config.secret(),
                config.tls(),
                reachable::contains,
                slow,
                votes,
                new FencedHandshakes(staleDetector, config.cluster()),
                timing);
        server = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(config.self().toString()))
                .setProperties(properties)
                .setParameters(links.asParameters())
                .setStateMachineRegistry(id -> machine(new GroupId(id.getUuid())))
                .build();
        RatisSettings.storage(properties, files.groups());
        server.start();
        calls = new RatisCalls(server, timing::electionMillis);
        divisions = new Divisions(calls, files, disk, slow, reachable, this::onlyHolder);
        recovery = new ReplicaRecovery(groups, divisions, files, store, tasks);
        flushes = new StoreFlusher(groups, store, new LogPurger(groups, calls, files, donor, reserve::freeBytes));

        int bound = server.getServerRpc().getInetSocketAddress().getPort();
        if (port == 0) {
            files.notePort(bound);
        }
        address = config.advertisedHost() + ":" + bound;
        upkeep.scheduleWithFixedDelay(guarded(this::upkeep), 1, 1, TimeUnit.SECONDS);
        upkeep.scheduleWithFixedDelay(
                guarded(this::watchDisks), DISK_WATCH_MILLIS, DISK_WATCH_MILLIS, TimeUnit.MILLISECONDS);
        upkeep.scheduleWithFixedDelay(guarded(limiter::tick), TIMEOUT_MILLIS, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        upkeep.scheduleWithFixedDelay(
                guarded(() -> slow.execute(this::advanceRun)), PROGRESS_SECONDS, PROGRESS_SECONDS, TimeUnit.SECONDS);
        audit.start();
        LOG.info("raft listener started peer={} address={}", config.self(), address);
    }

    /**
     * Starts the server with no groups.
     *
     * @param wallClockNanos epoch nanoseconds: see {@link #nowNanos}
     * @param transfer called when a member needs a snapshot from another member
     */
    public static RatisHost open(
            RatisConfig config, Store store, LongSupplier wallClockNanos, Supplier<SnapshotTransport> transfer) {
        return open(config, store, wallClockNanos, transfer, Disk.REAL);
    }

    /**
     * Durably marks the content of every group with a log in the directory as lost, so that none of them starts until
     * it is repaired. No host may be running on the directory.
     */
    public static void condemnAll(Path directory, String reason) throws IOException {
        GroupFiles files = new GroupFiles(directory);
        for (GroupId id : files.held()) {
            if (files.holds(id)) {
                files.noteDamage(id, reason);
            }
        }
    }

    static RatisHost open(
            RatisConfig config,
            Store store,
            LongSupplier wallClockNanos,
            Supplier<SnapshotTransport> transfer,
            Disk disk) {
        try {
            return new RatisHost(config, store, wallClockNanos, transfer, disk);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public PeerId self() {
        return config.self();
    }

    @Override
    public String address() {
        return address;
    }

    /** The audit, which compares and scrubs this node's replicas. */
    public Audit audit() {
        return audit;
    }

    /** Inspects and reconfigures the replicas of groups that have lost their majority. */
    public RecoveryHost forcedRecovery() {
        return new ForcedRecovery(groups, held, store, files, divisions, recovery, staleDetector, tasks);
    }

    GroupTasks tasks() {
        return tasks;
    }

    <C extends Command, R, E> ReplicaAudit audit(RatisGroup<C, R, E> group, GroupSpec<C, R, E> spec) {
        return audit.add(new AuditedGroup<>(group, spec, this, tasks, files.log(spec.id())));
    }

    /** Serves the snapshot requests of other nodes. */
    public SnapshotTransport.Donor donor() {
        return donor;
    }

    @Override
    public <C extends Command, R, E> CompletableFuture<Group<C, R>> start(GroupSpec<C, R, E> spec) {
        return tasks.run(spec.id(), () -> {
            try {
                Group<C, R> started = startNow(spec);
                unstartable.remove(spec.id());
                return started;
            } catch (IOException | RuntimeException | Error e) {
                unstartable.add(spec.id());
                throw e;
            }
        });
    }

    @SuppressWarnings("unchecked") // A group's id determines its state machine's types.
    private <C extends Command, R, E> Group<C, R> startNow(GroupSpec<C, R, E> spec) throws IOException {
        GroupId id = spec.id();
        RatisGroup<?, ?, ?> running = groups.get(id);
        if (running != null && !running.isDown()) {
            return (Group<C, R>) running;
        }
        stopNow(id);
        recovery.forget(id);
        RatisGroup<C, R, E> group;
        Divisions.Examined log;
        boolean fresh = !files.holds(id);
        if (fresh
                && !spec.initialMembers().isEmpty()
                && spec.initialMembers().stream().noneMatch(peer -> peer.id().equals(self()))) {
            throw new IllegalArgumentException("group " + id + ": " + self() + " isn't among its founders");
        }
        if (fresh && spec.seed() != null && !spec.initialMembers().isEmpty()) {
            SeedInstaller.plant(store, id, spec.seed());
        }
        held.add(id); // Even if the start fails.
        try {
            files.prepare(id, spec.initialMembers());
            GroupStore range = store.open(id.toString());
            AppliedPosition applied = durable(id, range);
            timing.clock().sawEntry(applied.timeNanos());
            if (fresh && applied.index() >= 0) {
                String damage = "group " + id + " has content up to " + applied.index() + ", but no log";
                files.noteDamage(id, damage); // The next start would find a log, namely the one just created.
                throw new DamagedGroupException(damage);
            }
            log = divisions.examine(id, range);
            group = new RatisGroup<>(spec, this, range);
        } catch (DamagedGroupException e) {
            throw recovery.damaged(id, spec.name(), e);
        } catch (CorruptException e) {
            throw recovery.unreadable(id, e);
        }
        if (fresh && spec.seed() == null && !spec.initialMembers().isEmpty()) {
            group.foundedEmpty();
        }
        groups.put(id, group);
        try {
            recovery.open(group, log);
        } catch (IOException | RuntimeException | Error e) {
            groups.remove(id, group);
            group.stop();
            throw e;
        }
        if (fresh) {
            FirstElection.prepare(self(), calls, slow, id, log.members());
        }
        return group;
    }

    /**
     * Ratis requires its snapshot position to be durable, so content that this process has written is flushed first.
     */
    private AppliedPosition durable(GroupId id, GroupStore range) {
        if (!opened.add(id)) {
            store.flush();
        }
        return AppliedPosition.read(range);
    }

    private Optional<Peer> onlyHolder(GroupId id) {
        return config.cluster().isOnlyHolder(id)
                ? Optional.of(new Peer(self(), address, Peer.Kind.VOTER))
                : Optional.empty();
    }

    private void watchDisks() {
        long nowNanos = System.nanoTime();
        groups.values().forEach(group -> group.watchDisk(nowNanos));
    }

    @Override
    public Optional<Group<?, ?>> find(GroupId id) {
        return Optional.ofNullable(groups.get(id));
    }

    /**
     * A summary of this node's content of a group; empty if the node has no trustworthy content. Reads the entire
     * content.
     */
    public Optional<GroupContent> content(GroupId id) {
        RatisGroup<?, ?, ?> group = running(id);
        if (group == null) {
            return Optional.empty();
        }
        try (View view = group.store().view()) {
            return Optional.of(GroupContent.of(view, tables));
        }
    }

    @Override
    public Set<GroupId> onDisk() {
        return Set.copyOf(held);
    }

    @Override
    public Map<GroupId, String> damaged() {
        return recovery.damaged();
    }

    @Override
    public Optional<List<Peer>> committedMembers(GroupId id) {
        return Optional.ofNullable(groups.get(id)).flatMap(RatisGroup::committedMembers);
    }

    @Override
    public CompletableFuture<Void> stop(GroupId id) {
        return tasks.run(id, () -> {
            stopNow(id);
            return null;
        });
    }

    private void stopNow(GroupId id) throws IOException {
        RatisGroup<?, ?, ?> group = groups.remove(id);
        if (group != null) {
            group.stop();
            divisions.close(group);
        }
    }

    @Override
    public CompletableFuture<Void> destroy(GroupId id) {
        return tasks.run(id, () -> {
            stopNow(id);
            store.destroy(id.toString());
            files.destroy(id);
            forget(id);
            return null;
        });
    }

    @Override
    public CompletableFuture<Void> leave(GroupId id) {
        return tasks.run(id, () -> {
            stopNow(id);
            if (recovery.damaged().containsKey(id) || files.isDamaged(id)) {
                audit.beforeEmptying(id, config.cluster()::extents);
            }
            files.leave(id);
            store.destroy(id.toString());
            forget(id);
            return null;
        });
    }

    private void forget(GroupId id) {
        recovery.forget(id);
        opened.remove(id);
        unstartable.remove(id);
        held.remove(id);
    }

    @Override
    public CompletableFuture<Void> changeMembers(GroupId id, List<Peer> expected, List<Peer> wanted) {
        return tasks.run(id, () -> {
                    hosted(id);
                    Peer.checkOneVoterChanges(expected, wanted);
                    return calls.changeMembers(id, expected, wanted);
                })
                .thenCompose(answer -> answer);
    }

    @Override
    public CompletableFuture<Void> transferLeadership(GroupId id, PeerId target) {
        return tasks.run(id, () -> {
                    hosted(id);
                    return calls.transferLeadership(id, target);
                })
                .thenCompose(answer -> answer);
    }

    private RatisGroup<?, ?, ?> hosted(GroupId id) {
        RatisGroup<?, ?, ?> group = groups.get(id);
        if (group == null) {
            throw new UnavailableException(Reason.NOT_HOSTED, "group " + id + " isn't running here");
        }
        return group;
    }

    /** Makes all applied entries durable, and lets the logs be purged up to them. */
    public void flush() {
        flushes.flush();
    }

    void eraseDeleted() {
        store.eraseDeleted();
    }

    /**
     * Catches every throwable, such as a failure to create a thread: the first one would silently cancel a periodic
     * task.
     */
    private static Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                LOG.error("upkeep failed", e);
            }
        };
    }

    private void upkeep() {
        try {
            reserve.check(store.isFailing());
        } catch (IOException e) {
            LOG.warn("can't keep a reserve on the disk cause={}", e.toString());
        }
        timing.clock().review();
        groups.values().forEach(RatisGroup::tick);
        recovery.tick();
        votes.noteProgress();
        if (storeWatch.isLost(System.nanoTime())) {
            storeLost.complete(null);
        }
        if (!store.isFailing()) {
            flushes.flushIfDue();
        }
        if (!isDiskFull()) {
            padding.check(groups.values(), System.nanoTime());
        }

        donor.closeForgotten();
    }

    /** Whether the disk has so little free space that new messages must be rejected. */
    public boolean isDiskFull() {
        return reserve.isFull();
    }

    /**
     * Whether the group's local member can't be started, or has stopped because of an error and hasn't caught up since.
     */
    public boolean hasFailed(GroupId id) {
        RatisGroup<?, ?, ?> group = groups.get(id);
        return unstartable.contains(id) || (group != null && group.hasFailed());
    }

    /**
     * Whether, since it was opened, the group's local member has been the leader or has applied everything that its
     * leader had committed.
     */
    public boolean hasCaughtUp(GroupId id) {
        RatisGroup<?, ?, ?> group = groups.get(id);
        return group != null && group.hasCaughtUp();
    }

    /**
     * The reason why the group's local member is unhealthy although it runs; empty if it is healthy or isn't running.
     */
    public Optional<String> trouble(GroupId id) {
        return Optional.ofNullable(groups.get(id)).flatMap(RatisGroup::trouble);
    }

    void advanceRun() {
        long beganNanos = System.nanoTime();
        staleDetector.advance();
        timing.elections().synced((System.nanoTime() - beganNanos) / 2); // Two syncs: a file and its directory.
        calls.transport().tellProgress();
    }

    @Override
    public boolean isOlderCopy() {
        return staleDetector.isOutdated();
    }

    /** Detects whether this node's directory is a stale copy. */
    public StaleDirectoryDetector staleDetector() {
        return staleDetector;
    }

    /**
     * Completes when the store rejects all writes although the disk accepts them. Only a restart of the node helps
     * then.
     */
    public CompletableFuture<Void> storeLost() {
        return storeLost.copy();
    }

    @Override
    public void close() {
        if (tasks.isClosed()) {
            return;
        }
        tasks.close();
        upkeep.shutdownNow();
        audit.close();
        votes.noteProgress();
        groups.values().forEach(RatisGroup::stop);
        try {
            new DivisionCloser(calls, groups.values()).run(slow, server::close);
        } catch (IOException e) {
            LOG.warn("raft server didn't close cleanly", e);
        }
        donor.close();
        staleDetector.close();
        slow.shutdownNow();
        quick.shutdown();
        awaitSlowTasks();
    }

    /** A repair in progress writes to the directory, which the next host may open immediately. */
    private void awaitSlowTasks() {
        try {
            if (!slow.awaitTermination(SLOW_END_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("a task hasn't ended {} s after raft was closed", SLOW_END_SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private StateMachine machine(GroupId id) {
        return hosted(id).machine();
    }

    /**
     * Null if the group isn't hosted or has no trustworthy content. A snapshot sender that finds corruption keeps
     * running and is scrubbed.
     */
    private @Nullable View view(GroupId id) {
        RatisGroup<?, ?, ?> group = running(id);
        return group == null || group.audit().hasLost()
                ? null
                : new CorruptionReportingView(group.store().view(), group.audit()::suspect);
    }

    private @Nullable RatisGroup<?, ?, ?> running(GroupId id) {
        RatisGroup<?, ?, ?> group = groups.get(id);
        return group == null || group.isDown() ? null : group;
    }

    /** Records a peer's current address: host:port of its Raft listener, or empty if it has none. */
    public void reach(PeerId peer, String address) {
        if (!address.isEmpty()) {
            calls.transport().reach(peer, address);
        }
    }

    ClusterFacts cluster() {
        return config.cluster();
    }

    RatisCalls calls() {
        return calls;
    }

    ReplicaRecovery recovery() {
        return recovery;
    }

    InflightLimiter limiter() {
        return limiter;
    }

    ByteBudget budget() {
        return budget;
    }

    ByteBudget largeBudget() {
        return largeBudget;
    }

    Executor quick() {
        return quick;
    }

    Executor slow() {
        return slow;
    }

    SnapshotReceiver.Dependencies fetching() {
        return fetching;
    }

    /**
     * The cluster time in epoch nanoseconds: this node's wall clock, unless that clock is wrong. Entries are stamped
     * with this time.
     */
    public long nowNanos() {
        return timing.clock().nowNanos();
    }

    /** False briefly after startup, until the clock, which may be wrong, has been compared with another node's. */
    boolean knowsTheTime() {
        return timing.clock().isUsable() || !calls.transport().hasPeers();
    }

    HostTiming timing() {
        return timing;
    }
}
