package io.tidemark.bench.sizes;

import io.tidemark.bench.check.CheckFailed;
import io.tidemark.bench.client.Api;
import io.tidemark.bench.client.Reply;
import io.tidemark.bench.scenario.Backup;
import io.tidemark.bench.server.Cluster;
import io.tidemark.bench.server.Usage;
import io.tidemark.bench.wire.Activity;
import io.tidemark.bench.wire.Connection;
import io.tidemark.bench.wire.EventLoop;
import io.tidemark.bench.wire.Message;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** A connection with its own stream, and the timers that measure a case. */
final class Session {
    static final String STREAM = "SIZES";

    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String ACKS = "_INBOX.sizes.";
    private static final String DELIVERIES = "_INBOX.delivered";
    private static final int FETCHED_AT_ONCE = 1000;

    private final EventLoop loop;
    private final InetSocketAddress address;
    private final List<String> others = new ArrayList<>();
    private final Optional<Cluster> server;
    private final byte[] inbox = Connection.ascii(ACKS);
    private Connection connection;
    private Api api;
    private byte[] payload = new byte[100];
    private int expected;
    private int acked;
    private int delivered;
    private double seconds;
    private double cpuSeconds;

    private Session(EventLoop loop, InetSocketAddress address, Optional<Cluster> server) throws IOException {
        this.loop = loop;
        this.address = address;
        this.server = server;
        connect();
    }

    private void connect() throws IOException {
        connection = loop.connect(address);
        api = new Api(loop, connection);
        connection.subscribe(ACKS + "*", this::ack);
        connection.subscribe(DELIVERIES, message -> delivered += message.payloadBytes() == payload.length ? 1 : 0);
    }

    static Figures run(InetSocketAddress address, Optional<Cluster> server, Case work, int size) throws IOException {
        try (EventLoop loop = new EventLoop()) {
            Session session = new Session(loop, address, server);
            session.api.ask("STREAM.DELETE." + STREAM, "", LIMIT);
            session.api.createStream(STREAM, 1, work.config());
            work.steps().run(session, size);
            Figures figures = session.figures(size);
            session.api.ask("STREAM.DELETE." + STREAM, "", LIMIT);
            for (String other : session.others) {
                session.request("STREAM.DELETE." + other, "");
            }
            return figures;
        }
    }

    private Figures figures(int size) throws IOException {
        return server.isEmpty()
                ? new Figures(seconds, Optional.empty(), Optional.empty(), Optional.empty())
                : new Figures(
                        seconds,
                        Optional.of(cpuSeconds),
                        Optional.of(server.get().usage().residentBytes()),
                        Optional.of(diskBytes(server.get().nodes().get(0).directory()) / size));
    }

    /** Ignores files that are deleted during the walk, and the node's reserve file for a full disk. */
    private static long diskBytes(Path path) {
        if (path.endsWith(Path.of("raft", "reserve"))) {
            return 0;
        }
        String[] names = path.toFile().list();
        return names == null
                ? path.toFile().length()
                : Stream.of(names)
                        .mapToLong(name -> diskBytes(path.resolve(name)))
                        .sum();
    }

    /** An interaction with the server. */
    interface Work {
        void run() throws IOException;
    }

    /** Runs the work and measures it; nothing else is measured. */
    void timed(Work work) throws IOException {
        double cpuBefore = cpuSeconds();
        long begin = System.nanoTime();
        work.run();
        seconds += (System.nanoTime() - begin) / 1e9;
        cpuSeconds += cpuSeconds() - cpuBefore;
    }

    private double cpuSeconds() throws IOException {
        Usage usage = server.isPresent() ? server.get().usage() : Usage.NONE;
        return usage.cpuSeconds();
    }

    /**
     * Publishes with at most {@code window} messages in flight, and waits for all acks.
     *
     * @param subjectOf the part of the subject after the stream's name
     * @param withIds whether each message has a unique id
     */
    void publish(int count, int window, boolean withIds, IntFunction<String> subjectOf) throws IOException {
        int first = expected;
        publish(count, window, i -> withIds ? "Nats-Msg-Id: " + (first + i) : "", subjectOf);
    }

    /** @param headersOf header lines; empty for none */
    void publish(int count, int window, IntFunction<String> headersOf, IntFunction<String> subjectOf)
            throws IOException {
        int first = expected;
        expected += count;
        loop.run(
                new Activity() {
                    private int sent;

                    @Override
                    public void turn() {
                        while (sent < count && first + sent - acked < window && !connection.full()) {
                            byte[] subject = Connection.ascii(STREAM + "." + subjectOf.apply(sent));
                            String lines = headersOf.apply(sent);
                            if (!lines.isEmpty()) {
                                byte[] headers = Connection.ascii("NATS/1.0\r\n" + lines + "\r\n\r\n");
                                connection.publishWithHeaders(subject, inbox, sent, headers, payload, payload.length);
                            } else {
                                connection.publish(subject, inbox, sent, payload, payload.length);
                            }
                            sent++;
                        }
                    }

                    @Override
                    public boolean done() {
                        return acked == expected;
                    }

                    @Override
                    public String progress() {
                        return acked - first + " acked of " + sent;
                    }
                },
                LIMIT);
    }

