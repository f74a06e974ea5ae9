package io.tidemark.meta.bootstrap;

import io.tidemark.meta.MetaGroup;
import io.tidemark.meta.bootstrap.Announcement.Standing;
import io.tidemark.meta.bootstrap.NodeIdentity.Stage;
import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.image.Capacity;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.raft.DamagedGroupException;
import io.tidemark.raft.FeatureLevels;
import io.tidemark.raft.GroupHost;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.recovery.Fence;
import io.tidemark.stream.model.config.StoreLimits;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings this node into its cluster and keeps its node entry up to date. It carries out the decisions of {@link
 * BootstrapDecision} one step at a time, after every change and on a slow tick. Owned by the meta thread.
 */
public final class Membership {
    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
    private static final long TICK_MILLIS = 500;

    private final NodeIdentity identity;
    private Setup setup;
    private final MetaGroup meta;
    private final GroupHost host;
    private final Neighbours neighbours;
    private final ScheduledExecutorService thread;
    private final RandomGenerator random;
    private final CompletableFuture<Void> joined = new CompletableFuture<>();
    private final CompletableFuture<Void> damaged = new CompletableFuture<>();
    private boolean hosting;

    /** Whether this node's member was found to be corrupt when it started. */
    private boolean needsRefill;

    /**
     * Images before this revision are history that a wiped member replays while catching up, and must not be acted on.
     */
    private long refilledAt;

    private boolean busy;
    private boolean closed;
    private boolean isLeaving;
    private String said = "";
    private @Nullable Announcement announced;

    /**
     * The node's configuration.
     *
     * @param clustered whether there is a cluster block
     * @param configuredRoutes how many routes it names
     * @param initialMembers the exact names of the nodes that bootstrap together; empty if the routes determine them
     * @param routeAddress host:port of this node's node-to-node listener, as others reach it; empty if there is none
     * @param clientAddress host:port for clients
     * @param featureLevel the feature level that this version supports
     * @param limits the configured limits; they are published to other nodes, so they change only with the
     *     configuration
     * @param tags used for stream placement
     */
    public record Setup(
            boolean clustered,
            int configuredRoutes,
            Set<String> initialMembers,
            String routeAddress,
            String clientAddress,
            int featureLevel,
            StoreLimits limits,
            List<String> tags,
            Capacity capacity) {
        public Setup {
            tags = List.copyOf(tags);
            initialMembers = Set.copyOf(initialMembers);
        }

        /** For a node that doesn't declare its capacity. */
        public Setup(
                boolean clustered,
                int configuredRoutes,
                Set<String> initialMembers,
                String routeAddress,
                String clientAddress,
                int featureLevel,
                StoreLimits limits,
                List<String> tags) {
            this(
                    clustered,
                    configuredRoutes,
                    initialMembers,
                    routeAddress,
                    clientAddress,
                    featureLevel,
                    limits,
                    tags,
                    Capacity.UNKNOWN);
        }
    }

    public Membership(
            NodeIdentity identity,
            Setup setup,
            MetaGroup meta,
            GroupHost host,
            Neighbours neighbours,
            ScheduledExecutorService thread,
            RandomGenerator random) {
        this.identity = identity;
        this.setup = setup;
        this.meta = meta;
        this.host = host;
        this.neighbours = neighbours;
        this.thread = thread;
        this.random = random;
    }

