package io.tidemark.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.nats.client.ConsumerContext;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamStatusCheckedException;
import io.nats.client.Message;
import io.nats.client.NUID;
import io.nats.client.Subscription;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.NatsJetStreamMetaData;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Behaviour that involves several nodes. All tests share one cluster, so each uses its own stream names. */
@SuppressWarnings("try") // A connection's close may be interrupted.
@Tag("slow")
class ClusterStoriesIT {
    @TempDir
    static Path directory;

    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.three(directory);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** A retried delete may find that the previous attempt succeeded. */
    private static boolean isDeleted(JetStreamManagement management, String stream, boolean isRepeated)
            throws IOException, JetStreamApiException {
        try {
            return management.deleteStream(stream);
        } catch (JetStreamApiException refused) {
            if (isRepeated && refused.getErrorCode() == 404) {
                return true;
            }
            throw refused;
        }
    }

    /** May fail temporarily: a waiting pull is terminated when its leader goes away. */
    private static boolean isDelivered(ConsumerContext consumer) {
        try {
            return consumer.next(Duration.ofSeconds(20)) != null;
        } catch (IOException | JetStreamApiException | JetStreamStatusCheckedException notNow) {
            return false;
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        }
    }

    private static StreamConfiguration config(String name, int replicas) {
        return StreamConfiguration.builder()
                .name(name)
                .subjects(name + ".>")
                .replicas(replicas)
                .build();
    }

    /**
     * On a busy machine the client may be too slow to get a consumer lease, so it reads repeatedly, each time all
     * messages in order.
     */
    @Test
    void aFollowersClientReadsInOrderFromThatNodesReplica() throws Exception {
        int messages = 30_000;
        String leader;
        try (Connection publisher = cluster.connect(cluster.node("n1"))) {
            cluster.create(publisher, config("lent", 3));
            for (int i = 1; i < messages; i++) {
                publisher.publish("lent.a", new byte[16]);
            }
            assertThat(TestCluster.jetStream(publisher)
                            .publish("lent.a", new byte[16])
                            .getSeqno())
                    .isEqualTo(messages);
            leader = cluster.leader(publisher, "lent");
        }
        TestNode follower = cluster.otherThan(leader);
        try (Connection reader = cluster.connect(follower)) {
            Subscription inbox = reader.subscribe(reader.createInbox());
            cluster.until("most messages didn't cross a link", () -> {
                long before = fromOtherNodes(follower);
                readInOrder(reader, inbox, messages);
                return fromOtherNodes(follower) - before < messages / 2;
            });
        }
    }

    private static long fromOtherNodes(TestNode node) {
        long messages = 0;
        for (JsonNode route : cluster.monitor(node, "/routez").path("routes")) {
            messages += route.required("in_msgs").asLong();
        }
        return messages;
    }

    /**
     * Reads with two pulls in flight, as clients do. Halfway through, the consumer info must reflect every message
     * received.
     */
    private static void readInOrder(Connection reader, Subscription inbox, int messages) {
        int batch = 100;
        String name = NUID.nextGlobal();
        cluster.create(
                reader,
                "lent",
                ConsumerConfiguration.builder()
                        .name(name)
                        .ackPolicy(AckPolicy.None)
                        .memStorage(true)
                        .numReplicas(1)
                        .inactiveThreshold(TestCluster.TIMEOUT)
                        .build());
        Runnable pull = () -> reader.publish(
                "$JS.API.CONSUMER.MSG.NEXT.lent." + name,
                inbox.getSubject(),
                ("{\"batch\":" + batch + "}").getBytes(StandardCharsets.UTF_8));
        pull.run();
        try {
            for (int read = 0; read < messages; read++) {
                if (read % batch == 0 && read + batch < messages) {
                    pull.run();
                }
                NatsJetStreamMetaData next =
                        inbox.nextMessage(TestCluster.TIMEOUT).metaData();
                assertThat(List.of(next.streamSequence(), next.consumerSequence(), messages - next.pendingCount()))
                        .containsOnly(read + 1L);
                if (read == messages / 2) {
                    assertThat(reader.jetStreamManagement()
                                    .getConsumerInfo("lent", name)
                                    .getDelivered()
                                    .getStreamSequence())
                            .isGreaterThan(read);
                }
            }
        } catch (InterruptedException | IOException | JetStreamApiException failed) {
            throw new AssertionError(failed);
        }
    }

