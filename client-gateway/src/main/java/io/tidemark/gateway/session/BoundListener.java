package io.tidemark.gateway.session;

import io.tidemark.gateway.listener.ListenerConfig;
import io.tidemark.gateway.wire.ServerInfo;
import java.util.List;

/** A door that is open at {@code port}; {@code listening} is where INFO says that it is. */
public record BoundListener(ListenerConfig listener, int port, ServerInfo.Listening listening) {
    /** What INFO says to a client that came in here. */
    ServerInfo info(Sessions sessions, String nonce) {
        ServerInfo here = sessions.info().through(listening, listener.transport(), nonce);
        return switch (listener.type()) {
            case STANDARD -> here;
            case WEBSOCKET -> here.in(here.cluster().withUrls(sessions.webSocketUrls()));
            case LEAFNODE -> here.in(here.cluster().withUrls(List.of()));
        };
    }

    /** The same door, which INFO shows at this address; an empty host and port 0 stand for the door's own. */
    BoundListener shownAt(ServerInfo.Listening advertise) {
        return new BoundListener(
                listener,
                port,
                new ServerInfo.Listening(
                        advertise.host().isEmpty() ? listener.host() : advertise.host(),
                        advertise.port() == 0 ? port : advertise.port()));
    }
}
