package io.tidemark.node.verify;

import io.tidemark.gateway.backup.ArchivedMessage;
import io.tidemark.gateway.backup.BackupReader;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.JsonObject;
import io.tidemark.storage.Bytes;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Reads a stream from a server, through a temporary consumer without acks. */
record RemoteStream(NatsConnection connection, String apiPrefix, String name) {
    private static final int BATCH = 1000;

    JsonObject info() throws IOException {
        return ask("STREAM.INFO." + name, "");
    }

    /** Passes the messages up to the info's last sequence to the sink, in order. */
    void read(JsonObject info, BackupReader.MessageSink sink) throws IOException {
        long lastSequence = info.object("state").number("last_seq", 0);
        long allowedNanos =
                info.object("config").object("consumer_limits").number("inactive_threshold", Long.MAX_VALUE);
        Bytes request = Json.object(json -> json.text("stream_name", name)
                .object(
                        "config",
                        config -> config.text("ack_policy", "none")
                                .number("inactive_threshold", Math.min(allowedNanos, TimeUnit.MINUTES.toNanos(1)))));
        String consumer =
                name + "." + ask("CONSUMER.CREATE." + name, request.utf8()).text("name");
        long sequence = 0;
        while (sequence < lastSequence) {
            connection.request(
                    apiPrefix + "CONSUMER.MSG.NEXT." + consumer, "{\"batch\":" + BATCH + ",\"no_wait\":true}");
            int count = 0;
            for (; count < BATCH; count++) {
                NatsConnection.Received next = connection.receive();
                if (next.reply().isEmpty()) {
                    requireEnd(next);
                    break;
                }
                ArchivedMessage message = stored(next);
                sequence = message.sequence();
                if (sequence <= lastSequence) {
                    sink.take(message);
                }
            }
            if (count == 0) {
                break;
            }
        }
        ask("CONSUMER.DELETE." + consumer, "");
    }

    private static void requireEnd(NatsConnection.Received status) throws IOException {
        String line = status.headers().utf8().lines().findFirst().orElse("");
        if (!line.startsWith("NATS/1.0 404") && !line.startsWith("NATS/1.0 408")) {
            throw new IOException("reading was interrupted, try again: " + line);
        }
    }

    /** The ack subject has the sequence and the time, at places that depend on its version. */
    private static ArchivedMessage stored(NatsConnection.Received delivery) throws IOException {
        String[] tokens = delivery.reply().split("\\.", -1);
        if (tokens.length < 9) {
            throw new IOException("not an ack subject: " + delivery.reply());
        }
        int at = tokens.length == 9 ? 5 : 7;
        return new ArchivedMessage(
                Long.parseLong(tokens[at]),
                Long.parseLong(tokens[at + 2]),
                Bytes.utf8(delivery.subject()),
                delivery.headers(),
                delivery.payload());
    }

    private JsonObject ask(String operation, String body) throws IOException {
        connection.request(apiPrefix + operation, body);
        NatsConnection.Received received = connection.receive();
        while (!received.reply().isEmpty() || received.headers().utf8().startsWith("NATS/1.0 40")) {
            received = connection.receive(); // the rest of a pull that was cut short
        }
        JsonObject response = JsonObject.read(received.payload().toArray())
                .orElseThrow(() -> new IOException("JetStream doesn't answer at " + apiPrefix + operation));
        if (response.hasObject("error")) {
            throw new IOException(operation + ": " + response.object("error").text("description"));
        }
        return response;
    }
}
