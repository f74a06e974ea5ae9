package io.tidemark.cluster.simulation;

import static io.tidemark.cluster.simulation.Timeline.MILLISECOND;

import io.tidemark.meta.MetaGroup;
import io.tidemark.meta.MetaLink;
import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.leader.PlacementPolicy;
import io.tidemark.meta.reconcile.Reconciler;
import io.tidemark.node.backend.DesiredStreams;
import io.tidemark.node.backend.HostedStreams;
import io.tidemark.node.backend.InactiveConsumerRemoval;
import io.tidemark.raft.FeatureLevels;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.StreamGroups;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.model.config.StoreLimits;
import io.tidemark.stream.port.Outbox;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Runs a cluster node without its gateway: the meta group, its reconciler and the streams' groups. All nodes bootstrap
 * the cluster together; a node whose disk was lost joins it.
 */
final class ClusterMember implements Program, StreamHost, MetaLink {
    static final String CLUSTER = "00000000-0000-0001-0000-000000000001";
    static final GroupId META = MetaGroup.groupId(CLUSTER);

    /** So few groups that the third stream shares one. */
    private static final PlacementPolicy POLICY = new PlacementPolicy(2, "");

    private static final long ENROL_NANOS = 300 * MILLISECOND;

    private final SimulatedNode node;
    private final SimulatedCluster cluster;
    private final List<ClusterMember> members;
    private final Outbox outbox;
    private final Map<Integer, ClientLink> toLeaders = new HashMap<>();
    private @Nullable Running running;
    private int featureLevel = 1;

    /** The in-memory state, which a crash discards. */
    private record Running(MetaGroup meta, StreamGroups groups) {}

    /** @param members all members, indexed by node number; this one has yet to be added */
    ClusterMember(SimulatedNode node, SimulatedCluster cluster, List<ClusterMember> members, Outbox outbox) {
        this.node = node;
        this.cluster = cluster;
        this.members = members;
        this.outbox = outbox;
    }

    @Override
    public SimulatedNode node() {
        return node;
    }

    @Override
    public @Nullable StreamGroups groups() {
        return running == null ? null : running.groups;
    }

    /** Null while the node is down. */
    @Nullable
    MetaGroup meta() {
        return running == null ? null : running.meta;
    }

    /** Call before the first boot. Raising the level adds entries, so it isn't done for workloads with pinned seeds. */
    void supportNewestFeatureLevel() {
        featureLevel = FeatureLevels.BUILD.newest();
    }

    @Override
    public void boot() {
        SimulatedThread thread = new SimulatedThread(node);
        SplittableRandom random = new SplittableRandom(node.timeline.between(0, Long.MAX_VALUE));
        MetaGroup meta = new MetaGroup(node.host(), this, thread, random, MetaGroup.Mode.CLUSTERED, POLICY);
        InactiveConsumerRemoval inactive = new InactiveConsumerRemoval(meta, (account, stream, consumer) -> {});
        StreamGroups groups = new StreamGroups(StreamReplica.runtime(
                node, outbox, inactive, meta::image, request -> askLeader(request, SimulatedCluster.NODES)));
        Reconciler reconciler = new Reconciler(meta, node.host(), this, new HostedStreams(groups, meta), thread);
        running = new Running(meta, groups);
        meta.watch(new DesiredStreams(groups)::update);
        node.defect().watchImage(meta, node);
        boolean isInitialMember = node.peer().equals(SimulatedNode.peer(node.id));
        meta.start(META, isInitialMember ? StreamReplica.initialMembers() : List.of())
                .thenRunAsync(() -> enrol(meta, reconciler), thread);
    }

    @Override
    public void crashed() {
        running = null;
    }

    /** Retries until the image shows this node, then starts its reconciler. */
    private void enrol(MetaGroup meta, Reconciler reconciler) {
        NodeEntry shown = meta.image().nodes().get(node.peer().node());
        if (shown != null && shown.raft().id().equals(node.peer())) {
            reconciler.start();
            return;
        }
        if (!meta.image().clusterId().isEmpty()) {
            meta.submit(new MetaCommand.PutNode(entry()), this::others);
        } else if (meta.leads()) {
            meta.submit(new MetaCommand.BootstrapCluster(CLUSTER, entry()));
        } else if (!node.peer().equals(SimulatedNode.peer(node.id))) {
            meta.submit(new MetaCommand.PutNode(entry()), this::others).thenAccept(reply -> {
                if (reply instanceof MetaReply.Refused) {
                    giveUpLostStores(meta);
                }
            });
        }
        node.later(ENROL_NANOS, () -> enrol(meta, reconciler));
    }

