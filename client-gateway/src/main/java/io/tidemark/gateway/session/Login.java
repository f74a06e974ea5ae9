package io.tidemark.gateway.session;

import io.tidemark.gateway.access.AuthResult;
import io.tidemark.gateway.access.Refusal;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.json.protocol.ConnectJson;
import io.tidemark.gateway.session.info.CloseReason;
import io.tidemark.gateway.session.loop.GatewayLoop;
import io.tidemark.gateway.session.loop.ProtocolTrace;
import io.tidemark.gateway.wire.ClientOp;
import io.tidemark.gateway.wire.ConnectOptions;
import io.tidemark.gateway.wire.ConnectOptions.Credentials;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates a client when it connects, and again when the settings or its account change. Owned by the session's
 * event loop.
 */
final class Login {
    private static final Logger LOG = LoggerFactory.getLogger(Session.class);
    private static final int MAX_PROTOCOL = 1;

    private final Session session;
    private final Admission admission;
    private final ClientState client;
    private final GatewayLoop loop;
    private final SessionSetup setup;
    private boolean isAuthenticated;
    private boolean isAuthenticating;
    private boolean isCounted;
    private String calloutJwt = "";

    Login(Session session, Admission admission, ClientState client, GatewayLoop loop, SessionSetup setup) {
        this.session = session;
        this.admission = admission;
        this.client = client;
        this.loop = loop;
        this.setup = setup;
    }

    /** True once the client's CONNECT has been authenticated. */
    boolean isAuthenticated() {
        return isAuthenticated;
    }

    /** True while authentication is in progress. The client's further operations must wait. */
    boolean isAuthenticating() {
        return isAuthenticating;
    }

    /** Admits the client as the anonymous user if that is allowed; otherwise starts the authentication timeout. */
    void begin() {
        Optional<User> anonymous = admission.anonymous();
        if (anonymous.isPresent()) {
            actAs(anonymous.get());
        } else {
            session.credentialsNeeded();
            admission.awaitCredentials(
                    () -> session.fail("Authentication Timeout", CloseReason.AUTHENTICATION_TIMEOUT));
        }
    }

    /** Cancels any authentication in progress, because the connection has closed. */
    void stop() {
        admission.stop();
        isAuthenticating = false;
    }

    void connect(ClientOp.Connect connect) {
        Optional<ConnectOptions> read = ConnectJson.read(connect.json(), client.options());
        if (read.isEmpty()) {
            session.close(CloseReason.PROTOCOL_VIOLATION);
            return;
        }
        ConnectOptions wanted =
                admission.offersHeaders() ? read.get() : read.get().withoutHeaders();
        client.options(wanted);
        if (wanted.accountGiven()) {
            refuse(Refusal.VIOLATION);
            return;
        }
        await(wanted, admission.authenticate(wanted));
    }

    private void await(ConnectOptions wanted, CompletableFuture<AuthResult> authentication) {
        CompletableFuture<AuthResult> authResult = authentication.thenCompose(this::whenCounted);
        if (authResult.isDone()) {
            decide(wanted, authResult.join());
        } else {
            isAuthenticating = true;
            session.gate().hold();
            authResult.whenCompleteAsync((known, failure) -> decideLater(wanted, known, failure), loop.eventLoop());
        }
    }

    private CompletableFuture<AuthResult> whenCounted(AuthResult authResult) {
        return authResult instanceof AuthResult.Admitted admitted
                ? client.countSettled(admitted.user()).thenApply(settled -> authResult)
                : CompletableFuture.completedFuture(authResult);
    }

    private void decideLater(ConnectOptions wanted, @Nullable AuthResult authResult, @Nullable Throwable failure) {
        if (!session.isClosed()) {
            isAuthenticating = false;
            if (admission.isOutdated()) {
                await(
                        wanted,
                        admission.reauthenticate(
                                wanted,
                                authResult instanceof AuthResult.Admitted admitted ? admitted.calloutJwt() : ""));
            } else if (authResult == null) {
                LOG.error("{} - authentication failed with an exception", session, failure);
                refuse(Refusal.VIOLATION);
            } else {
                decide(wanted, authResult);
            }
        }
        session.decodeUnread();
        session.gate().open();
    }

