package io.tidemark.gateway.session.info;

import io.tidemark.gateway.access.ConnectionType;
import io.tidemark.gateway.subject.interest.Subscription;
import io.tidemark.gateway.wire.ConnectOptions.ClientSoftware;
import java.util.List;
import java.util.stream.Stream;

/**
 * The monitoring data of a connection. Times are milliseconds since the epoch.
 *
 * @param stoppedAtMillis 0 while the connection is open
 * @param reason the close reason; empty while the connection is open
 * @param rttNanos 0 if unknown
 * @param user empty if no user is logged in
 */
public record SessionInfo(
        long id,
        String address,
        int port,
        long startedAtMillis,
        long lastActivityAtMillis,
        long stoppedAtMillis,
        String reason,
        long rttNanos,
        long pendingBytes,
        Traffic traffic,
        ClientSoftware software,
        String user,
        String account,
        Subscriptions subscriptions,
        Transport transport) {
    /** How the client is connected. The TLS version, such as {@code 1.3}, and the cipher suite are empty without TLS. */
    public record Transport(ConnectionType connection, String tlsVersion, String tlsCipher) {
        /** The client type, as named by monitoring endpoints and system events. */
        public String type() {
            return connection == ConnectionType.WEBSOCKET ? "websocket" : "nats";
        }
    }

    /** The connection's subscriptions; read only on demand. */
    public interface Subscriptions {
        int count();

        Stream<SubscriptionInfo> stream();

        default List<SubscriptionInfo> list() {
            return stream().toList();
        }
    }

    /** The connection's traffic counters; {@code in} means from the client. */
    public record Traffic(long messagesIn, long bytesIn, long messagesOut, long bytesOut, long stalls) {}

    /**
     * The monitoring data of a subscription.
     *
     * @param queue empty for none
     * @param max the auto-unsubscribe limit; 0 for none
     */
    public record SubscriptionInfo(String subject, String queue, String sid, long messages, long max) {
        public static SubscriptionInfo of(Subscription subscription) {
            return new SubscriptionInfo(
                    subscription.subject(),
                    subscription.queue(),
                    subscription.sidText(),
                    subscription.delivered(),
                    subscription.max());
        }
    }
}
