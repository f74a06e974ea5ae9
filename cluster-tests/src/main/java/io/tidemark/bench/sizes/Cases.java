package io.tidemark.bench.sizes;

import io.tidemark.bench.check.CheckFailed;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Operations whose cost should depend on the work they do, not on how much the stream holds or has held. */
final class Cases {

    // Fields of streams' configurations.
    static final String LAST_VALUE = ",\"max_msgs_per_subject\":1";
    private static final String MANY_CONSUMERS = ",\"max_consumers\":100000";
    private static final String SHORT_WINDOW = ",\"duplicate_window\":1000000000";

    static final int WINDOW = 4000;
    static final int SAMPLE = 1000;
    private static final long SECOND = 1_000_000_000L;

    static final List<Case> ALL = List.of(
            new Case("purge-keep", "purge all messages but for ten", "", Cases::purgeKeep),
            new Case("purge-half", "purge the older half", "", Cases::purgeHalf),
            new Case("purge-subject", "purge one subject of a thousand", "", Cases::purgeSubject),
            new Case(
                    "last-values",
                    "a thousand single updates of last values, after as many as the size says",
                    LAST_VALUE,
                    Cases::lastValues),
            new Case(
                    "message-ids",
                    "a thousand single publishes with ids, after the window of the others has passed",
                    SHORT_WINDOW,
                    Cases::messageIds),
            new Case(
                    "dead-messages",
                    "last values of which one in a thousand stays: look at the disk",
                    LAST_VALUE,
                    Cases::deadMessages),
            new Case(
                    "subjects",
                    "make ten consumers of all subjects where each message has one of its own",
                    "",
                    Cases::subjects),
            new Case("gaps", "make ten consumers in the middle of last values", LAST_VALUE, Cases::gaps),
            new Case(
                    "consumers",
                    "a thousand single publishes to a stream with a consumer for each twentieth subject",
                    MANY_CONSUMERS,
                    Cases::consumers),
            new Case(
                    "redeliveries",
                    "deliver a thousand messages again, of as many unacked ones as the size says",
                    "",
                    Cases::redeliveries),
            new Case(
                    "last-of-each",
                    "read the last values of a thousand subjects, where each has five messages",
                    "",
                    Cases::lastOfEach),
            new Case(
                    "rare-subjects",
                    "make a consumer of a hundred subjects behind all others, and take its first message",
                    "",
                    Cases::rareSubjects),
            new Case(
                    "full-stream",
                    "take a thousand messages of a full stream, while each new one pushes out the oldest",
                    ",\"max_msgs\":1000",
                    Cases::fullStream),
            new Case(
                    "unacked",
                    "a thousand single updates of last values, while other subjects' messages wait for acks",
                    LAST_VALUE + MANY_CONSUMERS,
                    Cases::unacked));

    private Cases() {}

    private static void purgeKeep(Session session, int size) throws IOException {
        session.publish(size, WINDOW, false, i -> "s" + i % 1000);
        session.timed(() -> session.request("STREAM.PURGE." + Session.STREAM, "{\"keep\":10}"));
        session.expectMessages(10);
    }

    private static void purgeHalf(Session session, int size) throws IOException {
        session.publish(size, WINDOW, false, i -> "s" + i % 1000);
        session.timed(() -> session.request("STREAM.PURGE." + Session.STREAM, "{\"seq\":" + (size / 2 + 1) + "}"));
        session.expectMessages(size - size / 2);
    }

    private static void purgeSubject(Session session, int size) throws IOException {
        session.publish(size, WINDOW, false, i -> i % 100 == 0 && i < SAMPLE * 100 ? "one" : "s" + i % 1000);
        session.timed(() -> session.request("STREAM.PURGE." + Session.STREAM, "{\"filter\":\"SIZES.one\"}"));
        session.expectMessages(size - Math.min(size / 100, SAMPLE));
    }

    private static void lastValues(Session session, int size) throws IOException {
        session.publish(size, WINDOW, false, Cases::halfAreHot);
        session.timed(() -> session.publish(SAMPLE, 4, false, Cases::halfAreHot));
    }

    private static void messageIds(Session session, int size) throws IOException {
        session.publish(size, WINDOW, true, i -> "s");
        session.pause(Duration.ofSeconds(2));
        session.timed(() -> session.publish(SAMPLE, 4, true, i -> "s"));
    }

