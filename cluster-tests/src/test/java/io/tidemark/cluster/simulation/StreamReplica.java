package io.tidemark.cluster.simulation;

import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.sourcing.NamedStreams;
import io.tidemark.gateway.subject.StreamSubjects;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.raft.Group;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.GroupSpec;
import io.tidemark.raft.Peer;
import io.tidemark.stream.GroupRuntime;
import io.tidemark.stream.StreamGroups;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.leader.desired.DesiredStream;
import io.tidemark.stream.port.InactiveConsumers;
import io.tidemark.stream.port.Outbox;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Runs one stream's group on a node without a meta group; the test supplies the desired state. */
final class StreamReplica implements Program, StreamHost {
    static final GroupId GROUP = GroupId.parse("00000000-0000-0001-0000-000000000002");
    static final int STREAM = 7;

    private final SimulatedNode node;
    private final Outbox outbox;
    private final InactiveConsumers inactive;
    private final Supplier<DesiredStream> wanted;
    private @Nullable StreamGroups groups;

    /** @param wanted supplies the desired state at boot */
    StreamReplica(SimulatedNode node, Outbox outbox, InactiveConsumers inactive, Supplier<DesiredStream> wanted) {
        this.node = node;
        this.outbox = outbox;
        this.inactive = inactive;
        this.wanted = wanted;
    }

    /** The initial members: one replica on every node. */
    static List<Peer> initialMembers() {
        return IntStream.range(0, SimulatedCluster.NODES)
                .mapToObj(id -> new Peer(SimulatedNode.peer(id), "n" + id + ":7222", Peer.Kind.VOTER))
                .toList();
    }

    @Override
    public void boot() {
        StreamGroups hosted = new StreamGroups(runtime(
                node,
                outbox,
                inactive,
                () -> MetaImage.EMPTY,
                request -> CompletableFuture.failedFuture(new IllegalStateException("no other streams"))));
        groups = hosted;
        GroupSpec<StreamEntry, StreamReply, StreamEffect> spec =
                hosted.spec(GROUP, "simulated", initialMembers(), Set.of(STREAM));
        Group<StreamEntry, StreamReply> started = node.host()
                .startNow(new GroupSpec<>(
                        spec.id(),
                        spec.name(),
                        spec.initialMembers(),
                        node.defect().machine(FailingMachine.on(node), node),
                        node.defect().listener(spec.listener())));
        Group<StreamEntry, StreamReply> seen = node.defect().group(started);
        node.later(node.timeline.between(0, Timeline.MILLISECOND), () -> hosted.attach(seen));
        node.defect().wantedAtBoot(wanted.get()).forEach(this::learn);
    }

    /** The runtime for the streams' services on this node. */
    static GroupRuntime runtime(
            SimulatedNode node,
            Outbox outbox,
            InactiveConsumers inactive,
            Supplier<MetaImage> images,
            NamedStreams.Leaders leaders) {
        SubjectRouter router =
                new SubjectRouter(new StreamSubjects(), new HeapBudget(1 << 20).subscriptions(), bound -> 0);
        NamedStreams others = new NamedStreams(images, router, "", leaders);
        Timeline timeline = node.timeline;
        return new GroupRuntime(
                task -> node.later(timeline.between(0, 50 * Timeline.MICROSECOND), task),
                new SimulatedThread(node),
                timeline::nowNanos,
                node::epochNanos,
                () -> timeline.between(0, Long.MAX_VALUE),
                outbox,
                new SilentAdvisories(),
                inactive,
                others,
                node.defect().post(others));
    }

    @Override
    public void crashed() {
        groups = null;
    }

    /** Delivers a new desired state, after a delay. */
    void learn(DesiredStream newWanted) {
        node.later(node.timeline.between(0, Timeline.SECOND), () -> {
            if (groups != null) {
                groups.desired(GROUP, STREAM, newWanted);
            }
        });
    }

    @Override
    public SimulatedNode node() {
        return node;
    }

    @Override
    public @Nullable StreamGroups groups() {
        return groups;
    }
}
