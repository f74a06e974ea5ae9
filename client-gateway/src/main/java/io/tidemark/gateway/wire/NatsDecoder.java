package io.tidemark.gateway.wire;

import io.tidemark.storage.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes protocol operations from a connection's bytes, however they are split across reads. A result may share the
 * input's array, which must not be modified afterwards. Between reads, the decoder holds at most one control line and
 * the received part of one payload.
 *
 * <p>Operations are returned one at a time, so that the session can change the rules (credentials, headers, payload
 * limit) between two of them. Owned by the session's event loop.
 */
public final class NatsDecoder {
    private static final int MAX_SIZE_DIGITS = 9;
    private static final int MAX_ARGUMENTS = 4;
    /** Room for the longest verb, one space and the line ending. */
    private static final int VERB_ROOM = 16;
    /** The initial buffer size for an incomplete payload. */
    private static final int FIRST_PAYLOAD_CHUNK = 64 << 10;

    /** The initial buffer size for an incomplete line. */
    private static final int FIRST_LINE_CHUNK = 256;

    private static final byte[] EMPTY = {};

    private final Verb[] verbs;
    private int maxControlLine;
    private final WireText.Repeated subjects = new WireText.Repeated();
    private long maxPayload;
    private boolean credentialsNeeded;
    private boolean headersAllowed;
    private boolean broken;

    /** The received part of an incomplete line. */
    private byte[] line = EMPTY;

    private int lineSize;

    /**
     * The complete line being parsed, without its ending. This is the input's array if the line arrived in one piece.
     */
    private byte[] text = EMPTY;

    private int textStart;
    private int textEnd;
    private int[] starts = new int[MAX_ARGUMENTS + 1];
    private int[] ends = new int[MAX_ARGUMENTS + 1];

    private @Nullable PublishLine publish;

    /** The queue groups of the message that is being read from a leaf node connection. */
    private List<String> queues = List.of();

    private byte[] frame = EMPTY;
    private int frameSize;
    private int lineEndSeen;

    /** Creates a decoder for a client connection. */
    public NatsDecoder(int maxControlLine, long maxPayload) {
        this(Verb.OF_CLIENTS, maxControlLine, maxPayload);
    }

    private NatsDecoder(Verb[] verbs, int maxControlLine, long maxPayload) {
        this.verbs = verbs;
        this.maxControlLine = maxControlLine;
        this.maxPayload = maxPayload;
    }

    /** Creates a decoder for a leaf node connection. */
    public static NatsDecoder ofLeafs(int maxControlLine, long maxPayload) {
        return new NatsDecoder(Verb.OF_LEAFS, maxControlLine, maxPayload);
    }

    private boolean isOfLeafs() {
        return verbs == Verb.OF_LEAFS;
    }

    public void maxControlLine(int limit) {
        maxControlLine = limit;
    }

    /** -1 for unlimited. */
    public void maxPayload(long limit) {
        maxPayload = limit;
    }

    /** While set, everything but CONNECT is a violation. */
    public void credentialsNeeded(boolean needed) {
        credentialsNeeded = needed;
    }

    public void headersAllowed(boolean allowed) {
        headersAllowed = allowed;
    }

    /**
     * Returns the next operation, or null if more bytes are needed. Always returns null after {@link
     * ClientOp.Malformed}.
     *
     * @param in must be array-backed; the array is read directly, because all connections' input passes through here
     */
    public @Nullable ClientOp decode(ByteBuffer in) {
        if (broken) {
            in.position(in.limit());
            return null;
        }
        ClientOp op = null;
        while (op == null && in.hasRemaining()) {
            op = publish == null ? readLine(in) : readPayload(in, publish);
        }
        if (op instanceof ClientOp.Malformed) {
            broken = true;
            line = EMPTY;
            frame = EMPTY;
        }
        return op;
    }

    /** The announced size of the incomplete message; 0 if there is none. */
    public int awaitedBytes() {
        return publish == null ? 0 : publish.total;
    }

    /** The received part of {@link #awaitedBytes}. */
    public int receivedBytes() {
        return frameSize;
    }

