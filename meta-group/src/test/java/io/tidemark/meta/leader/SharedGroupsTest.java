package io.tidemark.meta.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.meta.Samples;
import io.tidemark.meta.image.Capacity;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Replicas;
import io.tidemark.meta.image.Replicas.Phase;
import io.tidemark.meta.image.StreamId;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.stream.model.config.DesiredConsumers;
import io.tidemark.stream.model.config.StreamConfig;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SharedGroupsTest {
    private static final PlacementPolicy POLICY = PlacementPolicy.of(1, "");
    private static final int PER_NODE = POLICY.groupsPerNode();
    private static final Map<String, NodeEntry> NODES =
            Map.of("n1", Samples.node("n1"), "n2", Samples.node("n2"), "n3", Samples.node("n3"));
    private static final List<PeerId> PEERS = List.of(Samples.peer("n1"), Samples.peer("n2"), Samples.peer("n3"));
    private static final StreamConfig ASKED = Samples.replicated(Samples.stream("X", "x"), 3);

    private final Map<Integer, StreamAssignment> streams = new TreeMap<>();

    @Test
    void theFirstStreamsHaveGroupsOfTheirOwn() {
        for (int i = 1; i < PER_NODE; i++) {
            add(i, i);
        }
        assertThat(choose()).isEmpty();

        add(PER_NODE, PER_NODE);
        assertThat(choose()).isPresent();
    }

    @Test
    void theGroupWithTheFewestStreamsIsJoined() {
        fill();
        add(100, 1);
        add(101, 2);
        streams.remove(3);
        add(3, 4);
        add(102, 30);

        assertThat(choose()).contains(Samples.group(5));
    }

    @Test
    void aGroupThatIsBeingMovedIsLeftAlone() {
        fill();
        streams.replaceAll((number, stream) ->
                number == 7 ? stream : stream.with(stream.replicas().with(Samples.peer("n2"), Phase.JOINING, 9)));

        assertThat(choose()).contains(Samples.group(7));
    }

    @Test
    void aGroupThatLacksANodeIsJoinedOnlyIfANewOneWouldLackItToo() {
        fill();
        List<PeerId> others = List.of(Samples.peer("n1"), Samples.peer("n2"), Samples.peer("n4"));

        assertThat(SharedGroups.choose(image(), Set.of("n1", "n2"), ASKED, PEERS, POLICY))
                .isPresent();
        assertThat(SharedGroups.choose(image(), Set.of("n1", "n2", "n4"), ASKED, others, POLICY))
                .isEmpty();
    }

    @Test
    void aNodeAtItsLimitOfGroupsIsNamed() {
        for (int i = 1; i < Capacity.UNKNOWN.groups(); i++) {
            add(i, i);
        }
        assertThat(new NodeLoads(image()).refuseGroup(PEERS)).isEmpty();

        add(Capacity.UNKNOWN.groups(), Capacity.UNKNOWN.groups());

        assertThat(new NodeLoads(image()).refuseGroup(PEERS).orElseThrow().description())
                .endsWith("node n1 is at its limit of 256");
    }

    @Test
    void anAccountThatHasMostOfANodesGroupsLeavesTheLastOnesToOthers() {
        for (int i = 1; i < 240; i++) {
            add(i, i);
        }
        assertThat(new NodeLoads(image()).refuseShare(PEERS, Samples.ACCOUNT)).isEmpty();

        add(240, 240);

        NodeLoads loads = new NodeLoads(image());
        assertThat(loads.refuseShare(PEERS, Samples.ACCOUNT).orElseThrow().description())
                .endsWith("node n1 keeps the last of its 256 for other accounts");
        assertThat(loads.refuseShare(PEERS, "another")).isEmpty();
    }

    private void fill() {
        for (int i = 1; i <= PER_NODE; i++) {
            add(i, i);
        }
    }

    private Optional<GroupId> choose() {
        return SharedGroups.choose(image(), NODES.keySet(), ASKED, PEERS, POLICY);
    }

    private MetaImage image() {
        return new MetaImage(1, "c", 1, 200, NODES, streams, Map.of());
    }

    private void add(int number, int group) {
        streams.put(
                number,
                new StreamAssignment(
                        new StreamId("stream-" + number),
                        number,
                        Samples.group(group),
                        Replicas.bootstrap(PEERS, 1),
                        Samples.ACCOUNT,
                        Samples.replicated(Samples.stream("S" + number, "s." + number), 3),
                        0,
                        1,
                        DesiredConsumers.NONE,
                        List.of()));
    }
}
