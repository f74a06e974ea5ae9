package io.tidemark.gateway.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.subject.StreamSubjects;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.meta.bootstrap.Announcement;
import io.tidemark.raft.ClusterSecret;
import io.tidemark.raft.FeatureLevels;
import io.tidemark.raft.PeerId;
import io.tidemark.storage.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class LinkTableTest {
    private final List<OutboundLink> links = new ArrayList<>();

    /** One thread closes a link after an idle timeout while its hello arrives on another thread. */
    @Test
    void aHelloAfterTheLinkClosedDoesNotBlockTheNextLink() throws IOException {
        try (LinkPort port = new LinkPort(config(List.of()))) {
            String address = "127.0.0.1:" + port.listen(line -> new Silence());
            LinkTable table = table(List.of(address));
            table.announce(announcement("n1"));
            dial(table, port, 0);
            table.down(links.get(0));

            assertThat(table.hello(links.get(0), announcement("n2"))).isFalse();
            assertThat(table.up()).isEmpty();

            dial(table, port, TimeUnit.MINUTES.toNanos(1));
            assertThat(links).hasSize(2);
            assertThat(table.hello(links.get(1), announcement("n2"))).isTrue();
            assertThat(table.up()).containsOnlyKeys("n2").containsValue(links.get(1));
        }
    }

    @Test
    void buildsAreLinkedIfTheyShareAFeatureLevel() {
        LinkTable table = table(List.of());
        table.announce(announcement("n1", 7, 8));
        LinkPolicy policy = new LinkPolicy("c", table);

        assertThat(policy.refusalReason("c", heard(6, 7))).isNull();
        assertThat(policy.refusalReason("c", heard(8, 9))).isNull();
        assertThat(policy.refusalReason("c", heard(0, 5)))
                .contains("n2 speaks feature level 5", "levels 7 to 8", "stop all nodes");
        assertThat(policy.refusalReason("c", heard(9, 10))).contains("n2 speaks feature levels 9 to 10");
    }

    @Test
    void aBuildBelowTheClustersLevelIsRefused() {
        assertThat(heard(6, 7).refusalAt(7)).isEmpty();
        assertThat(heard(6, 7).refusalAt(8).orElseThrow()).contains("the cluster has level 8");
    }

    private static Announcement heard(int oldest, int newest) {
        return Wire.announcement(
                Wire.hello("c", false, announcement("n2", oldest, newest)).getHello(), "");
    }

    private static LinkTable table(List<String> seeds) {
        return new LinkTable(
                config(seeds),
                new PeerId("n1", "00000001"),
                new SubjectRouter(new StreamSubjects(), new HeapBudget(1 << 20).subscriptions(), bound -> 0));
    }

    private void dial(LinkTable table, LinkPort port, long afterNanos) {
        table.dial(System.nanoTime() + afterNanos, address -> {
            OutboundLink link =
                    new OutboundLink(address, port, new HeapBudget(1 << 20).links(), 0, new SilentLinkEvents());
            links.add(link);
            return link;
        });
    }

    static RouteConfig config(List<String> seeds) {
        return new RouteConfig("c", "127.0.0.1", -1, seeds, ClusterSecret.of("c", List.of()), null, false);
    }

    static Announcement announcement(String node) {
        return announcement(node, 1, 1);
    }

    private static Announcement announcement(String node, int oldest, int newest) {
        return new Announcement(
                new PeerId(node, "00000001"),
                node,
                Announcement.Standing.WAITING,
                "",
                "",
                node + ":7222",
                node + ":6222",
                node + ":4222",
                new FeatureLevels(oldest, newest),
                false);
    }

    private static final class Silence implements LinkStream.Handler {
        @Override
        public void frame(Bytes frame) {}

        @Override
        public void writable() {}

        @Override
        public void closed(String cause) {}
    }
}
