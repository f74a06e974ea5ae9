package io.tidemark.gateway;

import io.tidemark.gateway.listener.ListenerConfig;
import io.tidemark.gateway.session.limit.SessionSettings;
import io.tidemark.gateway.wire.ServerInfo;
import java.util.List;

/**
 * What a gateway is told at its start.
 *
 * @param listeners where clients come in; the first is the one that other nodes' clients are told of
 * @param jetStream what INFO says
 * @param settings what may change later: see {@link Gateway#reload}
 */
public record GatewayConfig(
        List<ListenerSpec> listeners,
        int eventLoops,
        ServerInfo.Identity identity,
        String xkey,
        String clusterName,
        String domain,
        boolean jetStream,
        SessionSettings settings) {
    /** The number of event loops where nobody says another: one for each processor. */
    public static final int DEFAULT_EVENT_LOOPS =
            Math.max(2, Runtime.getRuntime().availableProcessors());

    public GatewayConfig {
        listeners = List.copyOf(listeners);
    }

    /** A door; {@code advertise} is the host:port that INFO shows instead of its own, empty for none. */
    public record ListenerSpec(ListenerConfig listener, String advertise) {
        /** An empty host and port 0 stand for the door's own. */
        ServerInfo.Listening listening() {
            int colon = advertise.lastIndexOf(':');
            return colon < 0
                    ? new ServerInfo.Listening(advertise, 0)
                    : new ServerInfo.Listening(
                            advertise.substring(0, colon), Integer.parseInt(advertise.substring(colon + 1)));
        }
    }
}
