package io.tidemark.gateway.publish;

import io.tidemark.gateway.subject.RouteCache;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.StreamTarget;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import java.nio.charset.StandardCharsets;

/** Encodes and sends publish acknowledgements. Each event loop owns one instance. */
public final class PubAcks {
    /** The maximum number of digits in a sequence number. */
    private static final int MAX_DIGITS = 19;

    private static final Bytes OVERRUN = Bytes.utf8("NATS/1.0 429 Too Many Requests\r\n\r\n");

    private final SubjectRouter router;
    private final String domain;
    private final FastBatches fastBatches = new FastBatches(this);
    /** The stream whose ack prefix is cached: the acks of one frame differ only in their sequence. */
    private String storedIn = "";

    private Bytes storedHead = Bytes.EMPTY;

    /** {@code domain} is empty for none. */
    public PubAcks(SubjectRouter router, String domain) {
        this.router = router;
        this.domain = domain;
    }

    /** The loop's fast batches. */
    FastBatches fastBatches() {
        return fastBatches;
    }

    void stored(RouteCache account, String reply, StreamTarget target, long sequence) {
        if (FastBatches.isOne(reply)) {
            fastBatches.answered(account, reply, target, sequence, null);
            return;
        }
        String stream = target.name();
        if (!stream.equals(storedIn)) {
            storedIn = stream;
            storedHead = head(stream).toBytes();
        }
        BytesWriter json = new BytesWriter(storedHead.size() + MAX_DIGITS + 1);
        send(account, reply, json.bytes(storedHead).decimal(sequence).u8('}').toBytes());
    }

    void duplicate(RouteCache account, String reply, StreamTarget target, long sequence) {
        if (FastBatches.isOne(reply)) {
            fastBatches.answered(account, reply, target, sequence, null);
            return;
        }
        send(
                account,
                reply,
                head(target.name())
                        .decimal(sequence)
                        .utf8(",\"duplicate\": true}")
                        .toBytes());
    }

    /** {@code value} is the counter's new sum. */
    void counted(RouteCache account, String reply, String stream, long sequence, String value) {
        send(
                account,
                reply,
                head(stream)
                        .decimal(sequence)
                        .utf8(",\"val\":\"")
                        .utf8(value)
                        .utf8("\"}")
                        .toBytes());
    }

    /** Sends the empty ack for a message of an uncommitted batch. */
    void staged(RouteCache account, String reply) {
        send(account, reply, Bytes.EMPTY);
    }

    /** Acknowledges a stored batch. {@code sequence} is that of its last message. */
    void committed(RouteCache account, String reply, String stream, long sequence, String batch, int count) {
        send(
                account,
                reply,
                head(stream)
                        .decimal(sequence)
                        .utf8(",\"batch\":\"")
                        .utf8(escaped(batch))
                        .utf8("\",\"count\":")
                        .decimal(count)
                        .u8('}')
                        .toBytes());
    }

    void rejected(RouteCache account, String reply, StreamTarget target, Rejected reason) {
        if (FastBatches.isOne(reply)) {
            fastBatches.answered(account, reply, target, 0, reason);
        } else {
            refused(account, reply, target.name(), reason);
        }
    }

    /** Like {@link #rejected}, but sends the error directly even for a fast batch's reply subject. */
    void refused(RouteCache account, String reply, String stream, Rejected reason) {
        Bytes headers = reason.error() == JetStreamApiError.TOO_MANY_REQUESTS ? OVERRUN : Bytes.EMPTY;
        router.send(account, new Message(reply, "", headers, error(stream, reason)));
    }

    /** Sends a flow control ack: the batch sequence stored so far, and the number of messages until the next ack. */
    void flow(RouteCache account, String reply, long batchSequence, long messages) {
        send(account, reply, json("ack", "seq", batchSequence, "msgs", messages));
    }

    /** Reports a gap in a batch's sequence numbers. */
    void gap(RouteCache account, String reply, long expected, long batchSequence) {
        send(account, reply, json("gap", "last_seq", expected, "seq", batchSequence));
    }

    /** Reports that a message of a batch wasn't stored. */
    void failed(RouteCache account, String reply, long batchSequence, Rejected reason) {
        String json = "{\"type\":\"err\",\"seq\":" + batchSequence + "," + error(reason) + "}";
        send(account, reply, Bytes.utf8(json));
    }

    private static Bytes json(String type, String name, long value, String other, long otherValue) {
        return Bytes.utf8(
                "{\"type\":\"" + type + "\",\"" + name + "\":" + value + ",\"" + other + "\":" + otherValue + "}");
    }

    private BytesWriter head(String stream) {
        BytesWriter json = new BytesWriter(64).utf8("{\"stream\":\"").utf8(escaped(stream));
        if (!domain.isEmpty()) {
            json.utf8("\",\"domain\":\"").utf8(domain);
        }
        return json.utf8("\",\"seq\":");
    }

    private static Bytes error(String stream, Rejected reason) {
        String json = "{" + error(reason) + ",\"stream\":\"" + escaped(stream) + "\",\"seq\":0}";
        return Bytes.wrap(json.getBytes(StandardCharsets.UTF_8));
    }

    private static String error(Rejected reason) {
        return "\"error\":{\"code\":" + reason.error().code()
                + ",\"err_code\":" + reason.error().errorCode()
                + ",\"description\":\"" + escaped(reason.description()) + "\"}";
    }

    private static String escaped(String text) {
        StringBuilder json = new StringBuilder(text.length() + 8);
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                json.append('\\').append(c);
            } else if (c < ' ') {
                json.append(String.format("\\u%04x", (int) c));
            } else {
                json.append(c);
            }
        }
        return json.toString();
    }

    private void send(RouteCache account, String reply, Bytes json) {
        router.send(account, new Message(reply, "", Bytes.EMPTY, json));
    }
}
