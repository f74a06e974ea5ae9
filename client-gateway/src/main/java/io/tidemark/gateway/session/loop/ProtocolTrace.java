package io.tidemark.gateway.session.loop;

import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.Subscription;
import io.tidemark.gateway.wire.ClientOp;
import io.tidemark.storage.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the protocol operations that one client sends and receives, if {@code trace} is on. Credentials are redacted.
 * Any thread.
 */
public final class ProtocolTrace {
    private static final Logger LOG = LoggerFactory.getLogger(ProtocolTrace.class);
    private static final Pattern SECRET = Pattern.compile(
            "(\"(?:pass|auth_token|sig|jwt|proxy_sig)\"\\s*:\\s*)\"(?:[^\"\\\\]|\\\\.)*\"", Pattern.CASE_INSENSITIVE);
    private static final int MAX_PAYLOAD = 1024;

    private final Object client;
    private volatile boolean isOn;

    /** {@code client} is the prefix of log lines. */
    public ProtocolTrace(Object client) {
        this.client = client;
    }

    public boolean isOn() {
        return isOn;
    }

    /** Checks whether trace logging is enabled. Called once per read. */
    public void tick() {
        isOn = LOG.isTraceEnabled();
    }

    public void in(ClientOp op) {
        if (op instanceof ClientOp.Publish publish) {
            published(publish.headers().isEmpty() ? "PUB " : "HPUB ", publish);
        } else if (op instanceof ClientOp.Routed routed) {
            published(routed.message().headers().isEmpty() ? "LMSG " : "HMSG ", routed.message());
        } else {
            LOG.trace("{} - <<- [{}]", client, line(op));
        }
    }

    private void published(String verb, ClientOp.Publish publish) {
        LOG.trace(
                "{} - <<- [{}{}{}]",
                client,
                verb,
                publish.subject(),
                end(publish.reply(), publish.headers(), publish.payload()));
        payload("<<-", publish.headers(), publish.payload());
    }

    static String line(ClientOp op) {
        if (op instanceof ClientOp.Subscribe subscribe) {
            String queue = subscribe.queue().isEmpty() ? "" : subscribe.queue() + " ";
            return "SUB " + subscribe.subject() + " " + queue + subscribe.sid();
        } else if (op instanceof ClientOp.Unsubscribe unsubscribe) {
            return "UNSUB " + unsubscribe.sid() + (unsubscribe.max() == 0 ? "" : " " + unsubscribe.max());
        } else if (op instanceof ClientOp.Connect connect) {
            return "CONNECT " + SECRET.matcher(connect.json().utf8()).replaceAll("$1\"[REDACTED]\"");
        } else if (op instanceof ClientOp.Ping) {
            return "PING";
        } else if (op instanceof ClientOp.Interest interest) {
            String queue = interest.queue().isEmpty() ? "" : " " + interest.queue();
            return interest.count() == 0
                    ? "LS- " + interest.subject() + queue
                    : "LS+ " + interest.subject() + (queue.isEmpty() ? "" : queue + " " + interest.count());
        } else if (op instanceof ClientOp.Info info) {
            return "INFO " + info.json().utf8();
        } else if (op instanceof ClientOp.Refused refused) {
            return "-ERR " + refused.why();
        }
        return op instanceof ClientOp.Pong ? "PONG" : "not understood";
    }

    /** Logs a message delivered to one of the client's subscriptions. */
    public void out(Subscription subscription, Message message, Bytes headers) {
        LOG.trace(
                "{} - ->> [{}{} {}{}]",
                client,
                headers.isEmpty() ? "MSG " : "HMSG ",
                message.subject(),
                subscription.sid().utf8(),
                end(message.reply(), headers, message.payload()));
        payload("->>", headers, message.payload());
    }

    /** Logs any other operation sent to the client. */
    public void out(String line) {
        LOG.trace("{} - ->> [{}]", client, line);
    }

    private static String end(String reply, Bytes headers, Bytes payload) {
        int size = headers.size() + payload.size();
        return (reply.isEmpty() ? " " : " " + reply + " ") + (headers.isEmpty() ? "" : headers.size() + " ") + size;
    }

    private void payload(String direction, Bytes headers, Bytes payload) {
        Bytes shown = headers.concat(payload);
        boolean isLong = shown.size() > MAX_PAYLOAD;
        String text = new String(
                shown.array(), shown.offset(), Math.min(shown.size(), MAX_PAYLOAD), StandardCharsets.ISO_8859_1);
        LOG.trace("{} - {} MSG_PAYLOAD: [{}{}]", client, direction, quoted(text), isLong ? "..." : "");
    }

    /** Quotes and escapes the text so that it stays on one log line. */
    public static String quoted(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"', '\\' -> quoted.append('\\').append(c);
                case '\r' -> quoted.append("\\r");
                case '\n' -> quoted.append("\\n");
                case '\t' -> quoted.append("\\t");
                default -> {
                    if (c >= ' ' && c < 0x7f) {
                        quoted.append(c);
                    } else {
                        quoted.append(String.format("\\x%02x", (int) c));
                    }
                }
            }
        }
        return quoted.append('"').toString();
    }
}