    /** Does what an operator would do if the last replica of a stream was on the lost disk. */
    private void giveUpLostStores(MetaGroup meta) {
        for (int incarnation = 0; ; incarnation++) {
            PeerId lost = new PeerId(node.peer().node(), String.format("%08x", incarnation));
            if (lost.equals(node.peer())) {
                return;
            }
            meta.submit(new MetaCommand.RemoveNode(lost), this::others);
        }
    }

    private NodeEntry entry() {
        boolean isInitialMember = node.peer().equals(SimulatedNode.peer(node.id));
        Peer raft =
                new Peer(node.peer(), node.host().address(), isInitialMember ? Peer.Kind.VOTER : Peer.Kind.LISTENER);
        return new NodeEntry(
                node.peer().node(),
                raft,
                node.peer().node() + ":6222",
                node.peer().node() + ":4222",
                featureLevel,
                StoreLimits.UNLIMITED,
                List.of());
    }

    private List<PeerId> others() {
        return members.stream()
                .map(member -> member.node.peer())
                .filter(peer -> !peer.equals(node.peer()))
                .toList();
    }

    // ---- links

    @Override
    public CompletableFuture<Bytes> call(PeerId to, Bytes request) {
        CompletableFuture<Bytes> answer = new CompletableFuture<>();
        ClusterMember target = members.get(SimulatedNode.idOf(to));
        int boot = node.boots();
        cluster.network.send(
                node.id,
                target.node.id,
                () -> target.node.receive(() -> target.answer(to, request)
                        .whenComplete((bytes, failure) -> cluster.network.send(
                                target.node.id,
                                node.id,
                                () -> node.receiveAnswer(boot, () -> {
                                    if (failure == null) {
                                        answer.complete(bytes);
                                    } else {
                                        answer.completeExceptionally(failure);
                                    }
                                })))));
        return answer;
    }

    private CompletableFuture<Bytes> answer(PeerId asked, Bytes request) {
        Running here = running;
        return here == null || !node.peer().equals(asked)
                ? CompletableFuture.failedFuture(
                        new UnavailableException(UnavailableException.Reason.NOT_HOSTED, asked + " isn't here"))
                : here.meta.handle(request);
    }

    /**
     * Sends a request to a stream's leader, trying that many nodes. A response that arrives after a crash is lost.
     */
    CompletableFuture<StreamResponse> askLeader(StreamRequest request, int tries) {
        CompletableFuture<StreamResponse> answer = new CompletableFuture<>();
        askLeader(request, tries, node.boots(), answer);
        return answer;
    }

    private void askLeader(StreamRequest request, int tries, int boot, CompletableFuture<StreamResponse> answer) {
        ClientLink link =
                toLeaders.computeIfAbsent(request.stream(), stream -> new ClientLink(cluster, members, node.id));
        link.ask(
                request,
                response -> node.receiveAnswer(boot, () -> {
                    if (response != null) {
                        answer.complete(response);
                    } else if (tries > 1) {
                        askLeader(request, tries - 1, boot, answer);
                    } else {
                        answer.completeExceptionally(
                                new UnavailableException(UnavailableException.Reason.DEADLINE, "no leader"));
                    }
                }));
    }

    @Override
    public Set<String> connected() {
        Set<String> names = new TreeSet<>();
        for (ClusterMember other : members) {
            if (other != this
                    && other.node.isAlive()
                    && !(cluster.routesNoticeCuts
                            && (cluster.network.isCut(node.id, other.node.id)
                                    || cluster.network.isCut(other.node.id, node.id)))) {
                names.add(other.node.peer().node());
            }
        }
        return names;
    }

    @Override
    public boolean isAlive(PeerId other) {
        return connected().contains(other.node())
                && members.get(SimulatedNode.idOf(other)).node.peer().equals(other);
    }

    @Override
    public Set<String> storing() {
        return connected();
    }
}
