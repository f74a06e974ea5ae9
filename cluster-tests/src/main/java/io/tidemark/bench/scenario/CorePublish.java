package io.tidemark.bench.scenario;

import io.tidemark.bench.check.CheckFailed;
import io.tidemark.bench.check.Payload;
import io.tidemark.bench.client.Figures;
import io.tidemark.bench.client.Run;
import io.tidemark.bench.wire.Activity;
import io.tidemark.bench.wire.Connection;
import io.tidemark.bench.wire.Message;
import java.io.IOException;

/** Core publish and subscribe, without a store. */
final class CorePublish {
    private CorePublish() {}

    /** A subscriber that lags more would be disconnected as a slow consumer. */
    private static final int MAX_BEHIND = 1 << 14;

    /** Core messages are so cheap that a run with one per operation would be too short to measure. */
    private static final int MESSAGES_PER_OPERATION = 10;

    private static final String SUBJECT = "core.one";
    private static final String PROBE = "core.probe";

    static Figures run(Run run) throws IOException {
        return run(run, run.connect());
    }

    /** The subscriber and the publisher are connected to different nodes. */
    static Figures across(Run run) throws IOException {
        return run(run, run.connect(run.cluster().nodes().get(1)));
    }

    private static Figures run(Run run, Connection subscriber) throws IOException {
        int messages = run.load().operations() * MESSAGES_PER_OPERATION;
        Stream stream =
                new Stream(run.connect(), subscriber, new Payload(run.load().payloadBytes()), messages);
        awaitInterest(run, stream.publisher, subscriber);
        return run.measure("msg", messages, stream);
    }

    /** Waits until the publisher's node knows the subscriber's subscriptions. */
    static void awaitInterest(Run run, Connection publisher, Connection subscriber) throws IOException {
        run.prepare(new Probe(publisher, subscriber));
    }

    /**
     * Publishes until the subscriber receives a probe, which shows that its earlier subscriptions have propagated too.
     */
    private static final class Probe implements Activity {
        private static final long PAUSE_NANOS = 10_000_000;

        private final Connection publisher;
        private boolean isHeard;
        private long sentAtNanos = System.nanoTime() - PAUSE_NANOS;

        Probe(Connection publisher, Connection subscriber) {
            this.publisher = publisher;
            subscriber.subscribe(PROBE, message -> isHeard = true);
        }

        @Override
        public void turn() {
            if (System.nanoTime() - sentAtNanos >= PAUSE_NANOS) {
                sentAtNanos = System.nanoTime();
                publisher.publish(Connection.ascii(PROBE), new byte[1], 1);
            }
        }

        @Override
        public boolean done() {
            return isHeard;
        }

        @Override
        public String progress() {
            return "the subscriber hears nothing";
        }
    }

    /** Messages from a publisher to a subscriber, in order. */
    private static final class Stream implements Activity {
        private final Connection publisher;
        private final Payload payload;
        private final byte[] subject = Connection.ascii(SUBJECT);
        private final int count;
        private int sent;
        private int received;

        Stream(Connection publisher, Connection subscriber, Payload payload, int count) {
            this.publisher = publisher;
            this.payload = payload;
            this.count = count;
            subscriber.subscribe(SUBJECT, this::take);
        }

        private void take(Message message) {
            long number = payload.check(message);
            if (number != received) {
                throw new CheckFailed("message " + number + " came instead of " + received);
            }
            received++;
        }

        @Override
        public void turn() {
            while (sent < count && sent - received < MAX_BEHIND && !publisher.full()) {
                publisher.publish(subject, payload.of(sent), payload.size());
                sent++;
            }
        }

        @Override
        public boolean done() {
            return received == count;
        }

        @Override
        public String progress() {
            return received + " received of " + sent + " sent, to be " + count;
        }
    }
}
