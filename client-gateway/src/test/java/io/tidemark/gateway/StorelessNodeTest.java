package io.tidemark.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.json.JsonBody;
import io.tidemark.gateway.json.api.StreamConfigJson;
import io.tidemark.gateway.route.RouteConfig;
import io.tidemark.gateway.route.Routes;
import io.tidemark.gateway.subject.interest.InternalService.Request;
import io.tidemark.meta.bootstrap.Announcement;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Replicas;
import io.tidemark.meta.image.StreamId;
import io.tidemark.raft.ClusterSecret;
import io.tidemark.raft.FeatureLevels;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.config.DesiredConsumers;
import io.tidemark.stream.model.config.ServerLimits;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfigRules;
import io.tidemark.stream.model.message.MessageBlock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Clients of a node without a store reach the streams and the API of another one. */
class StorelessNodeTest {
    private static final ClusterSecret SECRET = ClusterSecret.drawn();
    private static final String FIRST = "s.first";

    @RegisterExtension
    final OpenGateway storing = new OpenGateway();

    @RegisterExtension
    final OpenGateway storeless = new OpenGateway();

    private final Routes toStoreless = routes("a", storing);
    private final Routes toStoring = routes("b", storeless);

    /** Subjects in the order in which they reach the stream's leader, which refuses them. */
    private final BlockingQueue<String> stored = new LinkedBlockingQueue<>();

    private static Routes routes(String name, OpenGateway gateway) {
        RouteConfig config = new RouteConfig("c", "127.0.0.1", -1, List.of(), SECRET, null, false);
        return new Routes(
                config,
                new PeerId(name, "1"),
                gateway.get().router(),
                gateway.get().memory().links());
    }

    @BeforeEach
    void link() throws IOException {
        CompletableFuture<Void> linked = new CompletableFuture<>();
        storing.get().streamsThrough((request, deadline) -> {
            if (((StreamRequest.Submit) request).frame().operation() instanceof FrameOperation.Append append) {
                for (MessageBlock.Walk walk = append.block().walk(); walk.next(); ) {
                    stored.add(walk.subject());
                }
            }
            return CompletableFuture.completedFuture(
                    new StreamResponse.Refused(JetStreamApiError.INSUFFICIENT_RESOURCES.rejected()));
        });
        storing.get().router().addService("$JS.API.>", this::answer);
        storeless.get().serveThrough(toStoring.storeRelay());
        Map<String, String> addresses =
                Map.of("a", start(toStoreless, storing, "a", "127.0.0.1:1"), "b", start(toStoring, storeless, "b", ""));
        for (Routes one : List.of(toStoreless, toStoring)) {
            one.watch(() -> {
                if (toStoreless.isUp("b") && toStoring.isUp("a")) {
                    linked.complete(null);
                }
            });
            one.members(addresses);
            one.start();
        }
        linked.orTimeout(30, TimeUnit.SECONDS).join();
    }

    private static String start(Routes routes, OpenGateway gateway, String name, String raftAddress)
            throws IOException {
        gateway.get().router().links(routes);
        String address = "127.0.0.1:" + routes.listen();
        routes.announce(new Announcement(
                new PeerId(name, "1"),
                "",
                Announcement.Standing.MEMBER,
                "",
                "",
                raftAddress,
                address,
                "",
                FeatureLevels.BUILD.upTo(1),
                false));
        return address;
    }

    @AfterEach
    void unlink() {
        toStoreless.close();
        toStoring.close();
    }

    /** Returns false if this node knows of no subscriber for the response, which would then be lost. */
    private boolean answer(Request request) {
        return storing.answer(request, Bytes.utf8(request.subject()));
    }

    @Test
    void theApiResponseReachesAnInboxThatWasJustSubscribed() throws IOException {
        RawClient client = storeless.client();

        for (int i = 0; i < 200; i++) {
            client.send("SUB in." + i + " 1" + i + "\r\nPUB $JS.API.INFO in." + i + " 0\r\n\r\n");
            assertThat(client.lines(2)).isEqualTo("MSG in." + i + " 1" + i + " 12\r\n$JS.API.INFO\r\n");
        }
    }

    @Test
    void aSubjectThatTheOtherNodeDoesNotServeHasNoResponders() throws IOException {
        RawClient client = storeless.client();

        client.send("SUB in 1\r\nPUB $JS.ACK.s.c.1.1.1.1.0 in 0\r\n\r\n");

        assertThat(client.lines(3)).contains("NATS/1.0 503\r\n");
    }

    @Test
    void messagesOfOneClientReachStreamsInOrder() throws Exception {
        RawClient client = storeless.client();
        client.send("SUB in 1\r\nPUB s.1 in 1\r\nx\r\n");
        assertThat(client.lines(3)).contains("NATS/1.0 503\r\n");

        storing.get().streams().update(stream("s.*"));
        publishUntilStored(client);
        StringBuilder publishes = new StringBuilder();
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            publishes.append("PUB s.").append(i).append(" 0\r\n\r\n");
            expected.add("s." + i);
        }
        client.send(publishes.toString());

        List<String> subjects = new ArrayList<>();
        while (subjects.size() < expected.size()) {
            String subject = Objects.requireNonNull(stored.poll(60, TimeUnit.SECONDS));
            if (!subject.equals(FIRST)) {
                subjects.add(subject);
            }
        }
        assertThat(subjects).isEqualTo(expected);
    }

    @Test
    void aSubjectRemovedFromItsStreamHasNoResponders() throws Exception {
        RawClient client = storeless.client();
        client.send("SUB in 1\r\n");
        storing.get().streams().update(stream("s.*"));
        publishUntilStored(client);

        storing.get().streams().update(stream("t.*"));

        String answers;
        do {
            client.send("PUB " + FIRST + " in 0\r\n\r\n");
            answers = client.barrier();
        } while (!answers.contains("503\r\n"));
        assertThat(stored).allMatch(FIRST::equals);
    }

    /** The first messages may arrive before the client's node knows the stream. */
    private void publishUntilStored(RawClient client) throws Exception {
        do {
            client.send("PUB " + FIRST + " 0\r\n\r\n");
        } while (stored.poll(10, TimeUnit.MILLISECONDS) == null);
    }

    private static MetaImage stream(String subject) {
        StreamConfig config = accepted(StreamConfigRules.completeNew(
                accepted(StreamConfigJson.read(
                        JsonBody.strict(Bytes.utf8("{\"name\":\"S\",\"subjects\":[\"" + subject + "\"]}")))),
                ServerLimits.NONE));
        StreamAssignment stream = new StreamAssignment(
                new StreamId("S"),
                1,
                new GroupId(new UUID(0, 1)),
                Replicas.bootstrap(List.of(new PeerId("a", "1")), 1),
                "$G",
                config,
                0,
                1,
                DesiredConsumers.NONE,
                List.of());
        return new MetaImage(1, "c", 1, 1, Map.of(), Map.of(1, stream), Map.of());
    }

    private static <T> T accepted(Checked<T> checked) {
        return ((Checked.Accepted<T>) checked).config();
    }
}
