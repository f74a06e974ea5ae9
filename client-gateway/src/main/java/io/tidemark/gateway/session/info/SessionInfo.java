package io.tidemark.gateway.session.info;

import io.tidemark.gateway.access.ConnectionType;
import io.tidemark.gateway.subject.interest.Subscription;
import io.tidemark.gateway.wire.ConnectOptions.ClientSoftware;
import java.util.List;
import java.util.stream.Stream;

/**
 * A connection as monitoring shows it. Times are milliseconds since the epoch.
 *
 * @param stoppedAtMillis 0 while it is open
 * @param reason why it was closed, empty while it is open
 * @param rttNanos 0 where unknown
 * @param user empty where nobody logged in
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
        /** The kind of client, as pages and events name it. */
        public String type() {
            return connection == ConnectionType.WEBSOCKET ? "websocket" : "nats";
        }
    }

    /** What it subscribes to; read only where somebody wants to see it. */
    public interface Subscriptions {
        int count();

        Stream<SubscriptionInfo> stream();

        default List<SubscriptionInfo> list() {
            return stream().toList();
        }
    }

    /** What went through it; {@code in} is from the client. */
    public record Traffic(long messagesIn, long bytesIn, long messagesOut, long bytesOut, long stalls) {}

    /**
     * A subscription.
     *
     * @param queue empty for none
     * @param max 0 for none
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
