package io.tidemark.bench.sizes;

import static io.tidemark.bench.sizes.Cases.SAMPLE;
import static io.tidemark.bench.sizes.Cases.WINDOW;

import io.tidemark.bench.check.CheckFailed;
import java.io.IOException;
import java.util.List;

/** Cases for stream and consumer features beyond storing and delivering, each on a stream with many other messages. */
final class FeatureCases {

    static final List<Case> ALL = List.of(
            new Case(
                    "times-to-live",
                    "a thousand messages expire after a second, among others that live for an hour",
                    ",\"allow_msg_ttl\":true",
                    FeatureCases::timesToLive),
            new Case("batches", "a hundred atomic batches of ten", ",\"allow_atomic\":true", FeatureCases::batches),
            new Case(
                    "counters",
                    "a thousand additions, to counters of which there are as many as the size says",
                    ",\"allow_msg_counter\":true",
                    FeatureCases::counters),
            new Case(
                    "schedules",
                    "a thousand schedules are due at once, among others that are due in years",
                    ",\"allow_msg_schedules\":true",
                    FeatureCases::schedules),
            new Case("mirror", "a mirror follows a thousand new messages", "", FeatureCases::mirror),
            new Case(
                    "source",
                    "a stream with a filtered source follows a thousand new messages",
                    "",
                    FeatureCases::source),
            new Case(
                    "batched-gets",
                    "get a thousand messages from the middle in one request",
                    ",\"allow_direct\":true",
                    FeatureCases::batchedGets),
            new Case("priorities", "a pinned client takes a thousand messages", "", FeatureCases::priorities),
            new Case(
                    "dead-letters",
                    "a thousand messages are given up and handed on (Tidemark only)",
                    "",
                    FeatureCases::deadLetters),
            new Case(
                    "subject-order",
                    "take the first message of each of a thousand subjects, in order per subject",
                    "",
                    FeatureCases::subjectOrder),
            new Case(
                    "chain",
                    "a thousand single publishes to a tamper-evident stream (Tidemark only)",
                    ",\"metadata\":{\"tidemark.chain\":\"sha256\"}",
                    FeatureCases::chain),
            new Case(
                    "templates",
                    "a template creates ten streams, after one for each five hundred messages (Tidemark only)",
                    "",
                    FeatureCases::templates),
            new Case("backup", "back all up: ten times the size takes ten times as long", "", FeatureCases::backup));

    private FeatureCases() {}

    private static void timesToLive(Session session, int size) throws IOException {
        session.publish(size, WINDOW, i -> "Nats-TTL: 1h", i -> "s");
        session.timed(() -> {
            session.publish(SAMPLE, WINDOW, i -> "Nats-TTL: 1s", i -> "s");
            session.awaitMessages(Session.STREAM, size);
        });
    }

    private static void batches(Session session, int size) throws IOException {
        session.publish(size, WINDOW, false, i -> "s" + i % 1000);
        session.timed(() -> session.publish(
                SAMPLE,
                10,
                i -> "Nats-Batch-Id: b" + i / 10 + "\r\nNats-Batch-Sequence: " + (i % 10 + 1)
                        + (i % 10 == 9 ? "\r\nNats-Batch-Commit: 1" : ""),
                i -> "s"));
        session.expectMessages(size + SAMPLE);
    }

    private static void counters(Session session, int size) throws IOException {
        session.payloadBytes(0);
        session.publish(size, WINDOW, i -> "Nats-Incr: +1", i -> "c" + i);
        session.timed(() -> session.publish(SAMPLE, 16, i -> "Nats-Incr: +1", i -> "c" + i));
        session.expectMessages(size + SAMPLE);
    }

    private static void schedules(Session session, int size) throws IOException {
        String at = "Nats-Schedule: @at %d-01-01T00:00:00Z\r\nNats-Schedule-Target: SIZES.due";
        session.publish(size, WINDOW, i -> at.formatted(2100), i -> "later" + i);
        Cases.consumer(session, "C", "\"filter_subject\":\"SIZES.due\"");
        session.timed(() -> {
            session.publish(SAMPLE, WINDOW, i -> at.formatted(2020), i -> "now" + i);
            session.fetch("C", SAMPLE);
        });
    }

