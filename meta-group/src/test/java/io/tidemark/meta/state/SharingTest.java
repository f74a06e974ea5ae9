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
import io.tidemark.meta.image.MetaImage.Tombstone;
import io.tidemark.meta.image.Move;
import io.tidemark.meta.image.Replicas.Phase;
import io.tidemark.meta.image.StreamId;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.stream.model.config.StreamConfig;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests streams that share a group, and streams that leave it. */
class SharingTest {
    private static final StreamId FIRST = new StreamId("stream-1");
    private static final StreamId SECOND = new StreamId("stream-2");
    private static final List<PeerId> PEERS = List.of(peer("n1"), peer("n2"), peer("n3"));

    private final MetaMachineFixture meta = new MetaMachineFixture();

    @BeforeEach
    void twoStreamsInOneGroup() {
        meta.apply(new MetaCommand.BootstrapCluster("11111111-1111-1111-1111-111111111111", Samples.node("n1")));
        meta.apply(new MetaCommand.PutNode(Samples.node("n2")));
        meta.apply(new MetaCommand.PutNode(Samples.node("n3")));
        create(1, null);
        create(2, group(1));
    }

    @Test
    void aJoiningStreamGetsTheGroupAndItsReplicas() {
        assertThat(of(2).group()).isEqualTo(group(1));
        assertThat(of(2).replicas()).isEqualTo(of(1).replicas());
    }

    @Test
    void aGroupIsRemovedWithItsLastStreamAndIsNotJoinedAgain() {
        meta.apply(new MetaCommand.DeleteStream(FIRST));
        meta.apply(new MetaCommand.DeleteStream(SECOND));

        create(3, group(1));

        assertThat(of(3).group()).isEqualTo(group(3));
    }

    @Test
    void aReplicaIsRepairedForAllStreamsInTheGroup() {
        meta.apply(new MetaCommand.ReportDamaged(
                SECOND, peer("n3"), of(2).replicas().revision()));

        assertThat(of(1).replicas()).isEqualTo(of(2).replicas());
        assertThat(of(1).replicas().recovery()).isEqualTo(Map.of(peer("n3"), Phase.REMOVING));
    }

    @Test
    void aDeletedStreamIsForgottenOnceItsGroupHasDroppedIt() {
        meta.apply(new MetaCommand.DeleteStream(SECOND));
        assertThat(meta.image().tombstones()).containsOnlyKeys(SECOND);

        meta.apply(new MetaCommand.ReportDropped(SECOND));
        assertThat(meta.image().tombstones()).isEmpty();
        assertThat(meta.apply(new MetaCommand.ReportDropped(SECOND))).isInstanceOf(MetaReply.Done.class);
    }

    @Test
    void aStreamThatChangesItsReplicasAloneGetsItsOwnGroup() {
        place(List.of(peer("n2")), group(9));

        assertThat(of(1).group()).isEqualTo(group(1));
        assertThat(of(1).replicas().recovery()).isEmpty();
        assertThat(of(2).group()).isEqualTo(group(9));
        assertThat(of(2).replicas().former()).isEqualTo(group(1));
        assertThat(of(2).replicas().initialMembers()).isEqualTo(PEERS);
        assertThat(of(2).replicas().peers()).containsExactly(peer("n2"));
        assertThat(of(2).replicas().recovery())
                .isEqualTo(Map.of(peer("n1"), Phase.RETIRING, peer("n3"), Phase.RETIRING));
        create(3, group(9));
        assertThat(of(3).group()).isEqualTo(group(3));

        meta.apply(new MetaCommand.ReportSettled(SECOND));

        assertThat(of(2).replicas().former()).isNull();
        assertThat(meta.image().tombstones().values())
                .extracting(Tombstone::group)
                .containsExactly(group(1));
    }

