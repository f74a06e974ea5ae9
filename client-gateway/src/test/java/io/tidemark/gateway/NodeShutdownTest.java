package io.tidemark.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.gateway.route.RouteConfig;
import io.tidemark.gateway.route.RouteTraffic;
import io.tidemark.gateway.route.Routes;
import io.tidemark.gateway.subject.ReplyForwarder;
import io.tidemark.meta.bootstrap.Announcement;
import io.tidemark.raft.ClusterSecret;
import io.tidemark.raft.FeatureLevels;
import io.tidemark.raft.PeerId;
import io.tidemark.storage.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node shuts down while its clients have requests in flight. */
class NodeShutdownTest {
    private static final ClusterSecret SECRET = ClusterSecret.drawn();

    @RegisterExtension
    final OpenGateway leaving = new OpenGateway();

    @RegisterExtension
    final OpenGateway staying = new OpenGateway();

    private final Map<String, String> addresses = new HashMap<>();
    private Routes toStaying;
    private Routes toLeaving;
    private RawClient service;

    @BeforeEach
    void link() throws IOException {
        toStaying = routes("a", leaving);
        toLeaving = routes("b", staying);
        for (Routes one : List.of(toStaying, toLeaving)) {
            one.members(addresses);
            one.start();
        }
        service = staying.client();
        service.send("SUB ask 1\r\n");
        await("the service is known")
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(2))
                .until(() -> toStaying.isUp("b")
                        && toLeaving.isUp("a")
                        && leaving.get().outbox().hasInterest("$G", "ask", null));
    }

    private Routes routes(String name, OpenGateway gateway) throws IOException {
        PeerId id = new PeerId(name, "1");
        Routes routes = new Routes(
                new RouteConfig("c", "127.0.0.1", -1, List.of(), SECRET, null, false),
                id,
                gateway.get().router(),
                gateway.get().memory().links());
        gateway.get().router().links(routes);
        String address = "127.0.0.1:" + routes.listen();
        addresses.put(name, address);
        routes.announce(new Announcement(
                id, "", Announcement.Standing.MEMBER, "", "", "", address, "", FeatureLevels.BUILD.upTo(1), false));
        return routes;
    }

    @AfterEach
    void unlink() {
        toStaying.close();
        toLeaving.close();
    }

    @Test
    void responsesAreForwardedOnceToTheClientsNextNode() throws IOException {
        RawClient before = leaving.client();
        before.send("SUB _INBOX.c.* 1\r\nPUB ask _INBOX.c.1 0\r\n\r\n");
        service.lines(2);
        RawClient after = staying.client();

        leaving.get().lameDuck(Duration.ZERO, Duration.ZERO, List.of(), List.of());
        before.rest();
        before.send("PUB ask _INBOX.c.2 0\r\n\r\n");
        assertThat(service.lines(2)).startsWith("MSG ask 1 _INBOX.c.2 ");
        service.send("PUB _INBOX.c.1 0\r\n\r\n");
        service.barrier();
        after.send("SUB _INBOX.c.* 1\r\n");

        assertThat(after.lines(2)).isEqualTo("MSG _INBOX.c.1 1 0\r\n\r\n");
        service.send("PUB _INBOX.c.2 0\r\n\r\n");
        service.barrier();
        await("the stand-in has gone")
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(2))
                .until(() -> !staying.get().outbox().hasInterest("$G", "_INBOX.c.2", ReplyForwarder.QUEUE));
        assertThat(after.barrier()).isEqualTo("MSG _INBOX.c.2 1 0\r\n\r\n");
    }

    @Test
    void aRunOfMessagesFromAnotherNodeIsDeliveredLikeSingleMessages() throws IOException {
        RawClient counting = staying.client();
        counting.send("SUB few 1\r\nUNSUB 1 2\r\n");
        await("it is known")
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(2))
                .until(() -> leaving.get().outbox().hasInterest("$G", "few", null));

        leaving.client()
                .send(
                        "PUB few 0\r\n\r\n".repeat(4)
                                + "PUB ask 1\r\na\r\nPUB ask re 1\r\nb\r\nHPUB ask re 12 13\r\nNATS/1.0\r\n\r\nc\r\nPUB ask \u00e8 0\r\n\r\n");

        assertThat(service.lines(10))
                .isEqualTo(
                        "MSG ask 1 1\r\na\r\nMSG ask 1 re 1\r\nb\r\nHMSG ask 1 re 12 13\r\nNATS/1.0\r\n\r\nc\r\nMSG ask 1 \u00e8 0\r\n\r\n");
        assertThat(counting.barrier()).isEqualTo("MSG few 1 0\r\n\r\n".repeat(2));
        assertThat(staying.get().sessions().traffic().messagesOut()).isEqualTo(6);
    }

    @Test
    void aLinkFlushesItsQueueBeforeItCloses() {
        Bytes payload = Bytes.wrap(new byte[100_000]);
        for (int i = 0; i < 200; i++) {
            leaving.get().outbox().publish("$G", "ask", Bytes.EMPTY, payload);
        }
        RouteTraffic traffic = toStaying.present().stream()
                .flatMap(node -> toStaying.traffic(node).stream())
                .findFirst()
                .orElseThrow();

        toStaying.close();

        assertThat(traffic.sent()).isEqualTo(new RouteTraffic.Amount(200, 20_000_000));
        assertThat(staying.get().sessions().traffic().messagesOut()).isEqualTo(200);
    }
}