    private void decide(ConnectOptions wanted, AuthResult authResult) {
        if (authResult instanceof AuthResult.Refused refused) {
            // A client that was never admitted gets only the generic error.
            refuse(isAuthenticated ? refused.why() : Refusal.VIOLATION);
        } else if (authResult instanceof AuthResult.Admitted admitted) {
            calloutJwt = admitted.calloutJwt();
            admit(wanted, admitted.user());
        }
    }

    private void refuse(Refusal why) {
        setup.listener().authenticationFailed(session.describe(CloseReason.AUTHENTICATION_FAILURE));
        session.fail(
                why.text(),
                "authentication error" + describeCredentials(client.options().credentials()),
                CloseReason.AUTHENTICATION_FAILURE);
    }

    private static String describeCredentials(Credentials shown) {
        return !shown.nkey().isEmpty()
                ? " - Nkey " + ProtocolTrace.quoted(shown.nkey())
                : !shown.user().isEmpty()
                        ? " - User " + ProtocolTrace.quoted(shown.user())
                        : shown.token().isEmpty() ? "" : " - Token \"[REDACTED]\"";
    }

    private void admit(ConnectOptions wanted, User known) {
        session.subscriptions().drop();
        actAs(known);
        if (wanted.protocol() < 0 || wanted.protocol() > MAX_PROTOCOL) {
            session.fail("invalid client protocol", CloseReason.BAD_PROTOCOL_VERSION);
        } else if (wanted.delivery().noResponders() && !wanted.delivery().headers()) {
            session.fail("no responders requires headers support", CloseReason.NO_RESPONDERS_REQUIRES_HEADERS);
        } else if (client.isOneTooMany()) {
            tooMany();
        } else {
            boolean first = !isAuthenticated;
            isAuthenticated = true;
            session.admitted();
            if (first) {
                setup.listener().connected(session.describe());
            }
        }
    }

    /**
     * Whether the client may execute an operation. A client that needs no credentials may omit CONNECT, but still
     * counts against its account's connection limit.
     */
    boolean mayAct() {
        if (!isAuthenticated && !isCounted) {
            isCounted = true;
            if (client.isOneTooMany()) {
                tooMany();
            }
        }
        return !session.isClosed();
    }

    private void tooMany() {
        session.fail("maximum account active connections exceeded", CloseReason.TOO_MANY_OF_ACCOUNT);
    }

    private void actAs(User known) {
        client.actAs(known);
        admission.admitted(
                known, () -> session.fail(known.bounds().expiry().text(), CloseReason.AUTHENTICATION_EXPIRED));
        session.userKnown();
    }

    /** Checks the client's credentials and permissions again after a settings change. */
    void reauthenticate() {
        if (!session.isClosed() && client.user() != null && !isAuthenticating) {
            admission
                    .reauthenticate(client.options(), calloutJwt)
                    .whenCompleteAsync(this::onReauthenticated, loop.eventLoop());
        }
    }

    private void onReauthenticated(@Nullable AuthResult authResult, @Nullable Throwable failure) {
        User before = client.user();
        if (session.isClosed() || isAuthenticating || before == null || failure instanceof CancellationException) {
            return;
        }
        if (failure != null) {
            LOG.warn("{} - keeps its permissions: its reauthentication failed: {}", session, failure.toString());
            actAs(before);
        } else if (!(authResult instanceof AuthResult.Admitted admitted)) {
            refuse(authResult instanceof AuthResult.Refused refused ? refused.why() : Refusal.VIOLATION);
        } else if (admitted.user().account().equals(before.account())) {
            long maxPayload = client.maxPayload();
            calloutJwt = admitted.calloutJwt();
            actAs(admitted.user());
            if (client.leavesAsSurplus()) {
                tooMany();
            } else if (client.hasTooMany(session.subscriptions().all().size())) {
                session.fail("maximum subscriptions exceeded", CloseReason.TOO_MANY_SUBSCRIPTIONS);
            } else {
                session.subscriptions().checkAll();
                if (client.maxPayload() != maxPayload) {
                    session.announceInfo();
                }
            }
        } else {
            session.close(CloseReason.ACCOUNT_CHANGED);
        }
    }
}
