package io.tidemark.gateway.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.subject.interest.Links.Delivery;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.raft.ClusterSecret;
import io.tidemark.storage.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutboundLinkTest {
    private static final Bytes TOO_LARGE = Bytes.wrap(new byte[Wire.MAX_BODY_BYTES + 1]);

    @Test
    void anOversizedItemIsRefusedAndTheLinkStaysUp() {
        RouteConfig config =
                new RouteConfig("c", "127.0.0.1", -1, List.of(), ClusterSecret.of("c", List.of()), null, false);
        try (LinkPort port = new LinkPort(config)) {
            OutboundLink link =
                    new OutboundLink("127.0.0.1:1", port, new HeapBudget(1 << 20).links(), 0, new SilentLinkEvents());

            assertThatThrownBy(
                            () -> link.call(RouteService.Kind.STREAM, TOO_LARGE).join())
                    .hasMessageContaining("too large for a link");
            assertThat(link.send(delivery(TOO_LARGE))).isFalse();
            assertThat(link.send(delivery(Bytes.EMPTY))).isTrue();
        }
    }

    private static Delivery delivery(Bytes payload) {
        return new Delivery("A", "s", true, List.of(), 0, new Message("s", "", Bytes.EMPTY, payload));
    }
}