    private static void mirror(Session session, int size) throws IOException {
        follow(session, size, "\"mirror\":{\"name\":\"SIZES\"}");
    }

    private static void source(Session session, int size) throws IOException {
        follow(session, size, "\"sources\":[{\"name\":\"SIZES\",\"filter_subject\":\"SIZES.*\"}]");
    }

    private static void batchedGets(Session session, int size) throws IOException {
        session.publish(size, WINDOW, false, i -> "s" + i % 1000);
        session.timed(() -> session.receive(
                "DIRECT.GET.SIZES", "{\"seq\":%d,\"batch\":%d}".formatted((size - SAMPLE) / 2 + 1, SAMPLE), SAMPLE));
    }

    private static void priorities(Session session, int size) throws IOException {
        session.publish(size, WINDOW, false, i -> "s" + i % 1000);
        Cases.consumer(session, "C", "\"priority_groups\":[\"g\"],\"priority_policy\":\"pinned_client\"");
        session.timed(() ->
                session.receive("CONSUMER.MSG.NEXT.SIZES.C", "{\"group\":\"g\",\"batch\":" + SAMPLE + "}", SAMPLE));
    }

    private static void deadLetters(Session session, int size) throws IOException {
        session.publish(size, WINDOW, false, i -> "s" + i % 1000);
        String letters = session.anotherStream("\"subjects\":[\"sizes-letters\"]");
        Cases.consumer(
                session,
                "C",
                "\"max_deliver\":1,\"ack_wait\":100000000,\"metadata\":{\"tidemark.dead-letters\":\"" + letters
                        + "\"}");
        session.timed(() -> {
            session.fetch("C", SAMPLE);
            session.awaitMessages(letters, SAMPLE);
        });
    }

    private static void subjectOrder(Session session, int size) throws IOException {
        session.publish(size, WINDOW, false, i -> "s" + i % 1000);
        Cases.consumer(session, "C", "\"metadata\":{\"tidemark.order\":\"subject\"}");
        session.timed(() -> session.fetch("C", SAMPLE));
    }

    private static void backup(Session session, int size) throws IOException {
        session.publish(size, WINDOW, false, i -> "s" + i % 1000);
        session.timed(session::backUp);
    }

    private static void follow(Session session, int size, String origin) throws IOException {
        session.publish(size, WINDOW, false, i -> "s" + i % 1000);
        String copy = session.anotherStream(origin);
        session.awaitMessages(copy, size);
        session.timed(() -> {
            session.publish(SAMPLE, WINDOW, false, i -> "s" + i);
            session.awaitMessages(copy, size + SAMPLE);
        });
    }

    private static void chain(Session session, int size) throws IOException {
        session.publish(size, WINDOW, false, i -> "s" + i % 1000);
        session.timed(() -> session.publish(SAMPLE, 16, false, i -> "s"));
        String info = session.request("STREAM.INFO.SIZES", "").text();
        if (!info.contains("\"tidemark.chain.head\":\"" + (size + SAMPLE) + ":")) {
            throw new CheckFailed("the head of the chain isn't the last message: " + info);
        }
    }

    private static void templates(Session session, int size) throws IOException {
        session.request("STREAM.DELETE.SIZES", "");
        session.request("STREAM.TEMPLATE.CREATE.SIZES", "{\"name\":\"SIZES\",\"config\":{\"subjects\":[\"SIZES.*\"]}}");
        try {
            session.publish(size, WINDOW, false, i -> "old" + i / 500);
            session.timed(() -> session.publish(SAMPLE, 100, false, i -> "new" + i / 100));
            for (int i = 0; i < SAMPLE / 100; i++) {
                session.awaitMessages("SIZES_new" + i, 100);
            }
        } finally {
            session.request("STREAM.TEMPLATE.DELETE.SIZES", "");
        }
    }
}
