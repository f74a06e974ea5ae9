package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A hub, and an edge cluster of which the nodes a and b have a remote and the node c has none. */
class EdgeClusterTest extends ConfiguredNodes {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private Nodes nodes;
    private Node hub;
    private Node a;
    private Node b;
    private Node c;

    @BeforeEach
    void startHubAndEdge() throws IOException {
        hub = start(LEAF_LISTENER);
        String mapping = "mappings { old: new }\n";
        String linked = file(mapping + "leafnodes { remotes: [{ " + remote(hub) + " }] }");
        nodes = new Nodes(directory);
        opened.push(nodes);
        a = nodes.startPlain("a", List.of(linked));
        awaitSubscription(hub, "old");
        b = nodes.startPlain("b", List.of(linked, "--routes", Nodes.routes(a)));
        c = nodes.startPlain("c", List.of(file(mapping), "--routes", Nodes.routes(a, b)));
        await().atMost(PATIENCE)
                .until(() ->
                        Stream.of(a, b, c).allMatch(node -> Nodes.linkedTo(node).size() == 2));
        await().atMost(PATIENCE)
                .until(() -> b.gateway().router().hasLeafInterest("$G", "$LDS.connected")
                        && a.gateway().router().hasLeafInterest("$G", "$LDS.connected"));
    }

    @Test
    void eachSubscriberGetsEachMessageOnceWhicheverNodesAreConnected() throws IOException {
        List<Node> all = List.of(hub, a, b, c);
        List<RawClient> subscribers = new ArrayList<>();
        for (Node node : all) {
            subscribers.add(subscriber(node, "news", all));
        }

        for (int from = 0; from < all.size(); from++) {
            RawClient publisher = connect(all.get(from));
            for (int i = 100 * from; i < 100 * from + 100; i++) {
                publisher.send("PUB news 3\r\n%03d\r\n".formatted(i));
                for (RawClient subscriber : subscribers) {
                    assertThat(subscriber.message()).isEqualTo("news %03d", i);
                }
            }
        }
    }

    @Test
    void aMessageForTheClusterArrivesOnceWhileThePrimaryNodeStops() throws IOException {
        RawClient subscriber = subscriber(b, "new", List.of(a));
        RawClient publisher = connect(hub);

        CompletableFuture<Void> stopped = CompletableFuture.runAsync(() -> nodes.stop(a));

        for (int i = 0, afterwards = 0; afterwards < 100; i++, afterwards += stopped.isDone() ? 1 : 0) {
            publisher.send("PUB old 9\r\n%09d\r\n".formatted(i));
            assertThat(subscriber.message()).isEqualTo("new %09d", i);
        }
        stopped.join();
    }

    private String file(String text) throws IOException {
        return "-c=" + Files.writeString(Files.createTempFile(directory, "node", ".conf"), text);
    }

    private RawClient connect(Node node) throws IOException {
        return connect(node, "{\"verbose\":false}");
    }

    /** Subscribes, and waits until these nodes know of it. */
    private RawClient subscriber(Node node, String subject, List<Node> publishers) throws IOException {
        RawClient client = connect(node);
        client.subscribe(subject);
        String later = "later." + opened.size();
        client.subscribe(later);
        publishers.forEach(publisher -> awaitSubscription(publisher, later));
        return client;
    }

    private static void awaitSubscription(Node node, String subject) {
        await().atMost(PATIENCE).until(() -> node.gateway().outbox().hasExactSubscription("$G", subject));
    }
}
