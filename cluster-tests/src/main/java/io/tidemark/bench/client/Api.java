package io.tidemark.bench.client;

import io.tidemark.bench.check.CheckFailed;
import io.tidemark.bench.wire.Activity;
import io.tidemark.bench.wire.Connection;
import io.tidemark.bench.wire.EventLoop;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Requests to JetStream's API, one at a time. */
public final class Api {
    public static final String NO_RESPONDERS = "NATS/1.0 503";

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_PROBES = 2000;
    private static final String API = "$JS.API.";

    private final String inbox = "_INBOX." + UUID.randomUUID() + ".";
    private final EventLoop loop;
    private final Connection connection;
    private final Set<String> streams = new LinkedHashSet<>();
    private int requests;
    private @Nullable String answer;

    public Api(EventLoop loop, Connection connection) {
        this.loop = loop;
        this.connection = connection;
        connection.subscribe(inbox + "*", message -> {
            if (message.numberAtSubjectEnd() == requests) {
                answer = message.hasHeaders() && message.payloadBytes() == 0
                        ? "{\"error\":\"" + message.headers().strip() + "\"}"
                        : message.payload();
            }
        });
    }

    public static byte[] subject(String request) {
        return Connection.ascii(API + request);
    }

    /** Sends a request to {@code $JS.API.…}; the reply may be an error. */
    public Reply ask(String request, String json, Duration limit) throws IOException {
        return send(API + request, json, limit);
    }

    /** Publishes and waits for the reply, which may be an error; "no responders" counts as one. */
    public Reply send(String subject, String body, Duration limit) throws IOException {
        answer = null;
        requests++;
        byte[] payload = body.getBytes(StandardCharsets.UTF_8);
        connection.publish(Connection.ascii(subject), Connection.ascii(inbox), requests, payload, payload.length);
        return awaitAnswer(subject, limit);
    }

    private Reply awaitAnswer(String subject, Duration limit) throws IOException {
        loop.run(Activity.until(() -> answer != null, "no answer to " + subject), limit);
        return new Reply(Objects.requireNonNull(answer));
    }

    /** Sends an API request, and fails if the reply is an error. */
    public Reply request(String subject, String json) throws IOException {
        return ask(subject, json, TIMEOUT).orFail(subject);
    }

    /**
     * Creates a stream of all subjects under its name.
     *
     * @param more further fields of its configuration, each after a comma
     */
    public void createStream(String name, int replicas, String more) throws IOException {
        createStream(name, streamJson(name, replicas, more));
        if (replicas > 1) {
            awaitTaken(name + ".x");
        }
    }

    void createStream(String name, String json) throws IOException {
        request("STREAM.CREATE." + name, json);
        streams.add(name);
    }

    /** Deletes the streams that this instance created. */
    void deleteStreams() throws IOException {
        for (String name : streams) {
            request("STREAM.DELETE." + name, "");
        }
        streams.clear();
    }

    /**
     * Waits until a new stream listens on the subject, because nats-server may answer a create before this node knows
     * of the stream. The probe stores nothing.
     */
    void awaitTaken(String subject) throws IOException {
        byte[] refused = Connection.ascii("NATS/1.0\r\nNats-Expected-Stream: another\r\n\r\n");
        for (int tries = 0; tries < MAX_PROBES; tries++) {
            answer = null;
            requests++;
            connection.publishWithHeaders(
                    Connection.ascii(subject), Connection.ascii(inbox), requests, refused, new byte[0], 0);
            if (!awaitAnswer(subject, TIMEOUT).text().contains(NO_RESPONDERS)) {
                return;
            }
            Readiness.pause();
        }
        throw new CheckFailed("no stream takes " + subject);
    }

    public static String streamJson(String name, int replicas, String more) {
        return "{\"name\":\"%s\",\"subjects\":[\"%s.>\"],\"storage\":\"file\",\"num_replicas\":%d%s}"
                .formatted(name, name, replicas, more);
    }

    /**
     * Creates a consumer.
     *
     * @param config the fields of its configuration, except the name
     */
    public Reply createConsumer(String stream, String name, String config) throws IOException {
        return request("CONSUMER.CREATE." + stream + "." + name, consumerJson(stream, name, config));
    }

    public static String consumerJson(String stream, String name, String config) {
        return "{\"stream_name\":\"%s\",\"config\":{\"name\":\"%s\",%s}}".formatted(stream, name, config);
    }

    public Reply streamInfo(String name) throws IOException {
        return request("STREAM.INFO." + name, "");
    }
}