    /** The bytes held for incomplete operations. */
    public int heldBytes() {
        return line.length + frame.length;
    }

    private @Nullable ClientOp readLine(ByteBuffer in) {
        byte[] bytes = in.array();
        int start = in.arrayOffset() + in.position();
        int limit = start + in.remaining();
        int end = start;
        while (end < limit && bytes[end] != '\n') {
            end++;
        }
        boolean complete = end < limit;
        if (complete && lineSize == 0 && end - start <= maxControlLine + VERB_ROOM) {
            in.position(in.position() + end - start + 1);
            return operation(bytes, start, end);
        }
        return readLineInPieces(in, end - start, complete);
    }

    /** The input has {@code available} bytes of the line, followed by the line feed if {@code complete}. */
    private @Nullable ClientOp readLineInPieces(ByteBuffer in, int available, boolean complete) {
        int room = Math.max(0, maxControlLine + VERB_ROOM - lineSize);
        append(in, Math.min(available, room));
        if (available > room) {
            return longLine(in, available - room, complete);
        }
        if (complete) {
            return endLine(in);
        }
        ProtocolError early = checkStart();
        if (early == null && argumentsTooLong()) {
            early = ProtocolError.CONTROL_LINE_TOO_LONG;
        }
        return early == null ? null : new ClientOp.Malformed(early);
    }

    /** Only PING, PONG and spaces before the arguments can make a line this long without being an error. */
    private @Nullable ClientOp longLine(ByteBuffer in, int surplus, boolean complete) {
        ProtocolError early = checkStart();
        if (early != null) {
            return new ClientOp.Malformed(early);
        }
        Verb verb = Verb.of(verbs, line, 0, lineSize);
        if (verb == null || verb.hasArguments) {
            return new ClientOp.Malformed(ProtocolError.CONTROL_LINE_TOO_LONG);
        }
        in.position(in.position() + surplus);
        return complete ? endLine(in) : null;
    }

    private @Nullable ClientOp endLine(ByteBuffer in) {
        in.get();
        ClientOp op = operation(line, 0, lineSize);
        lineSize = 0;
        return op;
    }

    private void append(ByteBuffer in, int count) {
        if (lineSize + count > line.length) {
            line = Arrays.copyOf(line, Math.max(FIRST_LINE_CHUNK, Math.max(line.length * 2, lineSize + count)));
        }
        in.get(line, lineSize, count);
        lineSize += count;
    }

    /** Checks the verb of an incomplete line, to fail early. Returns null if it may still be valid. */
    private @Nullable ProtocolError checkStart() {
        if (lineSize == 0) {
            return null;
        }
        if (lacksCredentials(line[0])) {
            return ProtocolError.AUTHORIZATION_VIOLATION;
        }
        return Verb.canStart(verbs, line, lineSize) ? null : ProtocolError.UNKNOWN_OPERATION;
    }

    /** Only CONNECT is allowed while credentials are needed, and the INFO with which a leaf node starts compression. */
    private boolean lacksCredentials(byte first) {
        return credentialsNeeded && first != 'C' && first != 'c' && !(isOfLeafs() && first == 'I');
    }

    private boolean argumentsTooLong() {
        Verb verb = Verb.of(verbs, line, 0, lineSize);
        int end = lineSize > 0 && line[lineSize - 1] == '\r' ? lineSize - 1 : lineSize;
        return verb != null && verb.hasArguments && end - firstArgument(verb, line, 0, lineSize) > maxControlLine;
    }

    private static int firstArgument(Verb verb, byte[] bytes, int start, int end) {
        int at = start + verb.text.length();
        while (at < end && isSpace(bytes[at])) {
            at++;
        }
        return at;
    }

    /** Parses the line in this range of {@code bytes}, which excludes the line feed. */
    private @Nullable ClientOp operation(byte[] bytes, int start, int end) {
        text = bytes;
        textStart = start;
        textEnd = end > start && bytes[end - 1] == '\r' ? end - 1 : end;
        ClientOp op = operation();
        text = EMPTY;
        return op;
    }

