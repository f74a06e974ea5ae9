package io.tidemark.gateway.session;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import io.tidemark.gateway.access.AuthResult;
import io.tidemark.gateway.access.Authenticator;
import io.tidemark.gateway.access.ConnectionType;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.wire.ConnectOptions;
import io.tidemark.gateway.wire.ServerInfo;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The authentication state of one connection: its listener, its nonce, the authentication in progress, and the timer
 * for the authentication timeout or the user's expiry. Owned by the connection's event loop.
 */
final class Admission {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int NONCE_BYTES = 11;

    private final long id;
    private final Channel channel;
    private final EventLoop loop;
    private final SessionSetup setup;
    private final BoundListener boundListener;
    private final String nonce;
    private @Nullable ScheduledFuture<?> timer;
    private @Nullable CompletableFuture<AuthResult> authentication;
    private @Nullable Authenticator authenticator;

    /** {@code id} is the session ID. */
    Admission(long id, Channel channel, EventLoop loop, SessionSetup setup, BoundListener boundListener) {
        this.id = id;
        this.channel = channel;
        this.loop = loop;
        this.setup = setup;
        this.boundListener = boundListener;
        this.nonce = isLeafListener() || users().needsNonce() ? newNonce() : "";
    }

    private static String newNonce() {
        byte[] bytes = new byte[NONCE_BYTES];
        RANDOM.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** The prefix of the connection ID in log lines. */
    String label() {
        return switch (boundListener.listener().type()) {
            case STANDARD -> "cid";
            case WEBSOCKET -> "wid";
            case LEAFNODE -> "lid";
            case LEAFNODE_WS -> "lid_ws";
        };
    }

    /** The INFO for this client. */
    ServerInfo info(long maxPayload) {
        return boundListener.info(setup.sessions(), nonce).with(users().isRequired(), maxPayload);
    }

    /** The user for a client without credentials, if there is one. Leaf nodes always need credentials. */
    Optional<User> anonymous() {
        return isLeafListener() ? Optional.empty() : users().anonymous(type());
    }

    ConnectionType type() {
        return boundListener.listener().type();
    }

    boolean offersHeaders() {
        return boundListener.listener().protocol().headers();
    }

    boolean isLeafListener() {
        return type().isLeaf();
    }

    private Authenticator users() {
        return setup.authenticator().forConnection(boundListener.listener().type());
    }

    /** Calls {@code onTimeout} if no credentials arrive within the authentication timeout. */
    void awaitCredentials(Runnable onTimeout) {
        long nanos = boundListener
                .listener()
                .timeToConnect(setup.limits().times().authTimeout())
                .toNanos();
        timer = loop.schedule(onTimeout, nanos, TimeUnit.NANOSECONDS);
    }

    /** Authenticates the client. Cancels the authentication timeout, so a slow authenticator doesn't trigger it. */
    CompletableFuture<AuthResult> authenticate(ConnectOptions received) {
        return reauthenticate(received, "");
    }

    /** See {@link Authenticator#reauthenticate}. */
    CompletableFuture<AuthResult> reauthenticate(ConnectOptions received, String calloutJwt) {
        stop();
        Authenticator now = users();
        CompletableFuture<AuthResult> authResult =
                now.reauthenticate(boundListener.listener().present(channel, id, received, nonce), calloutJwt);
        authenticator = now;
        authentication = authResult;
        return authResult;
    }

    /** True if the authenticator has been replaced since this client's authentication started. */
    boolean isOutdated() {
        return authenticator != null && authenticator != users();
    }

    /** Calls {@code onExpiry} when the user's authentication expires. */
    void admitted(User user, Runnable onExpiry) {
        stop();
        long expires = user.bounds().expires();
        if (expires > 0) {
            long millis =
                    TimeUnit.SECONDS.toMillis(expires) - setup.wallMillis().getAsLong();
            timer = loop.schedule(onExpiry, Math.max(0, millis), TimeUnit.MILLISECONDS);
        }
    }

    /** Cancels the timer and any authentication in progress. */
    void stop() {
        if (timer != null) {
            timer.cancel(false);
        }
        if (authentication != null) {
            authentication.cancel(false);
        }
    }
}