    /**
     * Any thread. Completes when the cluster's image shows this node; fails if its meta group data is lost and there is
     * no cluster to restore it from.
     */
    public CompletableFuture<Void> start() {
        neighbours.watch(() -> thread.execute(this::step));
        meta.watch(image -> step());
        thread.scheduleWithFixedDelay(this::step, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
        return joined;
    }

    /** Any thread. The node's entry is updated to the new configuration with the next tick. */
    public void reconfigure(Setup changed) {
        thread.execute(() -> setup = changed);
    }

    /** Any thread. Announces that this node is shutting down, so that no new replica is placed on it. */
    public void leave() {
        thread.execute(() -> {
            isLeaving = true;
            announce();
        });
    }

    public void stop() {
        thread.execute(() -> closed = true);
    }

    /** Completes if the running member of a cluster turns out to be corrupt; the node's next start repairs it. */
    public CompletableFuture<Void> damaged() {
        return damaged.copy();
    }

    /** Whether this node belongs to a cluster, according to its stored identity. Any thread. */
    public boolean isMember() {
        return identity.stage() == Stage.MEMBER;
    }

    /**
     * Whether enough nodes are reachable to elect a meta leader or to bootstrap the cluster. If not, this node can't
     * make progress by itself. Any thread.
     */
    public boolean hasQuorum() {
        Set<String> reached =
                neighbours.present().stream().map(other -> other.id().node()).collect(Collectors.toSet());
        List<NodeEntry> voters = meta.image().nodes().values().stream()
                .filter(node -> node.raft().kind() == Peer.Kind.VOTER)
                .toList();
        if (voters.isEmpty()) {
            return reached.size() >= neighbours.routesToOthers();
        }
        long present = voters.stream()
                .map(NodeEntry::name)
                .filter(name ->
                        reached.contains(name) || name.equals(host.self().node()))
                .count();
        return 2 * present > voters.size();
    }

    /** A failure must not stop the ticks. */
    private void step() {
        try {
            takeStep();
        } catch (RuntimeException failed) {
            say("will be tried again: " + failed);
        }
    }

    /** The image's generation is committed, so all survivors of that recovery have stored it. */
    private void adoptFence(MetaImage image) {
        identity.fence()
                .extend(new Fence.State(
                        image.recoveries().generation(),
                        Set.of(),
                        image.recoveries().lost()));
    }

    private void takeStep() {
        if (closed) {
            return;
        }
        adoptFence(meta.image());
        if (busy) {
            return;
        }
        announce();
        BootstrapDecision.Decision decision = BootstrapDecision.decide(self(), surroundings());
        if (decision instanceof BootstrapDecision.Decision.Wait wait) {
            say("waiting " + wait.reason());
        } else if (decision instanceof BootstrapDecision.Decision.Refuse refuse) {
            say("refused: " + refuse.reason());
        } else if (decision instanceof BootstrapDecision.Decision.Grant grant) {
            identity.grant(grant.node());
            step();
        } else {
            busy = true;
            act(decision).whenCompleteAsync(this::acted, thread);
        }
    }

    private CompletableFuture<?> act(BootstrapDecision.Decision decision) {
        try {
            if (decision instanceof BootstrapDecision.Decision.BootstrapCluster) {
                return found(identity.stage() == Stage.NONE ? newClusterId() : identity.clusterId());
            }
            if (decision instanceof BootstrapDecision.Decision.Join join) {
                return join(join.clusterId());
            }
            if (decision instanceof BootstrapDecision.Decision.Abandon abandon) {
                return abandon(abandon.clusterId());
            }
            return stay();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void acted(@Nullable Object result, @Nullable Throwable failure) {
        busy = false;
        if (failure != null) {
            Throwable cause = failure.getCause() == null ? failure : failure.getCause();
            say("will be tried again: " + cause);
            if (cause instanceof DamagedGroupException && setup.clustered() && isMember()) {
                LOG.error(
                        "the metadata is damaged here, and is filled again once the other nodes agree: {}",
                        cause.getMessage());
                needsRefill = true;
            } else if (cause instanceof DamagedGroupException) {
                joined.completeExceptionally(cause);
            }
            return;
        }
        announce();
        if (identity.stage() == Stage.MEMBER
                && present(meta.image())
                && meta.image().revision() >= refilledAt) {
            joined.complete(null);
        }
    }

    /**
     * The identity is written first, so that a node that crashes during the bootstrap continues with the same cluster
     * id.
     */
    private CompletableFuture<?> found(String clusterId) {
        if (identity.stage() != Stage.FOUNDING) {
            identity.enter(Stage.FOUNDING, clusterId);
            LOG.info("founding cluster={}", clusterId);
        }
        return hosted(clusterId, List.of(new Peer(host.self(), host.address(), Peer.Kind.VOTER)))
                .thenComposeAsync(
                        started -> meta.image().clusterId().isEmpty()
                                ? meta.submit(new MetaCommand.BootstrapCluster(clusterId, entry(Peer.Kind.VOTER)))
                                : CompletableFuture.completedFuture(null),
                        thread)
                .thenAcceptAsync(
                        reply -> {
                            if (meta.image().clusterId().equals(clusterId)) {
                                identity.enter(Stage.MEMBER, clusterId);
                            }
                        },
                        thread);
    }

    private CompletableFuture<?> join(String clusterId) {
        if (identity.stage() != Stage.JOINING) {
            identity.enter(Stage.JOINING, clusterId);
            LOG.info("joining cluster={}", clusterId);
        }
        return hosted(clusterId, List.of())
                .thenComposeAsync(started -> enrolled(clusterId), thread)
                .thenAcceptAsync(
                        reply -> {
                            if (present(meta.image())) {
                                adoptFence(meta.image());
                                identity.enter(Stage.MEMBER, clusterId);
                                LOG.info("joined cluster={}", clusterId);
                            }
                        },
                        thread);
    }

    private CompletableFuture<?> abandon(String clusterId) {
        GroupId own = MetaGroup.groupId(identity.clusterId());
        LOG.info("abandoning this node's bootstrap own={} cluster={}", identity.clusterId(), clusterId);
        return meta.abandon(own)
                .thenRunAsync(
                        () -> {
                            hosting = false;
                            identity.enter(Stage.JOINING, clusterId);
                        },
                        thread);
    }

    /**
     * A member's group must be on its disk. If it is missing, it is lost, and is recreated only after the other nodes
     * have removed this member.
     */
    private CompletableFuture<?> stay() {
        String clusterId = identity.clusterId();
        GroupId group = MetaGroup.groupId(clusterId);
        if (needsRefill) {
            return refill(clusterId);
        }
        if (hosting && setup.clustered() && host.damaged().containsKey(group)) {
            damaged.complete(null);
        }
        if (!hosting && !host.onDisk().contains(group)) {
            return CompletableFuture.failedFuture(new DamagedGroupException(
                    "the meta group of cluster " + clusterId + " isn't on this node's disk any more"));
        }
        return hosted(clusterId, List.of()).thenComposeAsync(started -> enrolled(clusterId), thread);
    }

    private CompletableFuture<?> refill(String clusterId) {
        return meta.giveUp(MetaGroup.groupId(clusterId), () -> fellows(clusterId))
                .thenComposeAsync(
                        revision -> {
                            LOG.info("dropping the damaged metadata: it is restored from the other nodes");
                            needsRefill = false;
                            refilledAt = revision;
                            return hosted(clusterId, List.of());
                        },
                        thread);
    }

    private List<PeerId> fellows(String clusterId) {
        return neighbours.present().stream()
                .filter(other -> other.clusterId().equals(clusterId))
                .map(Announcement::id)
                .toList();
    }

    private CompletableFuture<?> hosted(String clusterId, List<Peer> initialMembers) {
        if (hosting) {
            return CompletableFuture.completedFuture(null);
        }
        return meta.start(MetaGroup.groupId(clusterId), initialMembers).thenRunAsync(() -> hosting = true, thread);
    }

    /** Submits this node's entry if the image shows a different one or none. */
    private CompletableFuture<?> enrolled(String clusterId) {
        NodeEntry shown = meta.image().nodes().get(host.self().node());
        NodeEntry wanted = entry(
                shown != null && shown.raft().id().equals(host.self())
                        ? shown.raft().kind()
                        : Peer.Kind.LISTENER);
        if (wanted.equals(shown) || meta.image().revision() < refilledAt) {
            return CompletableFuture.completedFuture(null);
        }
        List<PeerId> others = fellows(clusterId);
        return meta.submit(new MetaCommand.PutNode(wanted), () -> others).thenAccept(Membership::refused);
    }

    private static void refused(MetaReply reply) {
        if (reply instanceof MetaReply.Refused refused) {
            throw new IllegalStateException(
                    "the cluster refuses this node: " + refused.reason().description());
        }
    }

    private NodeEntry entry(Peer.Kind kind) {
        PeerId self = host.self();
        return new NodeEntry(
                self.node(),
                new Peer(self, host.address(), kind),
                setup.routeAddress(),
                setup.clientAddress(),
                setup.featureLevel(),
                setup.limits(),
                setup.tags(),
                setup.capacity());
    }

    private boolean present(MetaImage image) {
        NodeEntry entry = image.nodes().get(host.self().node());
        return entry != null && entry.raft().id().equals(host.self());
    }

    private BootstrapDecision.Self self() {
        return new BootstrapDecision.Self(
                identity.peer().node(), identity.stage(), identity.clusterId(), identity.grantedTo(), standing());
    }

    private BootstrapDecision.KnownNodes surroundings() {
        return new BootstrapDecision.KnownNodes(
                setup.clustered(),
                setup.configuredRoutes(),
                neighbours.routesToOthers(),
                neighbours.waitsFor(),
                setup.initialMembers(),
                List.copyOf(neighbours.present()));
    }

    private Standing standing() {
        return switch (identity.stage()) {
            case NONE, FOUNDING -> Standing.WAITING;
            case JOINING -> Standing.MEMBER;
            case MEMBER -> mayYield() ? Standing.YIELDING : Standing.MEMBER;
        };
    }

    private boolean mayYield() {
        return setup.clustered()
                && setup.initialMembers().isEmpty()
                && hosting
                && meta.image().nodes().size() == 1
                && meta.image().streams().isEmpty()
                && !meta.everHeldStream();
    }

    private void announce() {
        Announcement mine = new Announcement(
                host.self(),
                "",
                standing(),
                standing() == Standing.WAITING ? "" : identity.clusterId(),
                identity.grantedTo(),
                host.address(),
                setup.routeAddress(),
                "",
                FeatureLevels.BUILD.upTo(setup.featureLevel()),
                host.isOlderCopy(),
                identity.generation(),
                isLeaving);
        if (!mine.equals(announced)) {
            announced = mine;
            neighbours.announce(mine);
        }
    }

    private String newClusterId() {
        return new UUID(random.nextLong(), random.nextLong()).toString();
    }

    private void say(String text) {
        if (!text.equals(said)) {
            said = text;
            LOG.info("{}", text);
        }
    }
}
