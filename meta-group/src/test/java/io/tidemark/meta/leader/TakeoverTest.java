package io.tidemark.meta.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.meta.Samples;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Replicas;
import io.tidemark.meta.image.StreamId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.stream.model.config.DesiredConsumers;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TakeoverTest {
    private static final MetaImage IMAGE = new MetaImage(
            1,
            "cluster",
            1,
            9,
            Map.of("n1", Samples.node("n1"), "n2", Samples.node("n2"), "n3", Samples.node("n3")),
            Map.of(1, stream("ONE", "n3"), 2, stream("THREE", "n1", "n2", "n3"), 3, stream("ELSEWHERE", "n1")),
            Map.of());

    @Test
    void aNewStoreUnderAKnownNameHasAPreviousOwner() {
        PeerId reborn = new PeerId("n3", "00000009");

        assertThat(Takeover.ownerBefore(IMAGE, Samples.node(reborn, Peer.Kind.LISTENER)))
                .isEqualTo(Samples.peer("n3"));
        assertThat(Takeover.ownerBefore(IMAGE, Samples.node("n3"))).isNull();
        assertThat(Takeover.ownerBefore(IMAGE, Samples.node("n4"))).isNull();
    }

    @Test
    void streamsThatDependOnOneStoreWouldBeLostWithIt() {
        assertThat(Takeover.lost(IMAGE, Samples.peer("n3"))).containsExactly("ONE");
        assertThat(Takeover.lost(IMAGE, Samples.peer("n2"))).isEmpty();
    }

    private static StreamAssignment stream(String name, String... peers) {
        return new StreamAssignment(
                new StreamId(name),
                name.length(),
                Samples.group(name.length()),
                Replicas.bootstrap(List.of(peers).stream().map(Samples::peer).toList(), 1),
                Samples.ACCOUNT,
                Samples.stream(name),
                0,
                1,
                DesiredConsumers.NONE,
                List.of());
    }
}