    /**
     * The seed is deleted with the former group, so an initial member that is restored from an older backup would start
     * empty.
     */
    @Test
    void fromLevelSevenOnASettledGroupHasNoInitialMembers() {
        for (NodeEntry node : meta.image().nodes().values()) {
            meta.apply(new MetaCommand.PutNode(new NodeEntry(
                    node.name(),
                    node.raft(),
                    node.routeAddress(),
                    node.clientAddress(),
                    7,
                    node.limits(),
                    node.tags())));
        }
        meta.apply(new MetaCommand.RaiseFeatureLevel(7));
        place(List.of(peer("n2")), group(9));

        meta.apply(new MetaCommand.ReportSettled(SECOND));

        assertThat(of(2).replicas().initialMembers()).isEmpty();
    }

    @Test
    void allStreamsMoveTogetherIfNoneIsSplitOff() {
        place(List.of(peer("n1"), peer("n2")), null);

        assertThat(of(2).group()).isEqualTo(group(1));
        assertThat(of(1).replicas()).isEqualTo(of(2).replicas());
        assertThat(of(1).replicas().recovery()).isEqualTo(Map.of(peer("n3"), Phase.RETIRING));
    }

    @Test
    void aGroupKeepsItsPeersUntilTheyHaveCopiedALeavingStream() {
        place(List.of(peer("n2")), group(9));
        MetaCommand shrink = new MetaCommand.PlaceStream(
                FIRST,
                replicated(of(1).config(), 1),
                List.of(peer("n1")),
                of(1).replicas().revision(),
                new Move.MoveTarget(Move.Cause.SCALE, ""),
                group(8));

        assertThat(meta.apply(shrink)).isInstanceOf(MetaReply.Refused.class);
        meta.apply(new MetaCommand.ReportSettled(SECOND));
        assertThat(meta.apply(shrink)).isInstanceOf(MetaReply.Put.class);
    }

    @Test
    void aStreamDeletedDuringASplitLeavesATombstoneInBothGroups() {
        place(List.of(peer("n2")), group(9));

        meta.apply(new MetaCommand.DeleteStream(SECOND));

        assertThat(meta.image().tombstones().values())
                .allMatch(tombstone -> tombstone.isOf(SECOND))
                .extracting(Tombstone::group)
                .containsExactlyInAnyOrder(group(1), group(9));
    }

    @Test
    void whileMembersChangeADeletedStreamHasStoppedOnceAllAreGone() {
        meta.apply(new MetaCommand.DeleteStream(FIRST));
        place(List.of(peer("n1")), null);
        meta.apply(new MetaCommand.DeleteStream(SECOND));

        for (PeerId peer : PEERS) {
            assertThat(meta.image().tombstones().get(SECOND)).matches(tombstone -> !tombstone.isStopped());
            meta.apply(new MetaCommand.ReportDestroyed(SECOND, peer));
        }
        assertThat(meta.image().tombstones()).doesNotContainKey(SECOND);
    }

    private void place(List<PeerId> peers, @org.jspecify.annotations.Nullable GroupId apart) {
        StreamConfig config = replicated(of(2).config(), peers.size());
        assertThat(meta.apply(new MetaCommand.PlaceStream(
                        SECOND,
                        config,
                        peers,
                        of(2).replicas().revision(),
                        new Move.MoveTarget(apart == null ? Move.Cause.WHOLE_GROUP : Move.Cause.SCALE, ""),
                        apart)))
                .isInstanceOf(MetaReply.Put.class);
    }

    private void create(int number, @org.jspecify.annotations.Nullable GroupId joins) {
        StreamConfig config = replicated(stream("S" + number, "s." + number), 3);
        assertThat(meta.apply(new MetaCommand.CreateStream(
                        new StreamId("stream-" + number), group(number), PEERS, Samples.ACCOUNT, config, -1, joins)))
                .isInstanceOf(MetaReply.Put.class);
    }

    private StreamAssignment of(int number) {
        return meta.image().stream(number).orElseThrow();
    }
}