    static void deadMessages(Session session, int size) throws IOException {
        session.timed(
                () -> session.publish(size, WINDOW, false, i -> i % 1000 == 500 ? "stays" + i / 1000 : "hot" + i % 10));
        session.expectMessages(size / 1000 + 10);
    }

    private static void subjects(Session session, int size) throws IOException {
        session.publish(size, WINDOW, false, i -> "s" + i);
        session.timed(() -> {
            for (int i = 0; i < 10; i++) {
                expectPending(session, "C" + i, "\"filter_subject\":\"SIZES.>\"", size);
            }
        });
    }

    private static void gaps(Session session, int size) throws IOException {
        session.publish(size, WINDOW, false, i -> i % 2 == 0 ? "hot" : "s" + i);
        session.timed(() -> {
            for (int i = 0; i < 10; i++) {
                String start = "\"deliver_policy\":\"by_start_sequence\",\"opt_start_seq\":" + (size / 2 + 1);
                expectPending(session, "C" + i, start, size / 4 + 1);
            }
        });
    }

    private static void consumers(Session session, int size) throws IOException {
        for (int i = 0; i < size / 20; i++) {
            consumer(session, "C" + i, "\"filter_subject\":\"SIZES.s" + i + "\"");
        }
        session.timed(() -> {
            session.publish(SAMPLE, 4, false, i -> "s" + i % (size / 20));
            for (int i = 0; i < 100; i++) {
                session.request("CONSUMER.INFO.SIZES.C" + i % (size / 20), "");
            }
        });
    }

    private static void redeliveries(Session session, int size) throws IOException {
        session.publish(size, WINDOW, false, i -> "s");
        consumer(session, "C", "\"ack_wait\":" + 2 * SECOND + ",\"max_ack_pending\":-1");
        session.fetch("C", size);
        session.pause(Duration.ofSeconds(3));
        session.timed(() -> session.fetch("C", SAMPLE));
    }

    private static void lastOfEach(Session session, int size) throws IOException {
        session.publish(size, WINDOW, false, i -> "k" + i % (size / 5));
        session.timed(() -> {
            consumer(session, "C", "\"deliver_policy\":\"last_per_subject\",\"filter_subject\":\"SIZES.>\"");
            session.fetch("C", Math.min(SAMPLE, size / 5));
        });
    }

    private static void rareSubjects(Session session, int size) throws IOException {
        session.publish(size, WINDOW, false, i -> "s" + i % 1000);
        session.publish(100, WINDOW, false, i -> "rare" + i);
        String filters = IntStream.range(0, 100)
                .mapToObj(i -> "\"SIZES.rare" + i + "\"")
                .collect(Collectors.joining(",", "\"filter_subjects\":[", "]"));
        session.timed(() -> {
            consumer(session, "C", filters);
            session.fetch("C", 1);
        });
    }

    private static void fullStream(Session session, int size) throws IOException {
        session.publish(size, WINDOW, false, i -> "s");
        consumer(session, "C", "\"max_ack_pending\":-1");
        session.timed(() -> session.fetchWhilePublishing("C", SAMPLE, "s"));
    }

    private static void unacked(Session session, int size) throws IOException {
        int consumers = size / 100;
        for (int i = 0; i < consumers; i++) {
            consumer(session, "C" + i, "\"filter_subject\":\"SIZES.s" + i + "\"");
        }
        session.publish(consumers, WINDOW, false, i -> "s" + i);
        for (int i = 0; i < consumers; i++) {
            session.fetch("C" + i, 1);
        }
        session.timed(() -> session.publish(SAMPLE, 4, false, i -> "hot"));
    }

    private static String halfAreHot(int number) {
        return number % 2 == 0 ? "hot" : "s" + number / 2 % 1000;
    }

    static void consumer(Session session, String name, String config) throws IOException {
        String json = "{\"stream_name\":\"SIZES\",\"config\":{\"durable_name\":\"%s\",\"ack_policy\":\"explicit\",%s}}"
                .formatted(name, config);
        session.request("CONSUMER.CREATE.SIZES." + name, json);
    }

    private static void expectPending(Session session, String name, String config, long expected) throws IOException {
        String json = "{\"stream_name\":\"SIZES\",\"config\":{\"name\":\"%s\",\"ack_policy\":\"explicit\",%s}}"
                .formatted(name, config);
        long pending = session.request("CONSUMER.CREATE.SIZES." + name, json).numberOf("num_pending");
        if (pending != expected) {
            throw new CheckFailed("a new consumer has " + pending + " messages pending, expected " + expected);
        }
    }
}
