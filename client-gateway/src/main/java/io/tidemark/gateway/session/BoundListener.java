package io.tidemark.gateway.session;

import io.tidemark.gateway.listener.ListenerConfig;
import io.tidemark.gateway.wire.ServerInfo;
import java.util.List;

/** A listener that is bound to {@code port}. {@code listening} is the address that INFO advertises for it. */
public record BoundListener(ListenerConfig listener, int port, ServerInfo.Listening listening) {
    /** The INFO for a client of this listener. */
    ServerInfo info(Sessions sessions, String nonce) {
        ServerInfo here = sessions.info().through(listening, listener.transport(), nonce);
        return switch (listener.type()) {
            case STANDARD -> here;
            case WEBSOCKET -> here.in(here.cluster().withUrls(sessions.webSocketUrls()));
            case LEAFNODE, LEAFNODE_WS -> here.in(here.cluster().withUrls(List.of()));
        };
    }

    /** Returns a copy with this advertised address. An empty host or port 0 means the listener's own. */
    BoundListener shownAt(ServerInfo.Listening advertise) {
        return new BoundListener(
                listener,
                port,
                new ServerInfo.Listening(
                        advertise.host().isEmpty() ? listener.host() : advertise.host(),
                        advertise.port() == 0 ? port : advertise.port()));
    }
}
