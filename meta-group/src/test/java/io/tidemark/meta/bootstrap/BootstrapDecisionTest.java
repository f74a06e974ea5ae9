package io.tidemark.meta.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.meta.Samples;
import io.tidemark.meta.bootstrap.Announcement.Standing;
import io.tidemark.meta.bootstrap.BootstrapDecision.Decision;
import io.tidemark.meta.bootstrap.NodeIdentity.Stage;
import io.tidemark.raft.FeatureLevels;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BootstrapDecisionTest {
    @Test
    void aNodeWithoutAClusterBlockBootstrapsAlone() {
        Decision decision = BootstrapDecision.decide(
                empty("a", ""), new BootstrapDecision.KnownNodes(false, 0, 0, "", Set.of(), List.of()));

        assertThat(decision).isEqualTo(new Decision.BootstrapCluster());
    }

    @Test
    void anEmptyNodeWithoutRoutesBootstraps() {
        assertThat(BootstrapDecision.decide(empty("a", ""), routes(0, 0))).isEqualTo(new Decision.BootstrapCluster());
    }

    @Test
    void anEmptyNodeWithRoutesNeverBootstrapsAlone() {
        assertThat(BootstrapDecision.decide(empty("a", ""), routes(3, 2))).isInstanceOf(Decision.Wait.class);
        assertThat(BootstrapDecision.decide(empty("a", ""), routes(1, 0))).isInstanceOf(Decision.Wait.class);
    }

    @Test
    void aNameThatResolvesOnlyToTheNodeItselfIsNoOtherNode() {
        assertThat(BootstrapDecision.decide(empty("a", "a"), routes(1, 0))).isInstanceOf(Decision.Wait.class);
        assertThat(BootstrapDecision.decide(empty("a", "a"), routes(1, 0, waiting("b", "a"))))
                .isEqualTo(new Decision.BootstrapCluster());
    }

    @Test
    void theBootstrapIsGrantedToTheSmallestName() {
        assertThat(BootstrapDecision.decide(empty("b", ""), routes(3, 2, waiting("a", ""), waiting("c", ""))))
                .isEqualTo(new Decision.Grant("a"));
    }

    @Test
    void theSmallestNameBootstrapsOnceItHasAllGrants() {
        assertThat(BootstrapDecision.decide(empty("a", "a"), routes(3, 2, waiting("b", "a"), waiting("c", ""))))
                .isEqualTo(new Decision.Wait("for the word of c"));
        assertThat(BootstrapDecision.decide(empty("a", "a"), routes(3, 2, waiting("b", "a"), waiting("c", "a"))))
                .isEqualTo(new Decision.BootstrapCluster());
    }

    @Test
    void oneMissingNodeHoldsTheBootstrapUp() {
        assertThat(BootstrapDecision.decide(empty("a", "a"), routes(3, 2, waiting("b", "a"))))
                .isInstanceOf(Decision.Wait.class);
    }

    @Test
    void aNodeWithoutAStoreCountsAsPresentButNeedNotGrant() {
        Announcement storeless = new Announcement(
                Samples.peer("a"), "", Standing.MEMBER, "", "", "", "", "", FeatureLevels.BUILD.upTo(1), false);

        assertThat(BootstrapDecision.decide(empty("b", ""), routes(3, 2, storeless)))
                .isInstanceOf(Decision.Wait.class);
        assertThat(BootstrapDecision.decide(empty("b", ""), routes(3, 2, storeless, waiting("c", ""))))
                .isEqualTo(new Decision.Grant("b"));
        assertThat(BootstrapDecision.decide(empty("b", "b"), routes(3, 2, storeless, waiting("c", "b"))))
                .isEqualTo(new Decision.BootstrapCluster());
    }

    @Test
    void aNodeThatSeesOnlyNodesWithoutAStoreWaitsForTheirNeighbours() {
        Announcement storeless = new Announcement(
                Samples.peer("a"), "", Standing.MEMBER, "", "", "", "", "", FeatureLevels.BUILD.upTo(1), false);

        assertThat(BootstrapDecision.decide(
                        empty("b", "b"),
                        new BootstrapDecision.KnownNodes(
                                true, 1, 1, "the interest of a", Set.of(), List.of(storeless))))
                .isInstanceOf(Decision.Wait.class);
        assertThat(BootstrapDecision.decide(empty("b", "b"), routes(1, 1, storeless)))
                .isEqualTo(new Decision.BootstrapCluster());
    }

    @Test
    void aClaimIsGivenUpForASmallerName() {
        assertThat(BootstrapDecision.decide(empty("b", "b"), routes(1, 1, waiting("a", ""), waiting("c", "b"))))
                .isEqualTo(new Decision.Grant("a"));
    }

    @Test
    void aGrantMovesOnlyOnceItsHolderHasGivenUpItsClaim() {
        assertThat(BootstrapDecision.decide(empty("c", "b"), routes(1, 1, waiting("a", "a"), waiting("b", "b"))))
                .isInstanceOf(Decision.Wait.class);
        assertThat(BootstrapDecision.decide(empty("c", "b"), routes(1, 1, waiting("a", "a"), waiting("b", ""))))
                .isInstanceOf(Decision.Wait.class);
        assertThat(BootstrapDecision.decide(empty("c", "b"), routes(1, 1, waiting("a", "a"), waiting("b", "a"))))
                .isEqualTo(new Decision.Grant("a"));
    }

    @Test
    void aGrantIsKeptWhileItsHolderIsAway() {
        assertThat(BootstrapDecision.decide(empty("c", "a"), routes(1, 1, waiting("b", "b"))))
                .isEqualTo(new Decision.Wait("for a to found the cluster"));
    }

    @Test
    void aNodeThatReachesAClusterJoinsIt() {
        assertThat(BootstrapDecision.decide(empty("a", "a"), routes(3, 2, waiting("b", "a"), member("c", "X"))))
                .isEqualTo(new Decision.Join("X"));
    }

    @Test
    void aWipedNodeJoinsItsLivingCluster() {
        assertThat(BootstrapDecision.decide(empty("a", ""), routes(0, 0, member("b", "X"), member("c", "X"))))
                .isEqualTo(new Decision.Join("X"));
    }

    @Test
    void anEstablishedClusterIsPreferredToAYieldingOne() {
        assertThat(BootstrapDecision.decide(empty("d", ""), routes(2, 2, yielding("a", "X"), member("b", "Y"))))
                .isEqualTo(new Decision.Join("Y"));
    }

    @Test
    void twoClustersAreNamedAndNeitherIsJoined() {
        Decision decision = BootstrapDecision.decide(empty("d", ""), routes(2, 2, member("a", "X"), member("b", "Y")));

        assertThat(decision).isInstanceOf(Decision.Refuse.class);
        assertThat(decision.toString()).contains("X").contains("Y");
    }

    @Test
    void onlyTheNamedInitialMembersBootstrapTogether() {
        BootstrapDecision.KnownNodes two = new BootstrapDecision.KnownNodes(
                true, 1, 1, "", Set.of("b", "c"), List.of(waiting("a", ""), waiting("c", "b")));

        assertThat(BootstrapDecision.decide(empty("b", "b"), two)).isEqualTo(new Decision.BootstrapCluster());
        BootstrapDecision.KnownNodes asA = new BootstrapDecision.KnownNodes(
                true, 1, 1, "", Set.of("b", "c"), List.of(waiting("b", ""), waiting("c", "")));
        assertThat(BootstrapDecision.decide(empty("a", ""), asA))
                .isEqualTo(new Decision.Wait("to be taken in by the founders"));
        BootstrapDecision.KnownNodes missing =
                new BootstrapDecision.KnownNodes(true, 1, 1, "", Set.of("b", "c"), List.of(waiting("a", "")));
        assertThat(BootstrapDecision.decide(empty("b", ""), missing))
                .isEqualTo(new Decision.Wait("for the founders c"));
    }

    @Test
    void anInterruptedBootstrapIsResumed() {
        BootstrapDecision.Self initialMember =
                new BootstrapDecision.Self("b", Stage.FOUNDING, "X", "b", Standing.WAITING);

        assertThat(BootstrapDecision.decide(initialMember, routes(3, 2))).isEqualTo(new Decision.BootstrapCluster());
    }

    @Test
    void aJoiningNodeContinuesEvenIfTheInitialMemberIsGone() {
        BootstrapDecision.Self joining = new BootstrapDecision.Self("b", Stage.JOINING, "X", "a", Standing.MEMBER);

        assertThat(BootstrapDecision.decide(joining, routes(3, 2, waiting("c", "a"))))
                .isEqualTo(new Decision.Join("X"));
    }

    @Test
    void anUnusedSingleNodeClusterYields() {
        BootstrapDecision.Self alone = new BootstrapDecision.Self("a", Stage.MEMBER, "X", "", Standing.YIELDING);

        assertThat(BootstrapDecision.decide(alone, routes(0, 0, member("b", "Y"))))
                .isEqualTo(new Decision.Abandon("Y"));
        assertThat(BootstrapDecision.decide(alone, routes(0, 0, yielding("b", "Y"))))
                .isEqualTo(new Decision.Stay());
        assertThat(BootstrapDecision.decide(alone, routes(0, 0, waiting("b", ""))))
                .isEqualTo(new Decision.Stay());
    }

    @Test
    void aUsedClusterRefusesAnotherNamingBoth() {
        BootstrapDecision.Self used = new BootstrapDecision.Self("a", Stage.MEMBER, "X", "", Standing.MEMBER);

        Decision decision = BootstrapDecision.decide(used, routes(0, 0, member("b", "Y")));

        assertThat(decision).isInstanceOf(Decision.Refuse.class);
        assertThat(decision.toString()).contains("X").contains("Y");
    }

    private static BootstrapDecision.Self empty(String name, String grantedTo) {
        return new BootstrapDecision.Self(name, Stage.NONE, "", grantedTo, Standing.WAITING);
    }

    private static BootstrapDecision.KnownNodes routes(int configured, int toOthers, Announcement... present) {
        return new BootstrapDecision.KnownNodes(true, configured, toOthers, "", Set.of(), Arrays.asList(present));
    }

    private static Announcement waiting(String name, String grantedTo) {
        return announcement(name, Standing.WAITING, "", grantedTo);
    }

    private static Announcement member(String name, String clusterId) {
        return announcement(name, Standing.MEMBER, clusterId, "");
    }

    private static Announcement yielding(String name, String clusterId) {
        return announcement(name, Standing.YIELDING, clusterId, "");
    }

    private static Announcement announcement(String name, Standing standing, String clusterId, String grantedTo) {
        return new Announcement(
                Samples.peer(name),
                "",
                standing,
                clusterId,
                grantedTo,
                name + ":1",
                "",
                "",
                FeatureLevels.BUILD.upTo(1),
                false);
    }
}