    private @Nullable ClientOp operation() {
        if (textStart == textEnd ? credentialsNeeded : lacksCredentials(text[textStart])) {
            return new ClientOp.Malformed(ProtocolError.AUTHORIZATION_VIOLATION);
        }
        Verb verb = Verb.of(verbs, text, textStart, textEnd);
        if (verb == null) {
            return new ClientOp.Malformed(ProtocolError.UNKNOWN_OPERATION);
        }
        int arguments = firstArgument(verb, text, textStart, textEnd);
        if (verb.hasArguments && textEnd - arguments > maxControlLine) {
            return new ClientOp.Malformed(ProtocolError.CONTROL_LINE_TOO_LONG);
        }
        return switch (verb) {
            case PUB -> publish(arguments, false);
            case HPUB -> publish(arguments, true);
            case SUB -> subscribe(arguments);
            case UNSUB -> unsubscribe(arguments);
            case PING -> new ClientOp.Ping();
            case PONG -> new ClientOp.Pong();
            case CONNECT -> new ClientOp.Connect(Bytes.wrap(Arrays.copyOfRange(text, arguments, textEnd)));
            case OK -> null;
            case INFO ->
                isOfLeafs() ? new ClientOp.Info(Bytes.wrap(Arrays.copyOfRange(text, arguments, textEnd))) : null;
            case ERR ->
                isOfLeafs()
                        ? new ClientOp.Refused(WireText.read(text, arguments, textEnd - arguments))
                        : new ClientOp.Malformed(ProtocolError.CLIENT_ERROR);
            case LEAF_MESSAGE -> routed(arguments, 1);
            case LEAF_MESSAGE_WITH_HEADERS -> routed(arguments, 2);
            case LEAF_SUBSCRIBE -> interest(arguments);
            case LEAF_UNSUBSCRIBE -> noInterest(arguments);
        };
    }

    private @Nullable ClientOp publish(int arguments, boolean withHeaders) {
        int count = split(arguments);
        int sizes = withHeaders ? 2 : 1;
        if (withHeaders && !headersAllowed) {
            return new ClientOp.Malformed(ProtocolError.HEADERS_NOT_SUPPORTED);
        }
        return count != sizes + 1 && count != sizes + 2
                ? new ClientOp.Malformed(ProtocolError.BAD_ARGUMENTS)
                : payload(subject(), count == sizes + 2 ? argument(1) : "", count, sizes);
    }

    /**
     * The last {@code sizes} of the {@code count} arguments are the header size, if there are headers, and the total
     * size.
     */
    private @Nullable ClientOp payload(String subject, String reply, int count, int sizes) {
        int total = size(count - 1);
        int headers = sizes == 2 ? size(count - 2) : 0;
        if (total < 0 || headers < 0) {
            return new ClientOp.Malformed(ProtocolError.BAD_ARGUMENTS);
        }
        if (maxPayload >= 0 && total > maxPayload) {
            return new ClientOp.Malformed(ProtocolError.PAYLOAD_TOO_LARGE);
        }
        if (headers > total) {
            return new ClientOp.Malformed(ProtocolError.BAD_ARGUMENTS);
        }
        publish = new PublishLine(subject, reply, headers, total);
        frameSize = 0;
        lineEndSeen = 0;
        return null;
    }

    /** {@code subject [reply] sizes}, or {@code subject +|| [reply] queues… sizes}. */
    private @Nullable ClientOp routed(int arguments, int sizes) {
        int count = split(arguments);
        boolean hasMark = count > sizes + 2;
        String mark = hasMark ? argument(1) : "";
        boolean hasReply = hasMark ? mark.equals("+") : count == sizes + 2;
        int firstQueue = hasMark ? hasReply ? 3 : 2 : count - sizes;
        if (count < sizes + 1 || hasMark && !hasReply && !mark.equals("|") || firstQueue > count - sizes) {
            return new ClientOp.Malformed(ProtocolError.BAD_ARGUMENTS);
        }
        List<String> meant = new ArrayList<>(0);
        for (int i = firstQueue; i < count - sizes; i++) {
            meant.add(argument(i));
        }
        queues = meant;
        return payload(subject(), hasReply ? argument(hasMark ? 2 : 1) : "", count, sizes);
    }

