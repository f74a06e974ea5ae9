package io.tidemark.gateway;

import io.tidemark.gateway.access.AuthConfig;
import io.tidemark.gateway.access.ConfigAuthenticator;
import io.tidemark.gateway.access.PasswordChecks;
import io.tidemark.gateway.listener.ListenerConfig;
import io.tidemark.gateway.session.info.SessionListener;
import io.tidemark.gateway.session.limit.SessionLimits;
import io.tidemark.gateway.session.limit.SessionSettings;
import io.tidemark.gateway.wire.ServerInfo;
import io.tidemark.raft.UnavailableException;
import io.tidemark.stream.StreamClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Runs a gateway without streams, for manual tests with clients. The argument is the port. */
final class GatewayMain {
    /** No stream has a leader. */
    static final StreamClient NO_STREAMS = (request, deadline) -> CompletableFuture.failedFuture(
            new UnavailableException(UnavailableException.Reason.NOT_HOSTED, "no streams"));

    private GatewayMain() {}

    public static void main(String[] args) throws InterruptedException {
        int port = args.length == 0 ? 4222 : Integer.parseInt(args[0]);
        try (Gateway gateway = new Gateway(config(port, AuthConfig.OPEN), SessionListener.NONE)) {
            gateway.streamsThrough(NO_STREAMS);
            System.out.println("listening port=" + gateway.open());
            Thread.currentThread().join();
        }
    }

    /** The default limits, but with a longer timeout for logging in. */
    private static SessionLimits limits(long maxPayload) {
        SessionLimits limits = SessionLimits.DEFAULT;
        return new SessionLimits(
                limits.maxControlLine(),
                maxPayload,
                limits.maxPendingBytes(),
                limits.maxConnections(),
                limits.maxSubscriptions(),
                limits.maxSubjectTokens(),
                limits.maxPingsOut(),
                new SessionLimits.Times(
                        limits.times().pingInterval(), limits.times().writeDeadline(), Duration.ofMinutes(1)));
    }

    static SessionSettings settings(AuthConfig auth) {
        return settings(auth, SessionLimits.DEFAULT.maxPayload());
    }

    private static SessionSettings settings(AuthConfig auth, long maxPayload) {
        return new SessionSettings(limits(maxPayload), new ConfigAuthenticator(auth, new PasswordChecks()));
    }

    static GatewayConfig config(int port, AuthConfig auth) {
        return config(ListenerConfig.plain("127.0.0.1", port), auth);
    }

    static GatewayConfig config(ListenerConfig listener, AuthConfig auth) {
        return config(listener, auth, SessionLimits.DEFAULT.maxPayload());
    }

    static GatewayConfig config(ListenerConfig listener, AuthConfig auth, long maxPayload) {
        return new GatewayConfig(
                List.of(new GatewayConfig.ListenerSpec(listener, "")),
                GatewayConfig.DEFAULT_EVENT_LOOPS,
                new ServerInfo.Identity("NTEST", "test", "2.15.1", "", "java17"),
                "",
                "",
                "",
                false,
                settings(auth, maxPayload));
    }
}
