package io.tidemark.node.backend;

import com.sun.management.UnixOperatingSystemMXBean;
import io.tidemark.gateway.Gateway;
import io.tidemark.gateway.OutboxReplies;
import io.tidemark.gateway.api.ApiRouter;
import io.tidemark.gateway.api.account.AccountReservations;
import io.tidemark.gateway.api.account.AccountUsage;
import io.tidemark.gateway.api.advisory.Advisories;
import io.tidemark.gateway.api.advisory.LeaderAdvisories;
import io.tidemark.gateway.api.advisory.LeaderChangeWatcher;
import io.tidemark.gateway.api.advisory.ResourceAdvisories;
import io.tidemark.gateway.api.request.ApiReplies;
import io.tidemark.gateway.api.request.ApiServices;
import io.tidemark.gateway.api.request.FreeStorage;
import io.tidemark.gateway.api.request.RequestLimit;
import io.tidemark.gateway.api.request.ServerIdentity;
import io.tidemark.gateway.api.request.StatusLine;
import io.tidemark.gateway.api.template.TemplateStreams;
import io.tidemark.gateway.route.RouteService;
import io.tidemark.gateway.route.Routes;
import io.tidemark.gateway.sourcing.NamedStreams;
import io.tidemark.gateway.sourcing.RemoteOrigins;
import io.tidemark.gateway.sourcing.SourcingConsumers;
import io.tidemark.meta.MetaGroup;
import io.tidemark.meta.MetaLink;
import io.tidemark.meta.bootstrap.Membership;
import io.tidemark.meta.bootstrap.Neighbours;
import io.tidemark.meta.bootstrap.NodeIdentity;
import io.tidemark.meta.image.Capacity;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.leader.PlacementPolicy;
import io.tidemark.meta.leader.Takeover;
import io.tidemark.meta.reconcile.Reconciler;
import io.tidemark.meta.recovery.ClusterRecovery;
import io.tidemark.meta.recovery.PendingRecoveries;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.process.NodeFacts;
import io.tidemark.raft.Group;
import io.tidemark.raft.Leadership;
import io.tidemark.raft.ratis.RatisHost;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.rocks.RocksStore;
import io.tidemark.storage.runtime.DaemonThreads;
import io.tidemark.storage.runtime.MemoryErrors;
import io.tidemark.stream.FollowerReads;
import io.tidemark.stream.GroupRuntime;
import io.tidemark.stream.ReplicaUsage;
import io.tidemark.stream.RoutedStreamClient;
import io.tidemark.stream.StreamClient;
import io.tidemark.stream.StreamGroups;
import io.tidemark.stream.command.StreamCodec;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.model.config.ServerLimits;
import io.tidemark.stream.model.config.StoreLimits;
import io.tidemark.stream.port.LeaderLink;
import java.lang.management.ManagementFactory;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The JetStream side of a node: the store, the Raft groups on it, and the loops that reconcile them with the meta
 * group's desired state. Fully constructed by {@link #open} and started by {@link #start}.
 */