    private void ack(Message message) {
        if (message.hasHeaders() || new Reply(message.payload()).failed()) {
            throw new CheckFailed("not an ack: " + message.headers() + message.payload());
        }
        acked++;
    }

    /** Fetches {@code count} messages from a consumer without acking them. */
    void fetch(String consumer, int count) throws IOException {
        int last = delivered + count;
        while (delivered < last) {
            int next = Math.min(last, delivered + FETCHED_AT_ONCE);
            pull(consumer, next - delivered);
            loop.run(Activity.until(() -> delivered >= next, delivered + " messages of " + last), LIMIT);
        }
    }

    /**
     * Fetches {@code count} messages from a consumer, ten at a time, while publishing a thousand per second without
     * waiting for acks.
     */
    void fetchWhilePublishing(String consumer, int count, String subject) throws IOException {
        byte[] to = Connection.ascii(STREAM + "." + subject);
        int first = delivered;
        long begin = System.nanoTime();
        loop.run(
                new Activity() {
                    private int sent;
                    private int asked = first;

                    @Override
                    public void turn() {
                        for (; sent < (System.nanoTime() - begin) / 1_000_000; sent++) {
                            connection.publish(to, payload, payload.length);
                        }
                        if (delivered >= asked) {
                            asked = delivered + 10;
                            pull(consumer, 10);
                        }
                    }

                    @Override
                    public boolean done() {
                        return delivered >= first + count;
                    }

                    @Override
                    public String progress() {
                        return delivered - first + " messages of " + count;
                    }
                },
                LIMIT);
    }

    private void pull(String consumer, int count) {
        byte[] request = Connection.ascii("{\"batch\":" + count + ",\"expires\":" + LIMIT.toNanos() + "}");
        byte[] next = Connection.ascii("$JS.API.CONSUMER.MSG.NEXT." + STREAM + "." + consumer);
        connection.publish(next, Connection.ascii(DELIVERIES), -1, request, request.length);
    }

    Reply request(String subject, String json) throws IOException {
        return api.ask(subject, json, LIMIT).orFail(subject);
    }

    /** Fails unless the stream holds {@code count} messages. */
    void expectMessages(long count) throws IOException {
        long messages = api.streamInfo(STREAM).numberOf("messages");
        if (messages != count) {
            throw new CheckFailed("the stream has " + messages + " messages, expected " + count);
        }
    }

    void pause(Duration time) throws IOException {
        long until = System.nanoTime() + time.toNanos();
        loop.run(Activity.until(() -> System.nanoTime() >= until, "waiting"), LIMIT);
    }

    /** Sets the payload size of later publishes. */
    void payloadBytes(int bytes) {
        payload = new byte[bytes];
    }

    /** Creates a stream that is deleted after the case, and returns its name. */
    String anotherStream(String fields) throws IOException {
        String name = STREAM + others.size();
        request("STREAM.CREATE." + name, "{\"name\":\"" + name + "\"," + fields + "}");
        others.add(name);
        return name;
    }

    /** Sends an API request and waits for {@code count} messages in response. */
    void receive(String subject, String json, int count) throws IOException {
        int last = delivered + count;
        connection.publish(
                Connection.ascii("$JS.API." + subject),
                Connection.ascii(DELIVERIES),
                -1,
                Connection.ascii(json),
                json.length());
        loop.run(Activity.until(() -> delivered >= last, "too few messages of " + subject), TIMEOUT);
    }

    void backUp() throws IOException {
        loop.run(new Backup(connection, STREAM), LIMIT);
    }

    void awaitMessages(String stream, long count) throws IOException {
        await(
                stream + " doesn't come to " + count + " messages",
                () -> api.streamInfo(stream).numberOf("messages") == count);
    }

    void awaitDiskBelow(long bytes) throws IOException {
        await(
                "the disk isn't given back",
                () -> diskBytes(ownServer().nodes().get(0).directory()) < bytes);
    }

    void stopServer() throws IOException {
        loop.disconnect(connection);
        ownServer().stop();
    }

    void startServer() throws IOException {
        ownServer().startAgain();
        await("the server doesn't listen", () -> {
            try {
                connect();
                return true;
            } catch (ConnectException notYet) {
                return false;
            }
        });
    }

    private Cluster ownServer() {
        return server.orElseThrow(() -> new CheckFailed("needs a program, not a URL"));
    }

    private interface Condition {
        boolean holds() throws IOException;
    }

    private void await(String failure, Condition condition) throws IOException {
        long deadlineAt = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.holds()) {
            if (System.nanoTime() > deadlineAt) {
                throw new CheckFailed(failure);
            }
            pause(Duration.ofMillis(5));
        }
    }
}
