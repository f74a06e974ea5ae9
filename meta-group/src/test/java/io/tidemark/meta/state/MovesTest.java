package io.tidemark.meta.state;

import static io.tidemark.meta.Samples.group;
import static io.tidemark.meta.Samples.peer;
import static io.tidemark.meta.Samples.replicated;
import static io.tidemark.meta.Samples.stream;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.meta.Samples;
import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Move;
import io.tidemark.meta.image.Replicas;
import io.tidemark.meta.image.Replicas.Phase;
import io.tidemark.meta.image.StreamId;
import io.tidemark.meta.leader.Takeover;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamPlacement;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests cancelling a move at each of its steps. */
class MovesTest {
    private static final StreamId STREAM = new StreamId("stream-1");
    private static final List<PeerId> ORIGIN = List.of(peer("n1"), peer("n2"), peer("n3"));
    private static final StreamConfig CONFIG = replicated(stream("S", "s"), 3);

    private final MetaMachineFixture meta = new MetaMachineFixture();

    @BeforeEach
    void theFourthNodeIsToReplaceTheThird() {
        meta.apply(new MetaCommand.BootstrapCluster("11111111-1111-1111-1111-111111111111", Samples.node("n1")));
        List.of("n2", "n3", "n4").forEach(name -> meta.apply(new MetaCommand.PutNode(Samples.node(name))));
        meta.apply(Samples.createStream(1, CONFIG, "n1", "n2", "n3"));
        meta.apply(new MetaCommand.PlaceStream(
                STREAM,
                CONFIG.withPlacement(new StreamPlacement("", List.of("ssd"))),
                List.of(peer("n1"), peer("n2"), peer("n4")),
                replicas().revision(),
                new Move.MoveTarget(Move.Cause.RELOCATION, ""),
                group(9)));
    }

    @Test
    void theConfigIsBackAtOnceAndNoPhaseChangesBeforeTheGroupHasHalted() {
        meta.apply(new MetaCommand.CancelMove(STREAM));

        assertThat(meta.image().stream(1).orElseThrow().config().placement()).isEqualTo(StreamPlacement.ANYWHERE);
        assertThat(replicas().destination()).isEqualTo(ORIGIN);
        assertThat(replicas().recovery()).isEqualTo(Map.of(peer("n3"), Phase.RETIRING, peer("n4"), Phase.JOINING));
    }

    @Test
    void aPeerThatNeverJoinedOnlyDropsItsReplica() {
        meta.apply(new MetaCommand.CancelMove(STREAM));
        halt();

        assertThat(replicas().peers()).isEqualTo(ORIGIN);
        assertThat(replicas().recovery()).isEqualTo(Map.of(peer("n4"), Phase.RETIRED));
        assertThat(replicas().move()).isNull();
    }

    @Test
    void aChangeThatWasInFlightIsUndoneByAnother() {
        meta.apply(new MetaCommand.CancelMove(STREAM));
        long before = replicas().revision();
        advance("n4", "n3", "n3");
        meta.apply(new MetaCommand.ReportHalted(STREAM, before));
        assertThat(replicas().isDiverted()).isTrue();

        halt();

        assertThat(replicas().recovery()).isEqualTo(Map.of(peer("n3"), Phase.JOINING, peer("n4"), Phase.RETIRING));
    }

    @Test
    void theNewPeerStaysIfTheOldOneHasLeftTheCluster() {
        meta.apply(new MetaCommand.RemoveNode(peer("n3")));
        meta.apply(new MetaCommand.CancelMove(STREAM));
        halt();

        assertThat(replicas().peers()).containsExactly(peer("n1"), peer("n2"), peer("n4"));
    }

    @Test
    void aRemovedPeerThatIsDownBlocksNothing() {
        advance("n4", "n3");

        assertThat(meta.refusal(new MetaCommand.CancelMove(STREAM)))
                .isEqualTo(JetStreamApiError.RECONFIGURATION_NOT_IN_PROGRESS);
        assertThat(meta.apply(new MetaCommand.ReportDamaged(
                        STREAM, peer("n1"), replicas().revision())))
                .isInstanceOf(MetaReply.Done.class);
    }

    @Test
    void theOnlyReplicaStaysIfTheTargetOfItsEvacuationIsLost() {
        meta.apply(Samples.createStream(2, stream("ONE", "one"), "n1"));
        StreamAssignment one = meta.image().stream(2).orElseThrow();
        meta.apply(new MetaCommand.PlaceStream(
                one.id(),
                null,
                List.of(peer("n2")),
                one.replicas().revision(),
                new Move.MoveTarget(Move.Cause.WHOLE_GROUP, "n1"),
                null));
        assertThat(Takeover.isDispensable(meta.image(), peer("n1"))).isFalse();

        meta.apply(new MetaCommand.RemoveNode(peer("n2")));
        meta.apply(new MetaCommand.ReportHalted(one.id(), meta.image().revision()));

        Replicas back = meta.image().stream(2).orElseThrow().replicas();
        assertThat(back.peers()).containsExactly(peer("n1"));
        assertThat(back.hasLostMajority()).isFalse();
    }

    @Test
    void aJoiningPeerThatReturnsWithANewStoreStillDoesNotCountTowardsTheMajority() {
        List.of("n1", "n2", "n3", "n4").forEach(name -> meta.apply(new MetaCommand.PutNode(atLevel7(peer(name)))));
        meta.apply(new MetaCommand.RaiseFeatureLevel(7));
        PeerId reborn = PeerId.parse("n4~0000000b");

        meta.apply(new MetaCommand.PutNode(atLevel7(reborn)));

        assertThat(replicas().recovery()).isEqualTo(Map.of(peer("n3"), Phase.RETIRING, reborn, Phase.JOINING));
        assertThat(replicas().voters()).containsExactlyInAnyOrderElementsOf(ORIGIN);
    }

    private static NodeEntry atLevel7(PeerId id) {
        NodeEntry node = Samples.node(id, Peer.Kind.VOTER);
        return new NodeEntry(
                node.name(), node.raft(), node.routeAddress(), node.clientAddress(), 7, node.limits(), node.tags());
    }

    private void advance(String... nodes) {
        for (String node : nodes) {
            meta.apply(new MetaCommand.AdvanceRecovery(
                    STREAM, peer(node), replicas().revision()));
        }
    }

    private void halt() {
        meta.apply(new MetaCommand.ReportHalted(STREAM, replicas().revision()));
    }

    private Replicas replicas() {
        return meta.image().stream(1).orElseThrow().replicas();
    }
}
