package io.tidemark.meta.recovery;

import static io.tidemark.meta.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.meta.Samples;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Replicas;
import io.tidemark.meta.image.StreamId;
import io.tidemark.meta.leader.PlacementPolicy;
import io.tidemark.meta.recovery.proto.RecoveryProto.Replica.Condition;
import io.tidemark.meta.recovery.proto.RecoveryProto.Report;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.recovery.LogPosition;
import io.tidemark.raft.recovery.LogSummary;
import io.tidemark.stream.model.config.DesiredConsumers;
import io.tidemark.stream.model.config.StreamConfig;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** One stream in a cluster of n1, n2 and n3, of which n1 is lost. */
class StreamPlannerTest {
    private static final List<PeerId> ALL = List.of(peer("n1"), peer("n2"), peer("n3"));
    private static final Set<PeerId> RUNNING = Set.of(peer("n2"), peer("n3"));
    private static final Replicas TWO = Replicas.bootstrap(ALL.subList(0, 2), 1);

    @Test
    void initialMembersThatHaveLeftHoldNoReplica() {
        Replicas scaledDown = new Replicas(List.of(peer("n1")), ALL, Map.of(), 1, null, null);

        assertThat(line(scaledDown, Set.of(), List.of()).getOutcome()).isEqualTo(Report.Outcome.NO_REPLICA);
    }

    @Test
    void oneOfTwoThatNeverStartedProvesThatNothingWasAcknowledgedUnlessItsNodeIsStale() {
        assertThat(line(TWO, Set.of(), List.of()).getMayLackMessages()).isFalse();
        assertThat(line(TWO, Set.of(peer("n2")), List.of()).getOutcome()).isEqualTo(Report.Outcome.NO_REPLICA);
    }

    @Test
    void aDamagedReplicaThatWillBeDroppedIsNamed() {
        Report.Stream line = line(
                Replicas.bootstrap(ALL, 1),
                Set.of(),
                List.of(replica("n2", Condition.DAMAGED), replica("n3", Condition.SOUND)));

        assertThat(line.getSource()).isEqualTo("n3");
        assertThat(line.getMayLackMessages()).isTrue();
        assertThat(line.getDamagedList()).containsExactly("n2");
    }

    @Test
    void aReplicaThatTheImageLacksIsASourceButNoMajority() {
        SurveyedReplica moved = new SurveyedReplica(
                peer("n2"),
                Condition.SOUND,
                "",
                2,
                new LogSummary(
                        new LogPosition(2, 9),
                        List.of(),
                        LogSummary.empty(List.of(peer("n2"))).configurations()),
                Map.of(),
                0);

        Report.Stream line = line(Replicas.bootstrap(List.of(peer("n1")), 1), Set.of(), List.of(moved));

        assertThat(line.getOutcome()).isEqualTo(Report.Outcome.CONTINUES);
        assertThat(line.getSource()).isEqualTo("n2");
        assertThat(line.getMayLackMessages()).isTrue();
    }

    @Test
    void aReplicaOfUnknownStateBlocksTheRecovery() {
        Report.Stream line = line(
                Replicas.bootstrap(ALL, 1),
                Set.of(),
                List.of(replica("n2", Condition.UNAVAILABLE), replica("n3", Condition.SOUND)));

        assertThat(line.getOutcome()).isEqualTo(Report.Outcome.BLOCKED);
    }

    @Test
    void anUnreachableNodeThatIsNotDeclaredLostBlocksTheRecovery() {
        RecoveryPlan plan = plan(TWO, Set.of(), List.of(), Set.of());

        assertThat(plan.commands()).isEmpty();
        assertThat(plan.streams().get(0).getReason()).contains("n1 is unreachable");
    }

    private static SurveyedReplica replica(String node, Condition condition) {
        LogSummary log = new LogSummary(
                new LogPosition(1, 5), List.of(), LogSummary.empty(ALL).configurations());
        return new SurveyedReplica(peer(node), condition, "", 1, log, Map.of(), 0);
    }

    private static Report.Stream line(Replicas replicas, Set<PeerId> stale, List<SurveyedReplica> surveyed) {
        return plan(replicas, stale, surveyed, Set.of(peer("n1"))).streams().get(0);
    }

    private static RecoveryPlan plan(
            Replicas replicas, Set<PeerId> stale, List<SurveyedReplica> surveyed, Set<PeerId> lost) {
        StreamConfig config =
                Samples.replicated(Samples.stream("S"), replicas.peers().size());
        StreamAssignment stream = new StreamAssignment(
                new StreamId("s"),
                1,
                Samples.group(1),
                replicas,
                Samples.ACCOUNT,
                config,
                0,
                1,
                DesiredConsumers.NONE,
                List.of());
        Map<String, NodeEntry> nodes =
                ALL.stream().collect(Collectors.toMap(PeerId::node, peer -> Samples.node(peer.node())));
        MetaImage image = new MetaImage(1, "cluster", 7, 1, nodes, Map.of(1, stream), Map.of());
        StreamPlanner.Options options =
                new StreamPlanner.Options(lost, false, false, PlacementPolicy.of(1, ""), new SplittableRandom(1));
        return new StreamPlanner(
                        image, new ClusterSurvey(RUNNING, stale, Map.of(Samples.group(1), surveyed), 0), options)
                .plan(group -> true);
    }
}
