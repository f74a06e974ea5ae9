package io.tidemark.gateway;

import io.tidemark.gateway.listener.ListenerConfig;
import io.tidemark.gateway.session.limit.SessionSettings;
import io.tidemark.gateway.wire.ServerInfo;
import java.util.List;

/**
 * The startup configuration of a gateway.
 *
 * @param listeners the listeners; the first one is advertised to the clients of other nodes
 * @param jetStream whether INFO reports JetStream as enabled
 * @param settings the reloadable settings: see {@link Gateway#reload}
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
    /** The default number of event loops: one per processor, at least two. */
    public static final int DEFAULT_EVENT_LOOPS =
            Math.max(2, Runtime.getRuntime().availableProcessors());

    public GatewayConfig {
        listeners = List.copyOf(listeners);
    }

    /**
     * A listener and the host:port that INFO advertises for it. An empty {@code advertise} means the listener's own
     * address.
     */
    public record ListenerSpec(ListenerConfig listener, String advertise) {
        /** The advertised address. An empty host or port 0 means the listener's own. */
        ServerInfo.Listening listening() {
            int colon = advertise.lastIndexOf(':');
            return colon < 0
                    ? new ServerInfo.Listening(advertise, 0)
                    : new ServerInfo.Listening(
                            advertise.substring(0, colon), Integer.parseInt(advertise.substring(colon + 1)));
        }
    }
}
