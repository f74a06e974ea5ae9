package io.tidemark.node.backend;

import static io.tidemark.node.Assignments.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.GroupStatus;
import io.tidemark.raft.Leadership;
import io.tidemark.raft.Peer;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ShutdownLeadershipTransferTest {
    @Test
    void aNodeThatHasJustRestartedIsChosenOnlyIfNoOtherCanLead() {
        ShutdownLeadershipTransfer handOver = new ShutdownLeadershipTransfer();
        handOver.linked(Set.of("n2"));
        handOver.linked(Set.of("n3"));
        handOver.linked(Set.of("n2", "n3"));

        assertThat(handOver.successor(group(true), peer(1))).contains(peer(3));
        assertThat(handOver.successor(group(false), peer(1))).contains(peer(2));
    }

    private static GroupStatus group(boolean isThirdCurrent) {
        return new GroupStatus(
                new Leadership(Leadership.Role.LEADER, 1, peer(1)),
                0,
                1,
                1,
                List.of(member(1, true), member(2, true), member(3, isThirdCurrent)));
    }

    private static GroupStatus.Member member(int node, boolean isCurrent) {
        return new GroupStatus.Member(new Peer(peer(node), "host:7222", Peer.Kind.VOTER), isCurrent, false, 0, 0);
    }
}
