package io.tidemark.gateway.subject.interest;

import io.tidemark.gateway.json.GoTime;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.wire.NatsHeaders;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.subject.Subject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Records the path of one message on this node, as requested by the header {@code Nats-Trace-Dest}. With {@code
 * Nats-Trace-Only} the message isn't delivered, and the trace reports where it would go. Owned by the thread that
 * delivers the message.
 */
public final class MessageTrace {
    private static final String DESTINATION = "Nats-Trace-Dest";
    private static final String ONLY = "Nats-Trace-Only";
    private static final String HOP = "Nats-Trace-Hop";
    private static final Set<String> YES = Set.of("1", "true", "on");

    private final String destination;
    private final boolean isOnly;
    private final String hop;
    private final Map<String, List<String>> headers;
    private final int size;
    private final List<Consumer<Json>> events = new ArrayList<>();
    private int hops;

    private MessageTrace(String destination, Message message) {
        this.destination = destination;
        headers = NatsHeaders.all(message.headers());
        size = message.size();
        isOnly = YES.contains(first(ONLY).toLowerCase(Locale.ROOT));
        hop = first(HOP);
    }

    private String first(String name) {
        return headers.getOrDefault(name, List.of("")).get(0);
    }

    /** A connection through which a message enters or leaves. */
    public record Connection(Kind kind, long id, String name) {
        /** A sender or receiver inside the node. */
        static final Connection INTERNAL = new Connection(Kind.ACCOUNT, 0, "");

        public static Connection ofNode(String name) {
            return new Connection(Kind.ROUTER, 0, name);
        }

        private void write(Json json) {
            json.number("kind", kind.code).number("cid", id).textIfAny("name", name);
        }
    }

    /** The codes are those of NATS's events. */
    public enum Kind {
        CLIENT(0),
        ROUTER(1),
        LEAF(4),
        ACCOUNT(6);

        private final int code;

        Kind(int code) {
            this.code = code;
        }
    }

    /** False if a message with these headers is certainly not traced. */
    public static boolean isAsked(Bytes headers) {
        return !headers.isEmpty() && NatsHeaders.find(headers, DESTINATION).isPresent();
    }

    /** Starts a trace; null if the message doesn't request one. */
    public static @Nullable MessageTrace of(Message message, String account, Connection from) {
        String wanted = message.headers().isEmpty()
                ? ""
                : NatsHeaders.find(message.headers(), DESTINATION).orElse("");
        if (wanted.isEmpty() || !Subject.isLiteral(wanted)) {
            return null;
        }
        MessageTrace trace = new MessageTrace(wanted, message);
        trace.add("in", json -> {
            from.write(json);
            json.text("acc", account).text("subj", message.subject());
        });
        return trace;
    }

    /** The subject of the trace events. The publisher needs permission to publish to it. */
    public String destination() {
        return destination;
    }

    /** True if the message itself must not be delivered. */
    public boolean isOnly() {
        return isOnly;
    }

    private void add(String type, Consumer<Json> fields) {
        Instant now = Instant.now();
        String time = GoTime.format(TimeUnit.SECONDS.toNanos(now.getEpochSecond()) + now.getNano());
        events.add(json -> {
            json.text("type", type).text("ts", time);
            fields.accept(json);
        });
    }

    /** Records delivery to a local subscriber. */
    public void delivered(Subscription subscription) {
        Connection to = subscription.receiver().connection();
        add("eg", json -> {
            to.write(json);
            json.text("sub", subscription.subject()).textIfAny("queue", subscription.queue());
        });
    }

    /** Records that a stream captures the message. */
    public void stored(StreamTarget stream, String subject) {
        add("js", json -> json.text("stream", stream.name()).text("subject", subject));
    }

    /**
     * Records forwarding to another node or a leaf node. Returns the message with the hop header under which the trace
     * continues there.
     */
    public Message onward(Connection to, Message message) {
        String next = hop.isEmpty() ? Integer.toString(++hops) : hop + "." + ++hops;
        add("eg", json -> {
            to.write(json);
            json.text("hop", next);
        });
        Bytes marked = NatsHeaders.append(NatsHeaders.without(message.headers(), Set.of(HOP)), HOP, next);
        return new Message(message.subject(), message.reply(), marked, message.payload());
    }

    /** Removes the trace headers, so that a stored message isn't traced again when it is read. */
    public static Message untraced(Message message) {
        Bytes rest = NatsHeaders.without(message.headers(), Set.of(DESTINATION, ONLY, HOP));
        return new Message(message.subject(), message.reply(), rest, message.payload());
    }

    /** The trace event of this node. {@code server} writes the server's description. */
    public Message event(Consumer<Json> server) {
        Bytes body = Json.object(json -> json.object("server", server)
                .object("request", request -> {
                    request.object("header", all -> headers.forEach(all::texts));
                    request.number("msgsize", size);
                })
                .numberIfAny("hops", hops)
                .objects("events", events, (row, event) -> event.accept(row)));
        return new Message(destination, "", Bytes.EMPTY, body);
    }
}
