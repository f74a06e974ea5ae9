package io.tidemark.gateway.wire;

import java.util.List;

/**
 * The content of INFO. Empty strings and lists, false flags and a zero client ID are omitted.
 *
 * @param maxPayload -1 for unlimited
 */
public record ServerInfo(
        Identity identity, Listening listening, Security security, long maxPayload, Client client, Cluster cluster) {
    /** The JetStream API level that the server offers. */
    public static final int API_LEVEL = 5;

    /** The server's identity and version. */
    public record Identity(String serverId, String serverName, String version, String commit, String runtime) {}

    /** The server's advertised address. */
    public record Listening(String host, int port) {}

    /** The authentication and transport requirements for clients. */
    public record Security(boolean authRequired, Transport transport, String nonce, String xkey) {}

    /** The TLS requirements, and whether headers are offered. {@code tlsAvailable} is true if TLS is optional. */
    public record Transport(boolean tlsRequired, boolean tlsVerify, boolean tlsAvailable, boolean headers) {
        public static final Transport PLAIN = new Transport(false, false, false, true);
    }

    /**
     * The fields specific to one client.
     *
     * @param connectInfo true in the one INFO that follows the first PING; only that INFO includes the account
     */
    public record Client(long id, String address, boolean connectInfo, String account, boolean systemAccount) {}

    /** The server's cluster and JetStream domain, and its state in them. */
    public record Cluster(String name, String domain, List<String> connectUrls, boolean jetStream, boolean lameDuck) {
        public Cluster {
            connectUrls = List.copyOf(connectUrls);
        }

        /** Returns a copy with other addresses. */
        public Cluster withUrls(List<String> urls) {
            return new Cluster(name, domain, urls, jetStream, lameDuck);
        }
    }

    /** Returns a copy for this client. */
    public ServerInfo forClient(Client receiver) {
        return new ServerInfo(identity, listening, security, maxPayload, receiver, cluster);
    }

    /** Returns a copy for a connection at this listener. {@code nonce} is for the client to sign; empty for none. */
    public ServerInfo through(Listening place, Transport transport, String nonce) {
        Security here = new Security(security.authRequired(), transport, nonce, security.xkey());
        return new ServerInfo(identity, place, here, maxPayload, client, cluster);
    }

    /** Returns a copy with this authentication requirement and payload limit. */
    public ServerInfo with(boolean authRequired, long payload) {
        Security here = new Security(authRequired, security.transport(), security.nonce(), security.xkey());
        return new ServerInfo(identity, listening, here, payload, client, cluster);
    }

    /** Returns a copy with this cluster state. */
    public ServerInfo in(Cluster state) {
        return new ServerInfo(identity, listening, security, maxPayload, client, state);
    }

    /** Returns a copy with this advertised address. */
    public ServerInfo at(Listening place) {
        return new ServerInfo(identity, place, security, maxPayload, client, cluster);
    }
}
