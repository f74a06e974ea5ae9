package io.tidemark.cluster.seeded;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** A connection to one node, valid until that node stops. It never retries a request. Any thread. */
final class Client {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Connection connection;

    Client(int port) throws IOException, InterruptedException {
        connection = Nats.connect(Options.builder()
                .server("nats://127.0.0.1:" + port)
                .connectionTimeout(Duration.ofSeconds(30))
                .noReconnect()
                .maxMessagesInOutgoingQueue(100_000)
                .errorListener(new ErrorListener() {})
                .build());
    }

    /** The JSON answer; if none comes, a text node that says why. */
    CompletableFuture<JsonNode> request(String subject, byte[] body) {
        try {
            return connection
                    .requestWithTimeout(subject, body, TIMEOUT)
                    .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .handle((answer, failure) -> failure == null ? parse(answer) : noAnswer(failure));
        } catch (IllegalStateException closed) {
            return CompletableFuture.completedFuture(noAnswer(closed));
        }
    }

    CompletableFuture<JsonNode> api(String operation, String body) {
        return request("$JS.API." + operation, body.getBytes(StandardCharsets.UTF_8));
    }

    static boolean isSuccess(JsonNode answer) {
        return answer.isObject() && !answer.has("error");
    }

    String newInbox() {
        return connection.createInbox();
    }

    /** Sends an API request that has many answers, and receives them as {@link #receive} does. */
    boolean fetch(String operation, String body, Predicate<Message> wantsMore) {
        String inbox = newInbox();
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        return receive(inbox, () -> connection.publish("$JS.API." + operation, inbox, bytes), wantsMore);
    }

    /**
     * Subscribes, runs {@code ask}, and passes messages to {@code wantsMore} until that returns false.
     *
     * @return false if messages stopped arriving before that, or the node was stopped
     */
    boolean receive(String inbox, Runnable ask, Predicate<Message> wantsMore) {
        try {
            Subscription subscription = connection.subscribe(inbox);
            ask.run();
            Message message = subscription.nextMessage(TIMEOUT);
            while (message != null && wantsMore.test(message)) {
                message = subscription.nextMessage(TIMEOUT);
            }
            subscription.unsubscribe();
            return message != null;
        } catch (IllegalStateException closed) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Sends an empty reply if the message has a reply subject. Call within {@link #receive}. */
    void confirm(Message message) {
        if (message.getReplyTo() != null) {
            connection.publish(message.getReplyTo(), new byte[0]);
        }
    }

    void close() throws InterruptedException {
        connection.close();
    }

    private static JsonNode noAnswer(Throwable cause) {
        return TextNode.valueOf("no answer: " + cause);
    }

    private static JsonNode parse(Message answer) {
        try {
            return JSON.readTree(answer.getData());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
