package io.tidemark.gateway.wire;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import io.tidemark.stream.model.message.MessageRun;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;

/** Encodes the server's protocol operations directly into a connection's output buffer. */
public final class NatsEncoder {
    private static final byte[] MSG = ascii("MSG ");
    private static final byte[] HMSG = ascii("HMSG ");
    private static final byte[] LEAF_MESSAGE = ascii("LMSG ");
    private static final byte[] LEAF_SUBSCRIBE = ascii("LS+ ");
    private static final byte[] LEAF_UNSUBSCRIBE = ascii("LS- ");
    private static final byte[] PING = ascii("PING\r\n");
    private static final byte[] PONG = ascii("PONG\r\n");
    private static final byte[] OK = ascii("+OK\r\n");
    private static final byte[] INFO = ascii("INFO ");
    private static final byte[] INFO_END = ascii(" \r\n");
    private static final byte[] LINE_END = ascii("\r\n");

    /** Precomputed decimal strings for the most common message sizes. */
    private static final byte[][] SMALL_SIZES = IntStream.range(0, 1024)
            .mapToObj(size -> ascii(Integer.toString(size)))
            .toArray(byte[][]::new);

    private NatsEncoder() {}

    /**
     * Writes MSG, or HMSG if there are headers.
     *
     * @param subjects a subject cache with the same owner as {@code out}
     * @param sid as the client sent it
     * @param reply empty for none
     */
    public static void message(
            BytesWriter out,
            WireText.Repeated subjects,
            String subject,
            Bytes sid,
            String reply,
            Bytes headers,
            Bytes payload) {
        messageHead(out, subjects, subject, sid, reply, headers, payload.size());
        out.bytes(payload);
        lineEnd(out);
    }

    /** Writes a message up to its payload. The caller must write the payload and then {@link #lineEnd}. */
    public static void messageHead(
            BytesWriter out,
            WireText.Repeated subjects,
            String subject,
            Bytes sid,
            String reply,
            Bytes headers,
            int payloadSize) {
        boolean withHeaders = !headers.isEmpty();
        constant(out, withHeaders ? HMSG : MSG);
        subjects.write(out, subject);
        out.u8(' ').bytes(sid).u8(' ');
        if (!reply.isEmpty()) {
            WireText.write(out, reply);
            out.u8(' ');
        }
        sizesAndHeaders(out, headers, payloadSize);
    }

    /** Writes MSG or HMSG for the run's current message. */
    public static void message(BytesWriter out, MessageRun run, Bytes sid) {
        Bytes reply = run.reply();
        Bytes headers = run.headers();
        Bytes payload = run.payload();
        constant(out, headers.isEmpty() ? MSG : HMSG);
        out.bytes(run.subject()).u8(' ').bytes(sid).u8(' ');
        if (!reply.isEmpty()) {
            out.bytes(reply).u8(' ');
        }
        sizesAndHeaders(out, headers, payload.size());
        out.bytes(payload);
        lineEnd(out);
    }

    private static void sizesAndHeaders(BytesWriter out, Bytes headers, int payloadSize) {
        if (!headers.isEmpty()) {
            size(out, headers.size());
            out.u8(' ');
        }
        size(out, headers.size() + payloadSize);
        constant(out, LINE_END);
        out.bytes(headers);
    }

    /**
     * Writes a message for a leaf node connection, up to its payload.
     *
     * @param queues the queue groups in which one member each receives the message, in addition to the plain
     *     subscribers
     */
    public static void leafMessageHead(
            BytesWriter out,
            WireText.Repeated subjects,
            String subject,
            String reply,
            List<String> queues,
            Bytes headers,
            int payloadSize) {
        constant(out, headers.isEmpty() ? LEAF_MESSAGE : HMSG);
        subjects.write(out, subject);
        out.u8(' ');
        if (!queues.isEmpty()) {
            out.u8(reply.isEmpty() ? '|' : '+').u8(' ');
        }
        if (!reply.isEmpty()) {
            WireText.write(out, reply);
            out.u8(' ');
        }
        for (String queue : queues) {
            WireText.write(out, queue);
            out.u8(' ');
        }
        sizesAndHeaders(out, headers, payloadSize);
    }

    /**
     * Writes LS+ or LS- for a leaf node connection: a queue group's local member count or, for an empty {@code queue},
     * whether there is any interest.
     */
    public static void interest(BytesWriter out, String subject, String queue, int count) {
        constant(out, count > 0 ? LEAF_SUBSCRIBE : LEAF_UNSUBSCRIBE);
        WireText.write(out, subject);
        if (!queue.isEmpty()) {
            out.u8(' ');
            WireText.write(out, queue);
        }
        if (!queue.isEmpty() && count > 0) {
            out.u8(' ').decimal(count);
        }
        constant(out, LINE_END);
    }

    public static void lineEnd(BytesWriter out) {
        constant(out, LINE_END);
    }

    public static void ping(BytesWriter out) {
        constant(out, PING);
    }

    public static void pong(BytesWriter out) {
        constant(out, PONG);
    }

    public static void ok(BytesWriter out) {
        constant(out, OK);
    }

    public static void info(BytesWriter out, String json) {
        constant(out, INFO);
        out.utf8(json);
        constant(out, INFO_END);
    }

    public static void connect(BytesWriter out, String json) {
        out.utf8("CONNECT ").utf8(json);
        constant(out, LINE_END);
    }

    public static void error(BytesWriter out, String text) {
        out.utf8("-ERR '");
        WireText.write(out, text);
        out.utf8("'\r\n");
    }

    private static void size(BytesWriter out, int bytes) {
        if (bytes < SMALL_SIZES.length) {
            constant(out, SMALL_SIZES[bytes]);
        } else {
            out.decimal(bytes);
        }
    }

    private static void constant(BytesWriter out, byte[] text) {
        out.bytes(text, 0, text.length);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