    @Test
    void aPublishOnAnyNodeRightAfterACreateIsAccepted() throws Exception {
        try (Connection one = cluster.connect(cluster.node("n1"));
                Connection two = cluster.connect(cluster.node("n2"));
                Connection three = cluster.connect(cluster.node("n3"))) {
            for (int i = 0; i < 10; i++) {
                String name = "FRESH" + i;
                cluster.create(one, config(name, 3));

                for (Connection connection : List.of(one, two, three)) {
                    assertThat(TestCluster.jetStream(connection)
                                    .publish(name + ".x", new byte[0])
                                    .getStream())
                            .isEqualTo(name);
                }
            }
        }
    }

    @Test
    void aPullRightAfterSubscribingToItsInboxIsServedFromAnotherNode() throws Exception {
        try (Connection connection = cluster.connect(cluster.node("n1"))) {
            cluster.create(connection, config("INBOX", 3));
            JetStream jetStream = TestCluster.jetStream(connection);
            for (int i = 0; i < 20; i++) {
                jetStream.publish("INBOX.x", Integer.toString(i).getBytes(StandardCharsets.UTF_8));
            }
            for (TestNode node : cluster.nodes()) {
                cluster.create(
                        connection,
                        "INBOX",
                        ConsumerConfiguration.builder()
                                .durable("C" + node.name())
                                .build());
                try (Connection client = cluster.connect(node)) {
                    for (int i = 0; i < 20; i++) {
                        String inbox = client.createInbox();
                        Subscription subscription = client.subscribe(inbox);
                        client.publish("$JS.API.CONSUMER.MSG.NEXT.INBOX.C" + node.name(), inbox, new byte[] {'1'});
                        Message message = subscription.nextMessage(TestCluster.TIMEOUT);

                        assertThat(message).isNotNull();
                        assertThat(new String(message.getData(), StandardCharsets.UTF_8))
                                .isEqualTo(Integer.toString(i));
                        subscription.unsubscribe();
                    }
                }
            }
        }
    }

    @Test
    void interestRequestsAndQueueGroupsSpanNodes() throws Exception {
        try (Connection one = cluster.connect(cluster.node("n1"));
                Connection two = cluster.connect(cluster.node("n2"));
                Connection three = cluster.connect(cluster.node("n3"))) {
            two.createDispatcher(request -> two.publish(request.getReplyTo(), "pong".getBytes(StandardCharsets.UTF_8)))
                    .subscribe("span.ping", "workers");
            three.createDispatcher(
                            request -> three.publish(request.getReplyTo(), "pong".getBytes(StandardCharsets.UTF_8)))
                    .subscribe("span.ping", "workers");
            two.flush(TestCluster.TIMEOUT);
            three.flush(TestCluster.TIMEOUT);

            cluster.until("a request from the third node is answered", () -> {
                try {
                    return one.request("span.ping", new byte[0], Duration.ofSeconds(1)) != null;
                } catch (InterruptedException interrupted) {
                    throw new IllegalStateException(interrupted);
                }
            });
        }
    }

    @Test
    void aStreamRecreatedUnderTheSameNameIsANewStream() throws Exception {
        try (Connection connection = cluster.connect(cluster.node("n1"))) {
            JetStreamManagement management = connection.jetStreamManagement();
            JetStream jetStream = TestCluster.jetStream(connection);
            cluster.create(connection, config("AGAIN", 3));
            jetStream.publish("AGAIN.x", "old".getBytes(StandardCharsets.UTF_8));
            TestNode away = cluster.node("n3");
            away.kill();

            AtomicBoolean repeated = new AtomicBoolean();
            cluster.answer("the stream is deleted", () -> isDeleted(management, "AGAIN", repeated.getAndSet(true)));
            cluster.create(connection, config("AGAIN", 1));
            assertThat(jetStream
                            .publish("AGAIN.x", "new".getBytes(StandardCharsets.UTF_8))
                            .getSeqno())
                    .isEqualTo(1);
            away.start();
            cluster.awaitHealthy(away);

            try (Connection back = cluster.connect(away)) {
                assertThat(new String(
                                cluster.answer(
                                                "the new message is read",
                                                () -> back.jetStreamManagement().getMessage("AGAIN", 1))
                                        .getData(),
                                StandardCharsets.UTF_8))
                        .isEqualTo("new");
            }
        }
    }

