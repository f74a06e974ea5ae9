package io.tidemark.bench.sizes;

import static io.tidemark.bench.sizes.Cases.SAMPLE;
import static io.tidemark.bench.sizes.Cases.WINDOW;

import io.tidemark.bench.check.CheckFailed;
import java.io.IOException;
import java.util.List;

/**
 * Cases for a whole node: restart time, memory use and reclaiming disk space. They need a server that this program has
 * started.
 */
final class NodeCases {

    static final List<Case> ALL = List.of(
            new Case(
                    "reopen",
                    "start again until a consumer is described: a tenth is deleted, a hundredth unacked",
                    "",
                    NodeCases::reopen),
            new Case(
                    "deleted",
                    "delete a stream of 1 KB messages, until less than 64 MB is left on the disk",
                    "",
                    NodeCases::deleted),
            new Case(
                    "given-back",
                    "dead-messages, until the disk holds less than three times what lives and 64 MB",
                    Cases.LAST_VALUE,
                    NodeCases::givenBack),
            new Case(
                    "streams",
                    "a stream with a consumer for each thousand messages of 10 KB: look at the memory",
                    "",
                    NodeCases::streams),
            new Case(
                    "large-messages",
                    "store and take four messages of 16 MB, after small ones: look at the memory",
                    "",
                    NodeCases::largeMessages));

    private NodeCases() {}

    private static void reopen(Session session, int size) throws IOException {
        session.publish(size, WINDOW, false, i -> i % 10 == 5 ? "gone" : "s" + i % 10);
        session.request("STREAM.PURGE.SIZES", "{\"filter\":\"SIZES.gone\"}");
        Cases.consumer(session, "C", "\"max_ack_pending\":-1,\"ack_wait\":3600000000000");
        session.fetch("C", size / 100);
        session.stopServer();
        session.timed(() -> {
            session.startServer();
            long unacked = session.request("CONSUMER.INFO.SIZES.C", "").numberOf("num_ack_pending");
            if (unacked != size / 100) {
                throw new CheckFailed(unacked + " are unacked, expected " + size / 100);
            }
        });
        session.expectMessages(size - size / 10);
    }

    private static void deleted(Session session, int size) throws IOException {
        session.payloadBytes(1000);
        session.publish(size, WINDOW, false, i -> "s");
        session.timed(() -> {
            session.request("STREAM.DELETE.SIZES", "");
            session.awaitDiskBelow(64 << 20);
        });
    }

    private static void givenBack(Session session, int size) throws IOException {
        Cases.deadMessages(session, size);
        long live = session.request("STREAM.INFO.SIZES", "").numberOf("bytes");
        session.timed(() -> session.awaitDiskBelow(3 * live + (64 << 20)));
    }

    private static void streams(Session session, int size) throws IOException {
        session.payloadBytes(10_000);
        session.request("STREAM.DELETE.SIZES", "");
        session.timed(() -> {
            for (int number = 0; number < size / SAMPLE; number++) {
                String subject = "s" + number;
                String name = session.anotherStream("\"subjects\":[\"SIZES." + subject + "\"]");
                session.request(
                        "CONSUMER.CREATE." + name + ".C",
                        "{\"stream_name\":\"" + name
                                + "\",\"config\":{\"durable_name\":\"C\",\"ack_policy\":\"explicit\"}}");
                session.publish(SAMPLE, 100, false, i -> subject);
            }
        });
    }

    private static void largeMessages(Session session, int size) throws IOException {
        session.publish(size, WINDOW, false, i -> "s");
        Cases.consumer(session, "C", "\"filter_subject\":\"SIZES.large\"");
        session.payloadBytes(16 << 20);
        session.timed(() -> {
            session.publish(4, 1, false, i -> "large");
            session.fetch("C", 4);
        });
        session.expectMessages(size + 4);
    }
}
