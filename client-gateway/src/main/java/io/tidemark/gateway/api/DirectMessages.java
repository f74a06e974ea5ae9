package io.tidemark.gateway.api;

import io.tidemark.gateway.api.request.ApiRequest;
import io.tidemark.gateway.api.request.ApiServices;
import io.tidemark.gateway.api.request.StatusLine;
import io.tidemark.gateway.json.GoTime;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.StreamResponse.Messages;
import io.tidemark.stream.model.message.HeaderBlock;
import io.tidemark.stream.model.message.StoredMessage;

/** Sends the responses to a direct get: the raw messages, with their metadata added as headers. */
final class DirectMessages {
    private final ApiServices services;
    private final ApiRequest request;
    private final String stream;

    DirectMessages(ApiServices services, ApiRequest request, String stream) {
        this.services = services;
        this.request = request;
        this.stream = stream;
    }

    void status(StatusLine status) {
        send(status.headers(), Bytes.EMPTY);
    }

    void single(StoredMessage message, boolean withHeaders) {
        send(withHeaders ? HeaderBlock.withLines(message.headers(), lines(message)) : Bytes.EMPTY, message.payload());
    }

    /**
     * Sends the messages, followed by the end-of-batch status.
     *
     * @param upToSequence the upper bound that the client repeats in follow-up requests; -1 for none
     */
    void batch(Messages found, boolean withHeaders, long upToSequence) {
        long pending = found.pending() + found.messages().size();
        long total = pending;
        long last = 0;
        for (StoredMessage message : found.messages()) {
            pending--;
            String lines = lines(message) + "Nats-Num-Pending: " + pending + "\r\nNats-Last-Sequence: " + last + "\r\n";
            send(withHeaders ? HeaderBlock.withLines(message.headers(), lines) : Bytes.EMPTY, message.payload());
            last = message.sequence();
        }
        // nats-server doesn't subtract messages sent without headers from the pending count.
        long left = withHeaders ? pending : total;
        String upTo = upToSequence < 0 ? "" : "Nats-UpTo-Sequence: " + upToSequence + "\r\n";
        send(
                StatusLine.END_OF_BATCH.headers(
                        "Nats-Num-Pending: " + left + "\r\nNats-Last-Sequence: " + last + "\r\n" + upTo),
                Bytes.EMPTY);
    }

    private String lines(StoredMessage message) {
        return "Nats-Stream: " + stream
                + "\r\nNats-Subject: " + message.subject()
                + "\r\nNats-Sequence: " + message.sequence()
                + "\r\nNats-Time-Stamp: " + GoTime.format(message.timeNanos())
                + "\r\n";
    }

    private void send(Bytes headers, Bytes payload) {
        services.replies().reply(request.account(), request.reply(), headers, payload);
    }
}
