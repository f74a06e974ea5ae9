package io.tidemark.bench.sizes;

import static io.tidemark.bench.sizes.Cases.SAMPLE;
import static io.tidemark.bench.sizes.Cases.WINDOW;

import java.io.IOException;

/** What a stream or consumer can do beyond storing and delivering, in a stream that holds much else. */
enum FeatureCases implements Case {
    TIMES_TO_LIVE(
            "a thousand messages expire after a second, among others that live for an hour",
            ",\"allow_msg_ttl\":true") {
        @Override
        public void run(Session session, int size) throws IOException {
            session.publish(size, WINDOW, i -> "Nats-TTL: 1h", i -> "s");
            session.timed(() -> {
                session.publish(SAMPLE, WINDOW, i -> "Nats-TTL: 1s", i -> "s");
                session.awaitMessages(Session.STREAM, size);
            });
        }
    },

    BATCHES("a hundred atomic batches of ten", ",\"allow_atomic\":true") {
        @Override
        public void run(Session session, int size) throws IOException {
            session.publish(size, WINDOW, false, i -> "s" + i % 1000);
            session.timed(() -> session.publish(
                    SAMPLE,
                    10,
                    i -> "Nats-Batch-Id: b" + i / 10 + "\r\nNats-Batch-Sequence: " + (i % 10 + 1)
                            + (i % 10 == 9 ? "\r\nNats-Batch-Commit: 1" : ""),
                    i -> "s"));
            session.expectMessages(size + SAMPLE);
        }
    },

    COUNTERS(
            "a thousand additions, to counters of which there are as many as the size says",
            ",\"allow_msg_counter\":true") {
        @Override
        public void run(Session session, int size) throws IOException {
            session.payloadBytes(0);
            session.publish(size, WINDOW, i -> "Nats-Incr: +1", i -> "c" + i);
            session.timed(() -> session.publish(SAMPLE, 16, i -> "Nats-Incr: +1", i -> "c" + i));
            session.expectMessages(size + SAMPLE);
        }
    },

    SCHEDULES(
            "a thousand schedules are due at once, among others that are due in years",
            ",\"allow_msg_schedules\":true") {
        @Override
        public void run(Session session, int size) throws IOException {
            String at = "Nats-Schedule: @at %d-01-01T00:00:00Z\r\nNats-Schedule-Target: SIZES.due";
            session.publish(size, WINDOW, i -> at.formatted(2100), i -> "later" + i);
            Cases.consumer(session, "C", "\"filter_subject\":\"SIZES.due\"");
            session.timed(() -> {
                session.publish(SAMPLE, WINDOW, i -> at.formatted(2020), i -> "now" + i);
                session.fetch("C", SAMPLE);
            });
        }
    },

    MIRROR("a mirror follows a thousand new messages", "") {
        @Override
        public void run(Session session, int size) throws IOException {
            follow(session, size, "\"mirror\":{\"name\":\"SIZES\"}");
        }
    },

    SOURCE("a stream with a filtered source follows a thousand new messages", "") {
        @Override
        public void run(Session session, int size) throws IOException {
            follow(session, size, "\"sources\":[{\"name\":\"SIZES\",\"filter_subject\":\"SIZES.*\"}]");
        }
    },

    BATCHED_GETS("get a thousand messages from the middle in one request", ",\"allow_direct\":true") {
        @Override
        public void run(Session session, int size) throws IOException {
            session.publish(size, WINDOW, false, i -> "s" + i % 1000);
            session.timed(() -> session.receive(
                    "DIRECT.GET.SIZES",
                    "{\"seq\":%d,\"batch\":%d}".formatted((size - SAMPLE) / 2 + 1, SAMPLE),
                    SAMPLE));
        }
    },

    PRIORITIES("a pinned client takes a thousand messages", "") {
        @Override
        public void run(Session session, int size) throws IOException {
            session.publish(size, WINDOW, false, i -> "s" + i % 1000);
            Cases.consumer(session, "C", "\"priority_groups\":[\"g\"],\"priority_policy\":\"pinned_client\"");
            session.timed(() ->
                    session.receive("CONSUMER.MSG.NEXT.SIZES.C", "{\"group\":\"g\",\"batch\":" + SAMPLE + "}", SAMPLE));
        }
    },

    DEAD_LETTERS("a thousand messages are given up and handed on (Tidemark only)", "") {
        @Override
        public void run(Session session, int size) throws IOException {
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
    },

    SUBJECT_ORDER("take the first message of each of a thousand subjects, in order per subject", "") {
        @Override
        public void run(Session session, int size) throws IOException {
            session.publish(size, WINDOW, false, i -> "s" + i % 1000);
            Cases.consumer(session, "C", "\"metadata\":{\"tidemark.order\":\"subject\"}");
            session.timed(() -> session.fetch("C", SAMPLE));
        }
    },

    BACKUP("back all up: ten times the size takes ten times as long", "") {
        @Override
        public void run(Session session, int size) throws IOException {
            session.publish(size, WINDOW, false, i -> "s" + i % 1000);
            session.timed(session::backUp);
        }
    };

    private final String about;
    private final String config;

    FeatureCases(String about, String config) {
        this.about = about;
        this.config = config;
    }

    @Override
    public String about() {
        return about;
    }

    @Override
    public String config() {
        return config;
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
}