    private ClientOp interest(int arguments) {
        int count = split(arguments);
        int members = count == 3 ? size(2) : 1;
        return count != 1 && count != 3 || members < 0
                ? new ClientOp.Malformed(ProtocolError.BAD_ARGUMENTS)
                : new ClientOp.Interest(argument(0), count == 3 ? argument(1) : "", Math.max(1, members));
    }

    private ClientOp noInterest(int arguments) {
        int count = split(arguments);
        return count == 1 || count == 2
                ? new ClientOp.Interest(argument(0), count == 2 ? argument(1) : "", 0)
                : new ClientOp.Malformed(ProtocolError.BAD_ARGUMENTS);
    }

    private @Nullable ClientOp readPayload(ByteBuffer in, PublishLine head) {
        if (frameSize == 0 && lineEndSeen == 0 && in.remaining() >= head.total + 2) {
            return readWholePayload(in, head);
        }
        if (frame.length == 0) {
            frame = new byte[Math.min(head.total, FIRST_PAYLOAD_CHUNK)];
        }
        int count = Math.min(in.remaining(), head.total - frameSize);
        if (frameSize + count > frame.length) {
            frame = Arrays.copyOf(frame, Math.min(head.total, Math.max(frame.length * 2, frameSize + count)));
        }
        in.get(frame, frameSize, count);
        frameSize += count;
        while (frameSize == head.total && in.hasRemaining()) {
            if (in.get() != (lineEndSeen == 0 ? '\r' : '\n')) {
                return new ClientOp.Malformed(ProtocolError.UNKNOWN_OPERATION);
            }
            if (++lineEndSeen == 2) {
                Bytes headers = Bytes.wrap(frame, 0, head.headers);
                Bytes payload = Bytes.wrap(frame, head.headers, head.total - head.headers);
                publish = null;
                frame = EMPTY;
                return message(new ClientOp.Publish(head.subject, head.reply, headers, payload));
            }
        }
        return null;
    }

    /** Doesn't copy the payload: the message shares the input's array. */
    private ClientOp readWholePayload(ByteBuffer in, PublishLine head) {
        int start = in.arrayOffset() + in.position();
        int end = start + head.total;
        if (in.array()[end] != '\r' || in.array()[end + 1] != '\n') {
            return new ClientOp.Malformed(ProtocolError.UNKNOWN_OPERATION);
        }
        in.position(in.position() + head.total + 2);
        publish = null;
        return message(new ClientOp.Publish(
                head.subject,
                head.reply,
                Bytes.wrap(in.array(), start, head.headers),
                Bytes.wrap(in.array(), start + head.headers, head.total - head.headers)));
    }

    private ClientOp message(ClientOp.Publish message) {
        return isOfLeafs() ? new ClientOp.Routed(message, queues) : message;
    }

    private ClientOp subscribe(int arguments) {
        int count = split(arguments);
        return switch (count) {
            case 2 -> new ClientOp.Subscribe(argument(0), "", argument(1));
            case 3 -> new ClientOp.Subscribe(argument(0), argument(1), argument(2));
            default -> new ClientOp.Malformed(ProtocolError.BAD_ARGUMENTS);
        };
    }

    private ClientOp unsubscribe(int arguments) {
        int count = split(arguments);
        return switch (count) {
            case 1 -> new ClientOp.Unsubscribe(argument(0), 0);
            // A value that isn't a number counts as no maximum.
            case 2 -> new ClientOp.Unsubscribe(argument(0), Math.max(0, size(1)));
            default -> new ClientOp.Malformed(ProtocolError.BAD_ARGUMENTS);
        };
    }

