package io.tidemark.meta.reconcile;

import static io.tidemark.meta.Samples.group;
import static io.tidemark.meta.Samples.node;
import static io.tidemark.meta.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.meta.Samples;
import io.tidemark.meta.image.GroupRecovery;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.Holding;
import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.MetaImage.Tombstone;
import io.tidemark.meta.image.Recoveries;
import io.tidemark.meta.image.Replicas;
import io.tidemark.meta.image.Replicas.Phase;
import io.tidemark.meta.image.StreamId;
import io.tidemark.meta.leader.PlacementPolicy;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.stream.model.config.DesiredConsumers;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class GroupPlanTest {
    private static final GroupId META = group(0);
    private static final StreamAssignment STREAM = stream("n1", "n2");
    private static final StreamAssignment THREE = stream("n1", "n2", "n3");
    private static final Tombstone TOMBSTONE = new Tombstone(
            new StreamId("stream-1"),
            1,
            group(1),
            new Holding("$G", "A", List.of("a")),
            List.of(peer("n1"), peer("n2")),
            2);

    private final Here here = new Here();

    @Test
    void aDesiredStreamsGroupIsFormedByAllItsPeers() {
        here.image = image(STREAM);

        assertThat(here.steps()).containsExactly(new Step.Start(STREAM, List.of(voter("n1"), voter("n2"))));
    }

    @Test
    void nothingIsFormedFromAnImageThatMayBeOld() {
        here.image = image(STREAM);
        here.upToDate = false;

        assertThat(here.steps()).isEmpty();
        here.onDisk = Set.of(group(1));
        assertThat(here.steps()).containsExactly(new Step.Start(STREAM, List.of(voter("n1"), voter("n2"))));
    }

    @Test
    void aRunningGroupIsLeftRunning() {
        here.image = image(STREAM);
        here.running = Set.of(group(1));
        here.onDisk = Set.of(group(1));

        assertThat(here.steps()).isEmpty();
    }

    @Test
    void streamsOfOtherNodesAreIgnored() {
        here.image = image(stream("n2", "n3"));

        assertThat(here.steps()).isEmpty();
    }

    @Test
    void anotherIncarnationsStreamIsNotFormedAgain() {
        here.image = image(STREAM);
        here.self = new PeerId("n1", "00000002");

        assertThat(here.steps()).isEmpty();
    }

    /** The member that never started is needed: the other healthy replica may lack a quorum without its vote. */
    @Test
    void anInitialMemberJoinsTheOthersAlthoughOneOfThemIsLost() {
        PeerId reborn = new PeerId("n2", "00000002");
        here.image = image(with(THREE.replicas().replaced(peer("n2"), reborn, 8)), nodesWith(reborn));

        assertThat(here.steps())
                .containsExactly(new Step.Start(stream(), List.of(voter("n1"), voter("n2"), voter("n3"))));
    }

    @Test
    void anInitialMemberThatHasLeftTheClusterStaysInTheFirstConfiguration() {
        here.image = image(STREAM, node("n1"));

        Step.Start start = (Step.Start) here.steps().get(0);

        assertThat(start.initialMembers()).extracting(Peer::id).isEqualTo(STREAM.peers());
    }

    @Test
    void anExcludedReplicaIsDroppedOnlyAfterItsGroupIsRecovered() {
        here.image = image(THREE);
        here.onDisk = Set.of(group(1));
        here.recovery("n1", Phase.EXCLUDED);
        assertThat(here.steps()).singleElement().isInstanceOf(Step.Leave.class);

        GroupRecovery pending = new GroupRecovery(group(1), 2, List.of(Samples.peer("n2")), List.of());
        here.image = here.image.with(new Recoveries(0, Set.of(), Map.of(group(1), pending)));
        assertThat(here.steps()).isEmpty();
    }

    @Test
    void aCorruptReplicaIsReportedAndStaysOut() {
        here.image = image(THREE);
        here.onDisk = Set.of(group(1));
        here.damaged = Set.of(group(1));

        assertThat(here.steps()).containsExactly(new Step.ReportDamaged(THREE));
        here.recovery("n1", Phase.REMOVING);
        assertThat(here.steps()).isEmpty();
    }

    @Test
    void aReplicaThatIsFoundCorruptWhileItRunsIsStoppedFirst() {
        here.image = image(THREE);
        here.onDisk = Set.of(group(1));
        here.running = Set.of(group(1));
        here.damaged = Set.of(group(1));

        assertThat(here.steps()).containsExactly(new Step.Stop(group(1)));
    }

    @Test
    void aCorruptReplicaIsDroppedOnceTheOthersHaveRemovedIt() {
        here.recovery("n1", Phase.REMOVED);
        here.onDisk = Set.of(group(1));
        here.damaged = Set.of(group(1));

        assertThat(here.steps()).containsExactly(new Step.Leave(stream()));
        here.onDisk = Set.of();
        assertThat(here.steps()).containsExactly(new Step.Leave(stream()));
    }

    /** The image may predate a recovery whose new replica now counts. */
    @Test
    void noReplicaIsDroppedBasedOnAnImageThatMayBeStale() {
        here.recovery("n1", Phase.REMOVED);
        here.onDisk = Set.of(group(1));
        here.damaged = Set.of(group(1));
        here.upToDate = false;

        assertThat(here.steps()).isEmpty();
    }

    @Test
    void aStagedReplicaStartsEmpty() {
        here.recovery("n1", Phase.STAGING);

        assertThat(here.steps()).containsExactly(new Step.Start(stream(), List.of()));
    }

    @Test
    void aReplicaThatIsCorruptedWhileStagedIsReportedAgain() {
        here.recovery("n1", Phase.STAGING);
        here.onDisk = Set.of(group(1));
        here.damaged = Set.of(group(1));

        assertThat(here.steps()).containsExactly(new Step.ReportDamaged(stream()));
    }

    @Test
    void corruptionThatCannotBeRepairedIsLoggedAndNotReported() {
        here.image = image(STREAM);
        here.onDisk = Set.of(group(1));
        here.damaged = Set.of(group(1));
        assertThat(here.steps())
                .containsExactly(new Step.WarnDamaged(STREAM, "no majority of the stream's copies would be left"));

        here.recovery("n3", Phase.STAGING);
        assertThat(here.steps()).first().isInstanceOf(Step.WarnDamaged.class);
    }

    @Test
    void aMissingReplicaThatIsNeitherInitialNorStagedCountsAsLost() {
        here.self = new PeerId("n1", "00000002");
        here.image = image(
                with(THREE.replicas().replaced(peer("n1"), here.self, 8).with(here.self, null, 9)),
                nodesWith(here.self));

        assertThat(here.steps()).containsExactly(new Step.ReportDamaged(stream()));
    }

    @Test
    void aNewIncarnationIsStaged() {
        here.self = new PeerId("n1", "00000002");
        here.image = image(with(THREE.replicas().replaced(peer("n1"), here.self, 8)), nodesWith(here.self));

        assertThat(here.steps()).containsExactly(new Step.Start(stream(), List.of()));
    }

    @Test
    void aStreamThatHasLostAMajorityOfItsReplicasIsLoggedAndStaysDown() {
        here.self = new PeerId("n1", "00000002");
        here.image = image(with(STREAM.replicas().replaced(peer("n1"), here.self, 8)), nodesWith(here.self));

        assertThat(here.steps()).containsExactly(new Step.WarnLost(stream()));
    }

    @Test
    void theLeaderRemovesACorruptPeerAndReportsIt() {
        here.leads("n1", "n2", "n3");
        here.recovery("n3", Phase.REMOVING);

        assertThat(here.steps()).containsExactly(change(List.of(voter("n1"), voter("n2"))));
        here.leads("n1", "n2");
        assertThat(here.steps()).containsExactly(new Step.AdvanceRecovery(stream(), peer("n3")));
    }

    @Test
    void theLeaderAddsAPeerOnlyAfterItHasDroppedItsCorruptReplica() {
        here.leads("n1", "n2");
        here.recovery("n3", Phase.REMOVED);

        assertThat(here.steps()).isEmpty();
        here.recovery("n3", Phase.STAGING);
        assertThat(here.steps()).containsExactly(change(List.of(voter("n1"), voter("n2"), voter("n3"))));
        here.leads("n1", "n2", "n3");
        assertThat(here.steps()).containsExactly(new Step.AdvanceRecovery(stream(), peer("n3")));
    }

    @Test
    void aLostIncarnationIsRemovedBeforeTheNewOneIsAdded() {
        PeerId reborn = new PeerId("n3", "00000002");
        here.leads("n1", "n2", "n3");
        here.image = image(with(THREE.replicas().replaced(peer("n3"), reborn, 8)), nodesWith(reborn));

        assertThat(here.steps()).containsExactly(change(List.of(voter("n1"), voter("n2"))));
        here.leads("n1", "n2");
        assertThat(here.steps())
                .containsExactly(change(List.of(
                        voter("n1"), voter("n2"), node(reborn, Peer.Kind.VOTER).raft())));
    }

    /**
     * The member is restored from a backup that is older than the group; alone, it would be a majority of the initial
     * members.
     */
    @Test
    void anInitialMemberWithoutItsReplicaDoesNotReformAGroupThatHasGrown() {
        List<PeerId> peers = List.of(peer("n1"), peer("n2"), peer("n3"));
        here.image = image(with(new Replicas(peers, List.of(peer("n1")), Map.of(), 8, null, null)));

        assertThat(here.steps()).containsExactly(new Step.ReportDamaged(stream()));
    }

    @Test
    void aRemovalIsNotHeldUpByANewIncarnationThatCannotCatchUp() {
        PeerId reborn = new PeerId("n3", "00000002");
        here.leads("n1", "n2", "n3");
        here.image = image(
                with(THREE.replicas().replaced(peer("n3"), reborn, 8).with(peer("n2"), Phase.REMOVING, 9)),
                nodesWith(reborn));

        assertThat(here.steps()).contains(change(List.of(voter("n1"), voter("n3"))));
    }

    @Test
    void aStreamThatMovedAwayIsStopped() {
        here.image = image(stream("n2"));
        here.running = Set.of(group(1));
        here.onDisk = Set.of(group(1));

        assertThat(here.steps()).containsExactly(new Step.Stop(group(1)));
    }

    /** The node's image may be older than the group. */
    @Test
    void aNodeThatIsCatchingUpDoesNotWarnAboutUnknownGroups() {
        here.image = image(null);
        here.onDisk = Set.of(group(1));
        here.upToDate = false;

        assertThat(here.steps()).isEmpty();
    }

    @Test
    void aGroupThatIsMissingFromTheImageIsStoppedButNeverDeleted() {
        here.image = image(null);
        here.running = Set.of(group(1));
        here.onDisk = Set.of(group(1), group(2));

        assertThat(here.steps())
                .containsExactly(
                        new Step.Stop(group(1)), new Step.KeepUnknown(group(1)), new Step.KeepUnknown(group(2)));
    }

    @Test
    void anEmptyImageLeavesDataAlone() {
        here.image = MetaImage.EMPTY;
        here.onDisk = Set.of(group(1));

        assertThat(here.steps()).isEmpty();
    }

    @Test
    void aTombstoneDestroysAndThenIsReported() {
        here.image = buried(TOMBSTONE);
        here.onDisk = Set.of(group(1));

        assertThat(here.steps()).containsExactly(new Step.Destroy(TOMBSTONE.id(), group(1)));
        here.onDisk = Set.of();
        assertThat(here.steps()).containsExactly(new Step.Report(TOMBSTONE.id(), TOMBSTONE.group()));
    }

    @Test
    void aTombstoneThatDoesNotWaitForThisPeerIsIgnored() {
        here.image = buried(TOMBSTONE);
        here.self = new PeerId("n1", "00000002");
        here.onDisk = Set.of(group(1));

        assertThat(here.steps()).isEmpty();
    }

    @Test
    void theMetaLeaderAddsNodesOneAtATime() {
        here.image = image(null, node("n1"), listener("n2"), listener("n3"));
        here.leads = true;
        here.members = List.of(voter("n1"));

        assertThat(here.steps())
                .containsExactly(new Step.ChangeMembers(META, List.of(voter("n1")), List.of(voter("n1"), voter("n2"))));
    }

    @Test
    void aMetaLeaderThatWasRemovedHandsOverInsteadOfRemovingItself() {
        here.image = image(null, node("n2"), node("n3"), node("n4"));
        here.leads = true;
        here.members = List.of(voter("n1"), voter("n2"), voter("n3"), voter("n4"));
        here.live = Set.of("n1", "n3", "n4");

        assertThat(here.steps()).containsExactly(new Step.TransferLeadership(META, peer("n3")));
    }

    @Test
    void onlyTheMetaLeaderChangesMembers() {
        here.image = image(null, node("n1"), listener("n2"), listener("n3"));
        here.members = List.of(voter("n1"));

        assertThat(here.steps()).isEmpty();
    }

    @Test
    void theImageRecordsWhichNodesVote() {
        here.image = image(null, node("n1"), listener("n2"), node("n3"));
        here.leads = true;
        here.members = List.of(voter("n1"), voter("n2"), voter("n3"));

        assertThat(here.steps()).containsExactly(new Step.RecordKind(node("n2")));
    }

    @Test
    void theFeatureLevelFollowsTheOldestNode() {
        MetaImage image = image(null, node("n1"));
        here.image = new MetaImage(7, "cluster", 0, 9, image.nodes(), Map.of(), Map.of());
        here.leads = true;
        here.members = List.of(voter("n1"));

        assertThat(here.steps()).containsExactly(new Step.RaiseFeatureLevel(1));
    }

    @Test
    void theStreamsLeaderReportsReleasedSubjectsAsApplied() {
        here.leads("n1", "n2", "n3");
        here.image = image(THREE.with(Samples.stream("A", "other"), 7));

        assertThat(here.steps()).containsExactly(new Step.ReportApplied(THREE.id(), THREE.number(), 7));
    }

    @Test
    void onlyTheStreamsLeaderReportsReleasedSubjects() {
        here.running = Set.of(group(1));
        here.onDisk = Set.of(group(1));
        here.image = image(THREE.with(Samples.stream("A", "other"), 7));

        assertThat(here.steps()).isEmpty();
    }

    @Test
    void aNewPeerJoinsBeforeAnOldOneLeaves() {
        here.leads("n1", "n2", "n3");
        here.live = Set.of("n1", "n2", "n3", "n4");
        here.image = image(
                with(THREE.replicas().moved(List.of(peer("n1"), peer("n2"), peer("n4")), 8)),
                node("n1"),
                node("n2"),
                node("n3"),
                node("n4"));

        assertThat(here.steps()).containsExactly(change(List.of(voter("n1"), voter("n2"), voter("n3"), voter("n4"))));
        here.live = Set.of("n1", "n2", "n3");
        assertThat(here.steps()).isEmpty();
        here.leads("n1", "n2", "n3", "n4");
        assertThat(here.steps()).contains(change(List.of(voter("n1"), voter("n2"), voter("n4"))));
    }

    @Test
    void aRemovedNodeThatRunsStaysInTheGroupWhileAnotherOneIsDown() {
        here.leads("n1", "n2", "n3");
        here.image = image(with(THREE.replicas().with(peer("n3"), Phase.REMOVING, 8)), node("n1"), node("n2"));

        here.live = Set.of("n1", "n3");
        assertThat(here.steps()).isEmpty();
        here.live = Set.of("n1", "n2", "n3");
        assertThat(here.steps()).containsExactly(change(List.of(voter("n1"), voter("n2"))));
    }

    @Test
    void aStreamDoesNotShrinkToMembersThatAreNoMajority() {
        here.leads("n1", "n2", "n3");
        here.live = Set.of("n1", "n3");
        here.image = image(with(THREE.replicas().moved(List.of(peer("n1"), peer("n2")), 8)));

        assertThat(here.steps()).isEmpty();
    }

    @Test
    void aStreamsLeaderThatWasRemovedHandsOverInsteadOfRemovingItself() {
        here.leads("n1", "n2", "n3");
        here.image = image(with(THREE.replicas().with(peer("n1"), Phase.REMOVING, 8)), node("n2"), node("n3"));

        assertThat(here.steps()).containsExactly(new Step.TransferLeadership(group(1), peer("n2")));
    }

    @Test
    void aStreamShrinksByOneAtATimeAndItsLeaderGoesLast() {
        here.leads("n1", "n2", "n3");
        here.image = image(with(THREE.replicas().moved(List.of(peer("n3")), 8)));
        assertThat(here.steps()).containsExactly(change(List.of(voter("n1"), voter("n3"))));

        here.leads("n1", "n3");
        assertThat(here.steps())
                .containsExactly(
                        new Step.AdvanceRecovery(stream(), peer("n2")),
                        new Step.TransferLeadership(group(1), peer("n3")));
    }

    @Test
    void aReplicaIsDroppedOnlyOnceTheOthersHaveRemovedIt() {
        here.running = Set.of(group(1));
        here.onDisk = Set.of(group(1));
        Replicas leaving = THREE.replicas().moved(List.of(peer("n2"), peer("n3")), 8);
        here.image = image(with(leaving));
        assertThat(here.steps()).isEmpty();

        here.image = image(with(leaving.with(peer("n1"), Phase.RETIRED, 9)));
        assertThat(here.steps()).containsExactly(new Step.Stop(group(1)));
        here.running = Set.of();
        assertThat(here.steps()).containsExactly(new Step.Leave(stream()));
        here.live = Set.of("n1");
        assertThat(here.steps()).as("the last copy may be this one").isEmpty();
    }

    @Test
    void aRemovedNodesStreamsArePlacedAgainIfThereIsAnotherNode() {
        StreamAssignment three = THREE.with(Samples.replicated(THREE.config(), 3), 5);
        here.leads = true;
        here.members = List.of(voter("n1"));
        here.image = image(three, node("n1"), node("n2"));
        assertThat(here.steps()).noneMatch(Step.PlaceAgain.class::isInstance);

        here.live = Set.of("n1", "n2", "n4");
        here.image = image(three, node("n1"), node("n2"), node("n4"));
        assertThat(here.steps()).contains(new Step.PlaceAgain(three));
    }

    @Test
    void aDeletedStreamIsDroppedByTheLeaderOfItsSharedGroup() {
        Tombstone neighbour = new Tombstone(
                new StreamId("stream-2"), 2, group(1), TOMBSTONE.held(), TOMBSTONE.remaining(), TOMBSTONE.replicas());
        here.leads("n1", "n2");
        here.image = with(image(STREAM), neighbour);
        assertThat(here.steps()).containsExactly(new Step.Drop(neighbour));

        here.led = Map.of();
        assertThat(here.steps()).isEmpty();
    }

    @Test
    void aStreamThatGetsAGroupOfItsOwnIsReleasedByTheFormerOneAndFormedByAll() {
        StreamAssignment apart = apart();
        here.leads("n1", "n2", "n3");
        here.image = image(apart);

        assertThat(here.steps())
                .containsExactly(
                        new Step.Start(apart, List.of(voter("n1"), voter("n2"), voter("n3"))),
                        new Step.Release(apart, group(1)));

        here.running = Set.of(group(1), group(9));
        here.onDisk = here.running;
        here.whole = Set.of(group(9));
        assertThat(here.steps()).contains(new Step.ReportSettled(apart.id()));
    }

    @Test
    void aPeerWithoutTheFormerGroupIsCaughtUpByTheOthers() {
        here.image = image(apart());

        assertThat(here.steps()).containsExactly(new Step.ReportDamaged(apart()));
    }

    /** A stream that is moving from group 1 to group 9. */
    private static StreamAssignment apart() {
        return THREE.in(group(9), THREE.replicas().splitFrom(group(1), 8));
    }

    private static MetaImage with(MetaImage image, Tombstone tombstone) {
        return new MetaImage(
                image.revision(),
                image.clusterId(),
                image.featureLevel(),
                image.lastStreamNumber(),
                image.nodes(),
                image.streams(),
                Map.of(tombstone.id(), tombstone));
    }

    private Step change(List<Peer> wanted) {
        return new Step.ChangeMembers(group(1), Objects.requireNonNull(here.led.get(group(1))), wanted);
    }

    private StreamAssignment stream() {
        return here.image.stream(1).orElseThrow();
    }

    private static StreamAssignment with(Replicas replicas) {
        return THREE.with(replicas);
    }

    private static NodeEntry[] nodesWith(PeerId reborn) {
        return List.of("n1", "n2", "n3").stream()
                .map(name -> name.equals(reborn.node()) ? node(reborn, Peer.Kind.VOTER) : node(name))
                .toArray(NodeEntry[]::new);
    }

    private static Peer voter(String name) {
        return node(name).raft();
    }

    private static NodeEntry listener(String name) {
        return node(peer(name), Peer.Kind.LISTENER);
    }

    private static StreamAssignment stream(String... peers) {
        return new StreamAssignment(
                new StreamId("stream-1"),
                1,
                group(1),
                Replicas.bootstrap(List.of(peers).stream().map(Samples::peer).toList(), 5),
                Samples.ACCOUNT,
                Samples.stream("A", "a"),
                0,
                5,
                DesiredConsumers.NONE,
                List.of());
    }

    private static MetaImage image(@org.jspecify.annotations.Nullable StreamAssignment stream, NodeEntry... nodes) {
        Map<String, NodeEntry> byName = new TreeMap<>();
        for (NodeEntry node : nodes.length == 0 ? new NodeEntry[] {node("n1"), node("n2"), node("n3")} : nodes) {
            byName.put(node.name(), node);
        }
        Map<Integer, StreamAssignment> streams = stream == null ? Map.of() : Map.of(1, stream);
        return new MetaImage(7, "cluster", 1, 9, byName, streams, Map.of());
    }

    private static MetaImage buried(Tombstone tombstone) {
        MetaImage image = image(null);
        return new MetaImage(7, "cluster", 1, 9, image.nodes(), Map.of(), Map.of(tombstone.id(), tombstone));
    }

    /** A mutable plan input for node n1. */
    private static final class Here {
        private MetaImage image = MetaImage.EMPTY;
        private boolean upToDate = true;
        private PeerId self = peer("n1");
        private Set<GroupId> running = Set.of();
        private Set<GroupId> onDisk = Set.of();
        private Set<GroupId> damaged = Set.of();
        private Map<GroupId, List<Peer>> led = Map.of();
        private Set<GroupId> whole = Set.of();
        private Set<String> live = Set.of("n1", "n2", "n3");
        private boolean leads;
        private List<Peer> members = List.of();

        /** A stream with three replicas, one of which is being recovered. */
        private void recovery(String name, Phase phase) {
            image = image(with(THREE.replicas().with(peer(name), phase, 8)));
        }

        /** Makes this node lead the stream's group, with these members. */
        private void leads(String... names) {
            running = Set.of(group(1));
            onDisk = Set.of(group(1));
            led = Map.of(
                    group(1), List.of(names).stream().map(GroupPlanTest::voter).toList());
        }

        private List<Step> steps() {
            return GroupPlan.steps(new PlanInput(
                    image,
                    upToDate,
                    self,
                    running,
                    onDisk,
                    damaged,
                    led,
                    whole,
                    live,
                    Set.of(),
                    PlacementPolicy.of(1, ""),
                    new PlanInput.MetaMembers(META, leads, members, Set.of())));
        }
    }
}
