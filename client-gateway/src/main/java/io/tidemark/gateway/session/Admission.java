package io.tidemark.gateway.session;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import io.tidemark.gateway.access.Authenticator;
import io.tidemark.gateway.access.ConnectionType;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.access.Verdict;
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
    private final Doorway doorway;
    private final String nonce;
    private @Nullable ScheduledFuture<?> timer;
    private @Nullable CompletableFuture<Verdict> judgement;
    private @Nullable Authenticator judge;

    /** {@code id} is the session's number. */
    Admission(long id, Channel channel, EventLoop loop, SessionSetup setup, Doorway doorway) {
        this.id = id;
        this.channel = channel;
        this.loop = loop;
        this.setup = setup;
        this.doorway = doorway;
        this.nonce = isOfLeafs() || users().needsNonce() ? newNonce() : "";
    }

    private static String newNonce() {
        byte[] bytes = new byte[NONCE_BYTES];
        RANDOM.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** What stands before the connection's number in the log. */
    String label() {
        return switch (doorway.door().type()) {
            case STANDARD -> "cid";
            case WEBSOCKET -> "wid";
            case LEAFNODE -> "lid";
        };
    }

    /** What INFO says to this client. */
    ServerInfo info(long maxPayload) {
        return doorway.info(setup.sessions(), nonce).with(users().isRequired(), maxPayload);
    }

    /** The user of a client without credentials, if there is one; servers always need credentials. */
    Optional<User> anonymous() {
        return isOfLeafs() ? Optional.empty() : users().anonymous(type());
    }

    ConnectionType type() {
        return doorway.door().type();
    }

    boolean isOfLeafs() {
        return doorway.door().type() == ConnectionType.LEAFNODE;
    }

    private Authenticator users() {
        return setup.authenticator().behind(doorway.door().type());
    }

    /** Calls {@code onTimeout} where no credentials are shown in time. */
    void awaitCredentials(Runnable onTimeout) {
        long nanos = doorway.door()
                .timeToConnect(setup.limits().times().authTimeout())
                .toNanos();
        timer = loop.schedule(onTimeout, nanos, TimeUnit.NANOSECONDS);
    }

    /** Judges what the client shows; however long that takes, its time isn't running any more. */
    CompletableFuture<Verdict> judge(ConnectOptions said) {
        return judgeAgain(said, "");
    }

    /** See {@link Authenticator#judgeAgain}. */
    CompletableFuture<Verdict> judgeAgain(ConnectOptions said, String calloutJwt) {
        stop();
        Authenticator now = users();
        CompletableFuture<Verdict> verdict =
                now.judgeAgain(doorway.door().present(channel, id, said, nonce), calloutJwt);
        judge = now;
        judgement = verdict;
        return verdict;
    }

    /** True where other rules hold than those that the client was judged by. */
    boolean isOutdated() {
        return judge != null && judge != users();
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
        if (judgement != null) {
            judgement.cancel(false);
        }
    }
}