    @Test
    void aStreamWithoutAQuorumDoesNotBlockOtherStreamsOnTheConnection() throws Exception {
        try (Connection connection = cluster.connect(cluster.node("n1"))) {
            JetStream jetStream = TestCluster.jetStream(connection);
            List<String> away = new ArrayList<>();
            List<String> here = new ArrayList<>();
            for (int i = 0; i < 12; i++) {
                cluster.create(connection, config("ONE" + i, 1));
                if (cluster.leader(connection, "ONE" + i).equals("n3")) {
                    away.add("ONE" + i);
                } else {
                    here.add("ONE" + i);
                    jetStream.publish("ONE" + i + ".x", new byte[0]);
                }
            }
            assertThat(away).isNotEmpty();
            assertThat(here).isNotEmpty();
            String healthy = here.get(0);
            cluster.node("n3").kill();
            try {
                for (int i = 0; i < 50; i++) {
                    connection.publish(away.get(0) + ".x", new byte[1000]);
                    assertThat(jetStream.publish(healthy + ".x", new byte[10]).getSeqno())
                            .isPositive();
                }
            } finally {
                cluster.node("n3").start();
                cluster.awaitHealthy(cluster.node("n3"));
            }
        }
    }

    @Test
    void aReplicaThatIsBeingMovedAwayIsUnhealthyWithoutALeader() throws Exception {
        try (Connection connection = cluster.connect(cluster.node("n1"))) {
            cluster.create(connection, config("PAIR", 2));
            TestNode leader = cluster.node(cluster.leader(connection, "PAIR"));
            TestNode follower = cluster.node(connection
                    .jetStreamManagement()
                    .getStreamInfo("PAIR")
                    .getClusterInfo()
                    .getReplicas()
                    .get(0)
                    .getName());
            boolean followerLeadsMeta = cluster.monitor(leader, "/jsz")
                    .path("meta_cluster")
                    .path("leader")
                    .asText()
                    .equals(follower.name());
            TestNode leaving = followerLeadsMeta ? follower : leader;
            TestNode other = followerLeadsMeta ? leader : follower;
            try (Connection operator = cluster.connect(leaving)) {
                // The meta leader doesn't notice a pause at once. After a kill, it would refuse the move.
                other.signal("STOP");
                cluster.until("the move has begun", () -> removesPeer(operator, "PAIR", leaving));
                other.kill();
                cluster.until(
                        "the replica says that it has no leader",
                        () -> cluster.monitor(leaving, "/healthz?account=%24G&stream=PAIR")
                                .path("error")
                                .asText()
                                .contains("no leader"));
                assertThat(cluster.isHealthy(leaving)).isFalse();
            } finally {
                other.kill();
                other.start();
                cluster.nodes().forEach(cluster::awaitHealthy);
            }
        }
    }

    private static boolean removesPeer(Connection connection, String stream, TestNode peer) {
        Message answer = connection
                .requestWithTimeout(
                        "$JS.API.STREAM.PEER.REMOVE." + stream,
                        ("{\"peer\":\"" + peer.name() + "\"}").getBytes(StandardCharsets.UTF_8),
                        Duration.ofSeconds(5))
                .exceptionally(unanswered -> null)
                .join();
        return answer != null
                && new String(answer.getData(), StandardCharsets.UTF_8)
                        .matches(".*(\"success\":true|\"err_code\":10040).*");
    }

    @Test
    void aCreatedConsumerSurvivesTheDeathOfAnyLeader() throws Exception {
        try (Connection connection = cluster.connect(cluster.node("n1"))) {
            cluster.create(connection, config("LED", 3));
            String leader = cluster.leader(connection, "LED");
            for (int i = 0; i < 5; i++) {
                cluster.create(
                        connection,
                        "LED",
                        ConsumerConfiguration.builder().durable("D" + i).build());
            }
            TestNode victim = cluster.node(leader);
            victim.kill();
            try {
                TestNode survivor = cluster.otherThan(leader);
                try (Connection other = cluster.connect(survivor)) {
                    cluster.until("all five are there", () -> {
                        try {
                            return other.jetStreamManagement()
                                            .getConsumerNames("LED")
                                            .size()
                                    == 5;
                        } catch (IOException | JetStreamApiException notYet) {
                            return false;
                        }
                    });
                    TestCluster.jetStream(other).publish("LED.x", new byte[0]);
                    ConsumerContext consumer =
                            cluster.answer("the consumer is found", () -> other.getConsumerContext("LED", "D0"));
                    cluster.until("its message is delivered", () -> isDelivered(consumer));
                }
            } finally {
                victim.start();
                cluster.awaitHealthy(victim);
            }
        }
    }
}
