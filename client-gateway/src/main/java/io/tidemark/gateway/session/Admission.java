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
 * How one client gets in: the door it came through, the time it has to say who it is, the judgement that is under way, and how
 * long that holds. Owned by its event loop.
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
    private @Nullable Authenticator authenticate;

    /** {@code id} is the session's number. */
    Admission(long id, Channel channel, EventLoop loop, SessionSetup setup, BoundListener boundListener) {
        this.id = id;
        this.channel = channel;
        this.loop = loop;
        this.setup = setup;
        this.boundListener = boundListener;
        this.nonce = isOfLeafs() || users().needsNonce() ? newNonce() : "";
    }

    private static String newNonce() {
        byte[] bytes = new byte[NONCE_BYTES];
        RANDOM.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** What stands before the connection's number in the log. */
    String label() {
        return switch (boundListener.listener().type()) {
            case STANDARD -> "cid";
            case WEBSOCKET -> "wid";
            case LEAFNODE -> "lid";
        };
    }

    /** What INFO says to this client. */
    ServerInfo info(long maxPayload) {
        return boundListener.info(setup.sessions(), nonce).with(users().isRequired(), maxPayload);
    }

    /** The user of a client without credentials, if there is one; servers always need credentials. */
    Optional<User> anonymous() {
        return isOfLeafs() ? Optional.empty() : users().anonymous(type());
    }

    ConnectionType type() {
        return boundListener.listener().type();
    }

    boolean isOfLeafs() {
        return boundListener.listener().type() == ConnectionType.LEAFNODE;
    }

    private Authenticator users() {
        return setup.authenticator().behind(boundListener.listener().type());
    }

    /** Calls {@code onTimeout} where no credentials are shown in time. */
    void awaitCredentials(Runnable onTimeout) {
        long nanos = boundListener
                .listener()
                .timeToConnect(setup.limits().times().authTimeout())
                .toNanos();
        timer = loop.schedule(onTimeout, nanos, TimeUnit.NANOSECONDS);
    }

    /** Judges what the client shows; however long that takes, its time isn't running any more. */
    CompletableFuture<AuthResult> authenticate(ConnectOptions said) {
        return reauthenticate(said, "");
    }

    /** See {@link Authenticator#reauthenticate}. */
    CompletableFuture<AuthResult> reauthenticate(ConnectOptions said, String calloutJwt) {
        stop();
        Authenticator now = users();
        CompletableFuture<AuthResult> authResult =
                now.reauthenticate(boundListener.listener().present(channel, id, said, nonce), calloutJwt);
        authenticate = now;
        authentication = authResult;
        return authResult;
    }

    /** True where other rules hold than those that the client was judged by. */
    boolean isOutdated() {
        return authenticate != null && authenticate != users();
    }

    /** Calls {@code onExpiry} when the user has to leave. */
    void admitted(User user, Runnable onExpiry) {
        stop();
        long expires = user.bounds().expires();
        if (expires > 0) {
            long millis =
                    TimeUnit.SECONDS.toMillis(expires) - setup.wallMillis().getAsLong();
            timer = loop.schedule(onExpiry, Math.max(0, millis), TimeUnit.MILLISECONDS);
        }
    }

    /** The client has gone: nobody needs to know any more. */
    void stop() {
        if (timer != null) {
            timer.cancel(false);
        }
        if (authentication != null) {
            authentication.cancel(false);
        }
    }
}
