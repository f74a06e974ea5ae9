package io.tidemark.meta.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.tidemark.meta.Samples;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Move;
import io.tidemark.meta.image.Replicas;
import io.tidemark.meta.image.StreamId;
import io.tidemark.raft.PeerId;
import io.tidemark.stream.model.config.DesiredConsumers;
import io.tidemark.stream.model.config.StoreLimits;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfig.Storage;
import io.tidemark.stream.model.config.StreamPlacement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PlacementTest {
    private static final PlacementPolicy POLICY = PlacementPolicy.of(1, "");
    private static final Map<String, MetaImage.NodeEntry> NODES =
            Map.of("n1", Samples.node("n1"), "n2", Samples.node("n2"), "n3", Samples.node("n3"));

    private int streams;

    @Test
    void theLeastLoadedNodesAreChosen() {
        MetaImage image = image(Map.of(1, stream("n1"), 2, stream("n2"), 3, stream("n1")));

        assertThat(Placement.choose(image, NODES.keySet(), asked(1), "", POLICY))
                .contains(List.of(Samples.peer("n3")));
        assertThat(Placement.choose(image, NODES.keySet(), asked(2), "", POLICY))
                .contains(List.of(Samples.peer("n3"), Samples.peer("n2")));
    }

    @Test
    void theCreatingClientsNodeLeadsFirst() {
        MetaImage image = image(Map.of());

        assertThat(Placement.choose(image, NODES.keySet(), asked(3), "n2", POLICY))
                .contains(List.of(Samples.peer("n2"), Samples.peer("n1"), Samples.peer("n3")));
        assertThat(Placement.choose(image, NODES.keySet(), asked(1), "n2", POLICY))
                .contains(List.of(Samples.peer("n2")));
    }

    @Test
    void oneClientsNodeDoesNotLeadEverything() {
        Map<Integer, StreamAssignment> streams = new HashMap<>();
        Map<PeerId, Integer> led = new HashMap<>();
        for (int i = 1; i <= 30; i++) {
            List<PeerId> peers = Placement.choose(image(streams), NODES.keySet(), asked(3), "n2", POLICY)
                    .orElseThrow();
            streams.put(i, stream(peers));
            led.merge(peers.get(0), 1, Integer::sum);
        }

        assertThat(led)
                .containsOnly(
                        entry(Samples.peer("n1"), 7), entry(Samples.peer("n2"), 16), entry(Samples.peer("n3"), 7));
    }

    @Test
    void liveNodesAreChosenFirst() {
        MetaImage image = image(Map.of(1, stream("n2")));

        assertThat(Placement.choose(image, Set.of("n2", "stranger"), asked(1), "", POLICY))
                .contains(List.of(Samples.peer("n2")));
    }

    @Test
    void aMajorityOfLiveNodesIsEnoughAndOneOfThemLeads() {
        MetaImage image = image(Map.of());

        assertThat(Placement.choose(image, Set.of("n2", "n3"), asked(3), "n1", POLICY))
                .contains(List.of(Samples.peer("n2"), Samples.peer("n3"), Samples.peer("n1")));
        assertThat(Placement.choose(image, Set.of("n2"), asked(3), "", POLICY)).isEmpty();
        assertThat(Placement.choose(image, Set.of("n2"), asked(2), "", POLICY)).isEmpty();
    }

    @Test
    void onlyNodesWithRoomAreChosen() {
        MetaImage image = new MetaImage(
                1,
                "cluster",
                1,
                9,
                Map.of("n1", limited("n1", 99), "n2", limited("n2", 100)),
                Map.of(1, reserving("n2", 50)),
                Map.of());

        assertThat(Placement.choose(image, NODES.keySet(), asked(Storage.FILE, 60), "", POLICY))
                .contains(List.of(Samples.peer("n1")));
        assertThat(Placement.choose(image, Set.of("n2"), asked(Storage.FILE, 50), "", POLICY))
                .contains(List.of(Samples.peer("n2")));
        assertThat(Placement.choose(image, Set.of("n2"), asked(Storage.FILE, 51), "", POLICY))
                .isEmpty();
        assertThat(Placement.choose(image, NODES.keySet(), asked(Storage.FILE, 100), "", POLICY))
                .isEmpty();
        assertThat(Placement.choose(image, NODES.keySet(), asked(Storage.MEMORY, 100), "", POLICY))
                .isPresent();
    }

    @Test
    void aStreamWithoutMaxBytesAsksForAByte() {
        MetaImage full = new MetaImage(
                1, "cluster", 1, 9, Map.of("n1", limited("n1", 50)), Map.of(1, reserving("n1", 50)), Map.of());

        assertThat(Placement.choose(full, Set.of("n1"), asked(1), "", POLICY)).isEmpty();
    }

    @Test
    void anUpdateNeedsRoomOnlyForTheIncrease() {
        StreamAssignment stream = reserving("n1", 50);
        MetaImage image =
                new MetaImage(1, "cluster", 1, 9, Map.of("n1", limited("n1", 80)), Map.of(1, stream), Map.of());

        assertThat(Reservations.haveRoom(image, stream, asked(Storage.FILE, 80)))
                .isTrue();
        assertThat(Reservations.haveRoom(image, stream, asked(Storage.FILE, 81)))
                .isFalse();
        assertThat(Reservations.haveRoom(image, stream, asked(Storage.FILE, -1)))
                .isTrue();
    }

    @Test
    void tagsDecideWhereAStreamMayBe() {
        MetaImage image = tagged("az:1 ssd", "az:2 ssd", "az:2 big");

        assertThat(choose(image, 1, POLICY, "SSD", "!az:1")).contains(List.of(Samples.peer("n2")));
        assertThat(choose(image, 2, POLICY, "!big"))
                .hasValueSatisfying(
                        peers -> assertThat(peers).containsExactlyInAnyOrder(Samples.peer("n1"), Samples.peer("n2")));
        assertThat(choose(image, 2, POLICY, "big")).isEmpty();
        assertThat(Placement.obstacles(image, placed(2, "big", "!ssd"), POLICY))
                .isEqualTo(", tags not matched ['big']");
        assertThat(Placement.obstacles(image, placed(3, "!big"), POLICY)).isEqualTo(", tags excluded ['big']");
    }

    @Test
    void noTwoReplicasHaveAUniqueTagInCommon() {
        MetaImage image = tagged("az:1", "az:2", "az:2");
        PlacementPolicy unique = PlacementPolicy.of(1, "az:");

        assertThat(choose(image, 2, unique))
                .hasValueSatisfying(peers -> assertThat(peers).contains(Samples.peer("n1")));
        assertThat(choose(image, 3, unique)).isEmpty();
        assertThat(Placement.obstacles(image, placed(3), unique)).isEqualTo(", server tag not unique");
        assertThat(choose(image, 2, unique, "az:2")).isPresent();
    }

    @Test
    void aStreamMovesOnlyOffIneligibleNodes() {
        MetaImage image = tagged("ssd", "ssd", "big");
        StreamAssignment stream = stream(List.of(Samples.peer("n1"), Samples.peer("n3")));

        assertThat(Placement.change(
                        image,
                        NODES.keySet(),
                        stream,
                        placed(2, "ssd"),
                        new Move.MoveTarget(Move.Cause.RELOCATION, ""),
                        "",
                        POLICY))
                .contains(List.of(Samples.peer("n1"), Samples.peer("n2")));
        assertThat(Placement.change(
                        image,
                        NODES.keySet(),
                        stream,
                        placed(2),
                        new Move.MoveTarget(Move.Cause.RELOCATION, ""),
                        "",
                        POLICY))
                .contains(stream.peers());
    }

    private static Optional<List<PeerId>> choose(
            MetaImage image, int replicas, PlacementPolicy policy, String... tags) {
        return Placement.choose(image, NODES.keySet(), placed(replicas, tags), "", policy);
    }

    @Test
    void scalingNeedsALiveMajorityAsCreatingDoes() {
        StreamAssignment stream = stream("n1");
        Move.MoveTarget scale = new Move.MoveTarget(Move.Cause.SCALE, "");

        assertThat(Placement.change(image(Map.of()), Set.of("n1", "n3"), stream, asked(3), scale, "", POLICY)
                        .orElseThrow())
                .hasSize(3)
                .startsWith(Samples.peer("n1"), Samples.peer("n3"));
        assertThat(Placement.change(image(Map.of()), Set.of("n1"), stream, asked(3), scale, "", POLICY))
                .isEmpty();
    }

    @Test
    void scalingDownKeepsTheLeader() {
        StreamAssignment stream = stream(List.of(Samples.peer("n1"), Samples.peer("n2"), Samples.peer("n3")));

        assertThat(Placement.change(
                        image(Map.of()),
                        NODES.keySet(),
                        stream,
                        asked(1),
                        new Move.MoveTarget(Move.Cause.SCALE, ""),
                        "n3",
                        POLICY))
                .contains(List.of(Samples.peer("n3")));
    }

    private static StreamConfig placed(int replicas, String... tags) {
        return asked(replicas).withPlacement(new StreamPlacement("", List.of(tags)));
    }

    /** Nodes n1, n2, … with these tags. */
    private static MetaImage tagged(String... tags) {
        Map<String, NodeEntry> nodes = new TreeMap<>();
        for (String each : tags) {
            NodeEntry plain = Samples.node("n" + (nodes.size() + 1));
            nodes.put(
                    plain.name(),
                    new NodeEntry(
                            plain.name(),
                            plain.raft(),
                            plain.routeAddress(),
                            plain.clientAddress(),
                            plain.featureLevel(),
                            plain.limits(),
                            List.of(each.split(" "))));
        }
        return new MetaImage(1, "cluster", 1, 9, nodes, Map.of(), Map.of());
    }

    private static NodeEntry limited(String name, long fileBytes) {
        NodeEntry plain = Samples.node(name);
        return new NodeEntry(
                name,
                plain.raft(),
                plain.routeAddress(),
                plain.clientAddress(),
                plain.featureLevel(),
                new StoreLimits(Long.MAX_VALUE, fileBytes),
                plain.tags());
    }

    private StreamAssignment reserving(String peer, long bytes) {
        return stream(peer).with(asked(Storage.FILE, bytes), 1);
    }

    private static StreamConfig asked(int replicas) {
        return Samples.replicated(Samples.stream("S"), replicas);
    }

    private static StreamConfig asked(Storage storage, long maxBytes) {
        return Samples.limited(Samples.stream("S"), storage, maxBytes);
    }

    private static MetaImage image(Map<Integer, StreamAssignment> streams) {
        return new MetaImage(1, "cluster", 1, 9, NODES, streams, Map.of());
    }

    private StreamAssignment stream(String peer) {
        return stream(List.of(Samples.peer(peer)));
    }

    /** Each stream gets its own number and group. */
    private StreamAssignment stream(List<PeerId> peers) {
        streams++;
        return new StreamAssignment(
                new StreamId("stream-" + streams),
                streams,
                Samples.group(streams),
                Replicas.bootstrap(peers, 1),
                Samples.ACCOUNT,
                Samples.stream("S" + streams),
                0,
                1,
                DesiredConsumers.NONE,
                List.of());
    }
}
