package io.tidemark.gateway.session;

import io.tidemark.gateway.json.protocol.InfoJson;
import io.tidemark.gateway.session.loop.ProtocolTrace;
import io.tidemark.gateway.session.loop.SessionOutput;
import io.tidemark.gateway.wire.NatsEncoder;
import io.tidemark.gateway.wire.ServerInfo;
import io.tidemark.storage.BytesWriter;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the server's control operations, such as INFO, PING, PONG, +OK and -ERR, to one connection. Client message
 * deliveries take another path. Owned by the connection's event loop.
 */
final class ProtocolWriter {
    private static final Logger LOG = LoggerFactory.getLogger(Session.class);

    private final SessionOutput output;
    private final Consumer<SessionOutput.Fill> onFill;
    private final ClientState client;
    private final ProtocolTrace trace;
    private final Object label;

    /**
     * {@code onFill} receives the output's fill level after each write.
     *
     * @param label the prefix of log lines
     */
    ProtocolWriter(
            SessionOutput output,
            Consumer<SessionOutput.Fill> onFill,
            ClientState client,
            ProtocolTrace trace,
            Object label) {
        this.output = output;
        this.onFill = onFill;
        this.client = client;
        this.trace = trace;
        this.label = label;
    }

    void write(Consumer<BytesWriter> operation) {
        onFill.accept(output.say(operation));
    }

    /** Reacts to the fill level after a message was appended to the output. Any thread. */
    void filled(SessionOutput.Fill fill) {
        onFill.accept(fill);
    }

    void info(ServerInfo info) {
        write(out -> NatsEncoder.info(out, InfoJson.write(info)));
    }

    void ping() {
        write(NatsEncoder::ping);
    }

    void pong() {
        write(NatsEncoder::pong);
        if (trace.isOn()) {
            trace.out("PONG");
        }
    }

    /** Sends +OK if the client is in verbose mode. */
    void ok() {
        if (client.options().delivery().verbose()) {
            write(NatsEncoder::ok);
        }
    }

    void error(String text) {
        error(text, text);
    }

    /** Sends -ERR with {@code text} and logs {@code logged}. */
    void error(String text, String logged) {
        LOG.error("{} - {}", label, logged);
        if (trace.isOn()) {
            trace.out("-ERR " + text);
        }
        write(out -> NatsEncoder.error(out, text));
    }

    static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
