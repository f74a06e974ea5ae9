package io.tidemark.gateway.wire;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import io.tidemark.stream.model.message.MessageRun;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;

/** Writes the server's operations straight into what a connection sends next. */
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

    /** Most messages' sizes, written out. */
    private static final byte[][] SMALL_SIZES = IntStream.range(0, 1024)
            .mapToObj(size -> ascii(Integer.toString(size)))
            .toArray(byte[][]::new);

    private NatsEncoder() {}

    /**
     * MSG, or HMSG where there are headers.
     *
     * @param subjects of the same owner as {@code out}
     * @param sid as the client wrote it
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

    /** The same up to the payload, which must follow, and then {@link #lineEnd}. */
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

    /** MSG or HMSG of the message that the run is at. */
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
     * A message for a leaf node connection.
     *
     * @param queues queue groups of which one member each gets it, beside the plain subscribers
     */
    public static void leafMessage(
            BytesWriter out, String subject, String reply, List<String> queues, Bytes headers, Bytes payload) {
        constant(out, headers.isEmpty() ? LEAF_MESSAGE : HMSG);
        WireText.write(out, subject);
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
        if (!headers.isEmpty()) {
            size(out, headers.size());
            out.u8(' ');
        }
        size(out, headers.size() + payload.size());
        constant(out, LINE_END);
        out.bytes(headers).bytes(payload);
        lineEnd(out);
    }

    /** Tells a leaf node connection how many members a queue group has here; for an empty {@code queue} whether anybody listens. */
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
