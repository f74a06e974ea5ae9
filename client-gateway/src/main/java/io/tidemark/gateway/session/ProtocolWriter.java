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

/** Says to one client what the server itself has to say: everything but messages. Owned by its event loop. */
final class ProtocolWriter {
    private static final Logger LOG = LoggerFactory.getLogger(Session.class);

    private final SessionOutput output;
    private final Consumer<SessionOutput.Fill> onFill;
    private final ClientState client;
    private final ProtocolTrace trace;
    private final Object label;

    /**
     * {@code onFill} hears how full the output is.
     *
     * @param label what log lines begin with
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

    void say(Consumer<BytesWriter> operation) {
        onFill.accept(output.say(operation));
    }

    void info(ServerInfo info) {
        say(out -> NatsEncoder.info(out, InfoJson.write(info)));
    }

    void ping() {
        say(NatsEncoder::ping);
    }

    void pong() {
        say(NatsEncoder::pong);
        if (trace.isOn()) {
            trace.out("PONG");
        }
    }

    /** Where the client wants to hear that all is well. */
    void ok() {
        if (client.options().delivery().verbose()) {
            say(NatsEncoder::ok);
        }
    }

    void error(String text) {
        error(text, text);
    }

    /** Says that something is wrong; {@code logged} is how the log says it. */
    void error(String text, String logged) {
        LOG.error("{} - {}", label, logged);
        if (trace.isOn()) {
            trace.out("-ERR " + text);
        }
        say(out -> NatsEncoder.error(out, text));
    }

    static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