public final class StoreStack implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreStack.class);
    private static final int STREAM_THREADS = Math.max(2, Runtime.getRuntime().availableProcessors());
    /** How long consumer leaders may take to record their progress before they step down. */
    private static final Duration RETIREMENT = Duration.ofSeconds(2);

    private static final int RAFT_PORT_DISTANCE = 1000;

    private static final Duration HELD_WITHIN = Duration.ofSeconds(2);
    /** The timeout for requests from one stream to another. */
    private static final Duration OTHERS_DEADLINE = Duration.ofSeconds(5);

    private final ScheduledExecutorService metaThread = MemoryErrors.reportingScheduler(DaemonThreads.numbered("meta"));
    private final ScheduledExecutorService timer = MemoryErrors.reportingScheduler(DaemonThreads.numbered("timer"));
    private final ExecutorService streamThreads =
            Executors.newFixedThreadPool(STREAM_THREADS, DaemonThreads.numbered("streams"));
    private final ExecutorService recoveryThreads = Executors.newCachedThreadPool(DaemonThreads.numbered("recovery"));
    private final CompletableFuture<String> declaredLost = new CompletableFuture<>();
    private volatile NodeConfig config;
    private final ConfiguredAccounts accounts;
    private final StoreDirectory directory;
    private final RocksStore store;
    private final RatisHost host;
    private final ShutdownLeadershipTransfer handOver = new ShutdownLeadershipTransfer();
    private final MetaGroup meta;
    private final StreamGroups groups;
    private final FollowerReads client;
    private final ApiRouter api;
    private final TemplateSetup templates;
    private final Membership membership;
    private final Reconciler reconciler;
    private final ReplicaHealth health;
    private volatile boolean joined;

    /**
     * The dependencies of the stack.
     *
     * @param routes null if no cluster is configured
     */
    record Dependencies(
            NodeConfig config,
            NodeFacts facts,
            Gateway gateway,
            NodeIdentity identity,
            NodeAddresses addresses,
            @Nullable Routes routes) {}

    static StoreStack open(Dependencies around, HostFactory hosts) {
        return new StoreStack(around, hosts);
    }

    private StoreStack(Dependencies around, HostFactory hosts) {
        config = around.config();
        accounts = new ConfiguredAccounts(config, serverLimits(), around.gateway()::account);
        Routes routes = around.routes();
        Gateway gateway = around.gateway();
        StandaloneNode alone = new StandaloneNode();
        SecureRandom random = new SecureRandom();

        directory = new StoreDirectory(config.jetStream().storeDirectory());
        store = directory.open(routes != null);
        host = hosts.open(
                new RaftSetup(around, () -> meta().image()).config(directory.logs()),
                store,
                StoreStack::wallNanos,
                () -> routes == null ? alone : routes);
        LongSupplier wallNanos = host::nowNanos;
        MetaLink metaLink = routes == null ? alone : routes.metaLink();
        meta = new MetaGroup(
                host,
                metaLink,
                metaThread,
                random,
                routes == null ? MetaGroup.Mode.STANDALONE : MetaGroup.Mode.CLUSTERED,
                PlacementPolicy.of(
                        Runtime.getRuntime().availableProcessors(),
                        routes == null ? "" : config.jetStream().uniqueTag()));

        meta.setAccountBudgets(AccountReservations.of(accounts));
        ServerIdentity server = new ServerIdentity(
                around.facts().serverName(),
                around.facts().serverId(),
                config.client().host(),
                clusterName(),
                config.jetStream().domain());
        OutboxReplies replies = new OutboxReplies(gateway.outbox());
        Advisories advisories = new Advisories(replies, server, wallNanos);
        AccountUsage stores = new AccountUsage(
                accounts,
                meta::image,
                this::held,
                routes == null
                        ? account -> CompletableFuture.completedFuture(List.of())
                        : account -> routes.askAll(RouteService.Kind.HELD, account, HELD_WITHIN),
                System::nanoTime);
        NamedStreams others = new NamedStreams(
                meta::image, gateway.router(), config.jetStream().domain(), this::askLeader);
        RemoteOrigins remotes = new RemoteOrigins(
                meta::image, gateway.router(), config.jetStream().domain(), timer);
        SourcingConsumers origins = new SourcingConsumers(
                others, remotes, meta, serverLimits(), config.jetStream().domain());
        meta.watch(origins::update);
        GroupRuntime runtime = new GroupRuntime(
                streamThreads,
                timer,
                System::nanoTime,
                wallNanos,
                random::nextLong,
                gateway.outbox(),
                advisories,
                new InactiveConsumerRemoval(meta, advisories::consumerDeleted),
                origins,
                others);
        groups = new StreamGroups(
                runtime,
                new StoreLimits(around.facts().maxMemory(), around.facts().maxStorage()),
                host::isDiskFull,
                stores);
        LeaderLink leaderLink = routes == null ? alone : routes;
        RoutedStreamClient routed =
                new RoutedStreamClient(host.self(), groups, leaderLink, new DesiredPlacements(meta.client()), timer);
        client = new FollowerReads(host.self().node(), routed, groups::followed, runtime);

        RequestLimit requests = new RequestLimit(config.jetStream().maxRequests());
        api = new ApiRouter(
                new ApiServices(
                        meta.client(),
                        client,
                        replies,
                        accounts,
                        server,
                        wallNanos,
                        directory.scratch(),
                        (account, stream) ->
                                new FreeStorage.Free(stores.room(account, stream), groups.room(stream.storage())),
                        config.jetStream().strict()),
                requests);
        LeaderAdvisories leaders =
                new LeaderAdvisories(replies, server, config.authorization().systemAccount(), wallNanos);
        if (routes != null) {
            serveRecovery(routes, around.identity(), leaders, random);
        }
        gateway.serve(api);
        ResourceAdvisories shortages =
                new ResourceAdvisories(advisories, config.authorization().systemAccount(), host::isDiskFull, requests);
        long every = ResourceAdvisories.LOOK_EVERY.toNanos();
        metaThread.scheduleWithFixedDelay(shortages::tick, every, every, TimeUnit.NANOSECONDS);
        if (routes != null) {
            serve(routes, stores);
            tellOfLeaders(metaLink, leaders);
            routes.watch(() -> endPulls(routed.orphanedPulls(routes.connected()), replies));
            routes.watch(() -> handOver.linked(routes.connected()));
            routes.admit(node -> node.refusalAt(meta.image().featureLevel()).or(() -> meta.refuseLink(node.id())));
            routes.watch(() -> routes.present().forEach(node -> host.reach(node.id(), node.raftAddress())));
            meta.watch(image -> routes.members(routeAddresses(image)));
        }
        Neighbours neighbours = routes == null ? alone : routes;
        membership = new Membership(
                around.identity(), setup(around.addresses()), meta, host, neighbours, metaThread, random);
        reconciler = new Reconciler(meta, host, metaLink, new HostedStreams(groups, meta), metaThread);
        health = new ReplicaHealth(host, meta);
        meta.handOvers().retireBy(group -> groups.prepareStepDown(group, RETIREMENT));
        DesiredStreams desired = new DesiredStreams(groups);
        meta.watch(image -> {
            gateway.streams().update(image);
            desired.update(image);
            stores.update(image);
        });
        neighbours.watch(reconciler::wake);
        templates = new TemplateSetup(
                api.templates(),
                new TemplateStreams(meta.client(), accounts, api.templates(), advisories, streamThreads),
                gateway.streams(),
                metaThread);
        templates.configure(config.templates());
        templates.start(meta, client, host);
    }

    private void serveRecovery(Routes routes, NodeIdentity identity, LeaderAdvisories advisories, SecureRandom random) {
        RecoverySetup setup = new RecoverySetup(routes);
        ClusterRecovery recovery =
                new ClusterRecovery(meta, identity, host.forcedRecovery(), setup, setup, recoveryThreads, random);
        routes.serve(RouteService.Kind.RECOVERY, recovery::handle);
        routes.fence(identity.fence()::state);
        routes.declaredLost().thenRun(() -> declaredLost.complete(directory.noteDeclaredLost()));
        api.recoverWith(recovery::run);
        recovery.start(metaThread);
        new PendingRecoveries(meta, host, host.forcedRecovery(), advisories::recovered, metaThread).start();
    }

    private void tellOfLeaders(MetaLink link, LeaderAdvisories advisories) {
        LeaderChangeWatcher news = new LeaderChangeWatcher(
                host.self(), id -> host.find(id).map(Group::status), link::isAlive, advisories, System::nanoTime);
        meta.watch(news::update);
        groups.watchLeaders((stream, leader) -> metaThread.execute(() -> news.leads(stream, leader == null)));
        meta.watchLeadership(() -> meta.group().map(Group::status).ifPresent(news::metaLed));
        long every = LeaderChangeWatcher.LOOK_EVERY.toNanos();
        metaThread.scheduleWithFixedDelay(news::tick, every, every, TimeUnit.NANOSECONDS);
    }

    /** Sends a leadership change status to local clients whose pull requests were waiting at a leader that is gone. */
    private void endPulls(List<StreamRequest.Pull> orphans, ApiReplies replies) {
        for (StreamRequest.Pull pull : orphans) {
            meta.image().stream(pull.stream())
                    .ifPresent(stream -> replies.reply(
                            stream.account(), pull.reply(), StatusLine.LEADERSHIP_CHANGE.headers(), Bytes.EMPTY));
        }
    }

    private Map<String, String> routeAddresses(MetaImage image) {
        Map<String, String> addresses = new HashMap<>();
        image.nodes().values().stream()
                .filter(node -> !node.name().equals(host.self().node())
                        && !node.routeAddress().isEmpty())
                .forEach(node -> addresses.put(node.name(), node.routeAddress()));
        return addresses;
    }

    private Optional<ReplicaUsage> held(int stream) {
        return groups.held(stream);
    }

    private void serve(Routes routes, AccountUsage stores) {
        routes.serve(RouteService.Kind.META, meta::handle);
        routes.serve(
                RouteService.Kind.STREAM,
                request -> groups.handle(StreamCodec.decodeRequest(request)).thenApply(StreamCodec::encode));
        routes.serve(RouteService.Kind.RANGE, host.donor()::answer);
        routes.serve(
                RouteService.Kind.HELD,
                account -> CompletableFuture.supplyAsync(() -> stores.answer(account), streamThreads));
    }

    /** Joins the cluster, then starts the groups assigned to this node. */
    void start() {
        membership.start().whenComplete((done, failure) -> {
            if (failure == null) {
                reconciler.start();
                awaitNewestImage();
            } else {
                LOG.error("this node can't take part in its cluster: {}", failure.toString());
            }
        });
    }

    /**
     * The persisted meta image may be stale, so the node counts as joined only once its image has caught up with the
     * leader's.
     */
    private void awaitNewestImage() {
        meta.caughtUp().whenComplete((revision, failure) -> {
            if (failure == null) {
                health.joined();
                joined = true;
                metaThread.scheduleWithFixedDelay(health::reviewOutdated, 1, 1, TimeUnit.SECONDS);
            } else if (!metaThread.isShutdown()) {
                awaitNewestImage();
            }
        });
    }

    public ReplicaHealth health() {
        return health;
    }

    public RatisHost host() {
        return host;
    }

    public MetaGroup meta() {
        return meta;
    }

    StreamClient client() {
        return client;
    }

    ApiRouter api() {
        return api;
    }

    /** True if this node has caught up with the meta group since startup, and that group has a leader. */
    public boolean isLed() {
        return joined && meta.leader() != null;
    }

    /** Completes, with the reason, when the node can recover only by restarting. */
    public CompletableFuture<String> needsRestart() {
        return host.storeLost()
                .thenApply(lost -> "The store takes nothing any more, though the disk does")
                .applyToEither(membership.damaged().thenApply(found -> "The metadata is damaged"), reason -> reason);
    }

    /** Completes, with a message for the operator, when the node must stop because it was declared lost. */
    public CompletableFuture<String> declaredLost() {
        return declaredLost.copy();
    }

    /** The disk's problem; empty if there is none. */
    public Optional<String> diskTrouble() {
        if (host.isDiskFull()) {
            return Optional.of("the disk is nearly full");
        }
        return store.isFailing() ? Optional.of("writes to the store fail") : Optional.empty();
    }

    /**
     * Describes what is still needed to serve clients; empty if nothing, or if only the return of other nodes can help.
     */
    String missing() {
        if (declaredLost.isDone()) {
            return "";
        }
        if (membership.isMember() && meta.group().isEmpty()) {
            return "what this node remembers of its cluster";
        }
        if (!membership.hasQuorum()) {
            return "";
        }
        if (!joined) {
            return "the leader of the meta group";
        }
        List<String> leaderless = leaderless();
        return leaderless.isEmpty()
                ? ""
                : "the leaders of " + leaderless.size() + " groups of streams, " + leaderless.get(0);
    }

    /**
     * The name of the first stream of each group whose local replica doesn't know a leader yet, except groups that
     * can't run.
     */
    private List<String> leaderless() {
        List<String> names = new ArrayList<>();
        for (Collection<StreamAssignment> group : meta.image().streams().groups()) {
            StreamAssignment stream = group.iterator().next();
            boolean isExpected = stream.peers().contains(host.self())
                    && !stream.replicas().isRecovering(host.self())
                    && !stream.replicas().hasLostMajority()
                    && !host.damaged().containsKey(stream.group());
            if (isExpected && !hasLeader(host.find(stream.group()))) {
                names.add(stream.config().name());
            }
        }
        return names;
    }

    private static boolean hasLeader(Optional<Group<?, ?>> replica) {
        Leadership known = replica.map(Group::leadership).orElse(null);
        return known != null
                && (known.isLeader() || known.role() == Leadership.Role.FOLLOWER && known.leader() != null);
    }

    /**
     * Stops serving consumers while their clients can still be notified, records their progress, and transfers this
     * node's leaderships.
     */
    void leave() {
        membership.leave();
        CompletableFuture.allOf(client.leave(RETIREMENT), groups.prepareStepDown(RETIREMENT))
                .join();
        handOver.of(host);
    }

    /** Stops this node's members of all groups. Further requests from other nodes are rejected. */
    public void stop() {
        reconciler.stop();
        membership.stop();
        recoveryThreads.shutdownNow();
        host.close();
    }

    /** Call after {@link #stop}, once no more requests can arrive from other nodes. */
    @Override
    public void close() {
        for (ExecutorService executor : List.of(metaThread, timer, streamThreads)) {
            executor.shutdownNow();
        }
        try {
            store.close();
        } finally {
            if (store.isDamaged() && isReplaceable()) {
                directory.setAside("a compaction has met damaged bytes");
            }
        }
    }

    /**
     * Whether other nodes hold everything that this node holds. A damaged store with the only copy of a stream stays in
     * place, because it can still be read.
     */
    private boolean isReplaceable() {
        return joined && Takeover.isDispensable(meta.image(), host.self());
    }

    private Membership.Setup setup(NodeAddresses addresses) {
        NodeConfig.Cluster cluster = config.cluster();
        return new Membership.Setup(
                cluster != null,
                cluster == null ? 0 : cluster.routes().size(),
                cluster == null ? Set.of() : Set.copyOf(cluster.initialMembers()),
                addresses.route(),
                addresses.clients(config, config.client().port()),
                Backend.FEATURE_LEVEL,
                configuredLimits(),
                config.jetStream().tags(),
                capacity());
    }

    /** Applies the accounts, templates, limits and tags of a reloaded configuration. */
    void reload(NodeConfig next, NodeFacts facts, NodeAddresses addresses) {
        config = next;
        accounts.update(next);
        templates.configure(next.templates());
        groups.limits(facts.storeLimits(next.jetStream()));
        membership.reconfigure(setup(addresses));
    }

    public ConfiguredAccounts accounts() {
        return accounts;
    }

    private ServerLimits serverLimits() {
        NodeConfig.JetStream jetStream = config.jetStream();
        return new ServerLimits(
                Math.max(0, jetStream.maxAckPending()),
                Math.max(0, jetStream.maxRequestBatch()),
                jetStream.duplicateWindow().toNanos(),
                clusterName(),
                ServerLimits.AccountLimits.NONE);
    }

    /** Counts an unset limit as unlimited, because its default depends on the machine and varies. */
    private StoreLimits configuredLimits() {
        NodeConfig.JetStream jetStream = config.jetStream();
        return new StoreLimits(
                jetStream.maxMemory() < 0 ? Long.MAX_VALUE : jetStream.maxMemory(),
                jetStream.maxFile() < 0 ? Long.MAX_VALUE : jetStream.maxFile());
    }

    private String clusterName() {
        NodeConfig.Cluster cluster = config.cluster();
        return cluster == null ? "" : cluster.name();
    }

    private static Capacity capacity() {
        long descriptors = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : -1;
        Runtime runtime = Runtime.getRuntime();
        return Capacity.of(
                runtime.availableProcessors(), runtime.maxMemory(), descriptors < 0 ? Long.MAX_VALUE : descriptors);
    }

    /** The port of the Raft listener; 0 for a random port. */
    public static int raftPort(NodeConfig.Cluster cluster) {
        if (cluster.raftPort() > 0) {
            return cluster.raftPort();
        }
        return cluster.listen().port() > 0 ? cluster.listen().port() + RAFT_PORT_DISTANCE : 0;
    }

    private CompletableFuture<StreamResponse> askLeader(StreamRequest request) {
        return client.ask(request, OTHERS_DEADLINE);
    }

    private static long wallNanos() {
        Instant now = Instant.now();
        return now.getEpochSecond() * 1_000_000_000L + now.getNano();
    }
}