    /**
     * Finds the arguments starting at {@code from} and returns their number. For a client, counting stops at one more
     * than {@link #MAX_ARGUMENTS}.
     */
    private int split(int from) {
        byte[] bytes = text;
        int end = textEnd;
        int count = 0;
        int at = from;
        while (true) {
            while (at < end && isBlank(bytes[at])) {
                at++;
            }
            if (at == end || count > MAX_ARGUMENTS && !isOfLeafs()) {
                return count;
            }
            if (count == starts.length) {
                starts = Arrays.copyOf(starts, count * 2);
                ends = Arrays.copyOf(ends, count * 2);
            }
            starts[count] = at;
            while (at < end && (bytes[at] > ' ' || !isBlank(bytes[at]))) {
                at++;
            }
            ends[count++] = at;
        }
    }

    private static boolean isBlank(byte b) {
        return isSpace(b) || b == '\r';
    }

    private static boolean isSpace(byte b) {
        return b == ' ' || b == '\t';
    }

    /** The subject of a publish. It is cached, because it usually repeats. */
    private String subject() {
        return subjects.read(text, starts[0], ends[0] - starts[0]);
    }

    private String argument(int index) {
        return WireText.read(text, starts[index], ends[index] - starts[index]);
    }

    /** Parses an argument as a size; -1 if it is invalid. */
    private int size(int index) {
        int value = 0;
        if (ends[index] - starts[index] > MAX_SIZE_DIGITS) {
            return -1;
        }
        for (int i = starts[index]; i < ends[index]; i++) {
            if (text[i] < '0' || text[i] > '9') {
                return -1;
            }
            value = value * 10 + (text[i] - '0');
        }
        return value;
    }

    private record PublishLine(String subject, String reply, int headers, int total) {}

    /** The verbs of clients, and of leaf node connections. */
    private enum Verb {
        PUB("PUB", true, true),
        HPUB("HPUB", true, true),
        SUB("SUB", true, true),
        UNSUB("UNSUB", true, true),
        PING("PING", false, false),
        PONG("PONG", false, false),
        CONNECT("CONNECT", true, false),
        INFO("INFO", true, true),
        OK("+OK", false, false),
        ERR("-ERR", true, true),
        LEAF_MESSAGE("LMSG", true, true),
        LEAF_MESSAGE_WITH_HEADERS("HMSG", true, true),
        LEAF_SUBSCRIBE("LS+", true, true),
        LEAF_UNSUBSCRIBE("LS-", true, true);

        private static final Verb[] OF_CLIENTS = {PUB, HPUB, SUB, UNSUB, PING, PONG, CONNECT, INFO, OK, ERR};
        private static final Verb[] OF_LEAFS = {
            LEAF_MESSAGE,
            LEAF_MESSAGE_WITH_HEADERS,
            LEAF_SUBSCRIBE,
            LEAF_UNSUBSCRIBE,
            PING,
            PONG,
            CONNECT,
            INFO,
            OK,
            ERR
        };

        private final String text;
        private final boolean hasArguments;
        private final boolean needsBlank;

        Verb(String text, boolean hasArguments, boolean needsBlank) {
            this.text = text;
            this.hasArguments = hasArguments;
            this.needsBlank = needsBlank;
        }

        /** The verb that the line starts with; null if there is none, or none yet. */
        static @Nullable Verb of(Verb[] known, byte[] line, int start, int end) {
            for (Verb verb : known) {
                int next = start + verb.text.length();
                if (end >= next && verb.matches(line, start, verb.text.length())) {
                    return !verb.needsBlank || end > next && isSpace(line[next]) ? verb : null;
                }
            }
            return null;
        }

        /** True if the line is a prefix of a verb or starts with one. */
        static boolean canStart(Verb[] known, byte[] line, int size) {
            for (Verb verb : known) {
                if (verb.matches(line, 0, Math.min(size, verb.text.length()))) {
                    return !verb.needsBlank || size <= verb.text.length() || isSpace(line[verb.text.length()]);
                }
            }
            return false;
        }

        private boolean matches(byte[] line, int start, int count) {
            for (int i = 0; i < count; i++) {
                byte b = line[start + i];
                byte upper = b >= 'a' && b <= 'z' ? (byte) (b - 32) : b;
                if (upper != text.charAt(i)) {
                    return false;
                }
            }
            return true;
        }
    }
}
