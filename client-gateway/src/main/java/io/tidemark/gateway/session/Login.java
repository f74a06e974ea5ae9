package io.tidemark.gateway.session;

import io.tidemark.gateway.access.Refusal;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.access.Verdict;
import io.tidemark.gateway.json.ConnectJson;
import io.tidemark.gateway.wire.ClientOp;
import io.tidemark.gateway.wire.ConnectOptions;
import io.tidemark.gateway.wire.ConnectOptions.Credentials;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides whether a client may come in, and later whether it may stay: other settings may hold then. Owned by its event loop. */
final class Login {
    private static final Logger LOG = LoggerFactory.getLogger(Session.class);
    private static final int MAX_PROTOCOL = 1;

    private final Session session;
    private final Admission admission;
    private final KnownClient client;
    private final GatewayLoop loop;
    private final SessionSetup setup;
    private boolean isIn;
    private boolean isJudged;
    private boolean isCounted;
    private String calloutJwt = "";

    Login(Session session, Admission admission, KnownClient client, GatewayLoop loop, SessionSetup setup) {
        this.session = session;
        this.admission = admission;
        this.client = client;
        this.loop = loop;
        this.setup = setup;
    }

    /** True once it has said who it is, and that is right. */
    boolean isIn() {
        return isIn;
    }

    /** True while somebody looks at its credentials: what it says next has to wait. */
    boolean isJudged() {
        return isJudged;
    }

    /** Lets it in without a word where that is allowed; else it has some time to say who it is. */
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

    /** The connection is gone: no verdict is waited for any more. */
    void stop() {
        admission.stop();
        isJudged = false;
    }

    void connect(ClientOp.Connect connect) {
        Optional<ConnectOptions> read = ConnectJson.read(connect.json(), client.options());
        if (read.isEmpty()) {
            session.close(CloseReason.PROTOCOL_VIOLATION);
            return;
        }
        ConnectOptions wanted = read.get();
        client.options(wanted);
        if (wanted.accountGiven()) {
            refuse(Refusal.VIOLATION);
            return;
        }
        await(wanted, admission.judge(wanted));
    }

    private void await(ConnectOptions wanted, CompletableFuture<Verdict> judgement) {
        CompletableFuture<Verdict> verdict = judgement.thenCompose(this::whenCounted);
        if (verdict.isDone()) {
            decide(wanted, verdict.join());
        } else {
            isJudged = true;
            session.gate().hold();
            verdict.whenCompleteAsync((known, failure) -> decideLater(wanted, known, failure), loop.eventLoop());
        }
    }

    private CompletableFuture<Verdict> whenCounted(Verdict verdict) {
        return verdict instanceof Verdict.Admitted admitted
                ? client.countSettled(admitted.user()).thenApply(settled -> verdict)
                : CompletableFuture.completedFuture(verdict);
    }

    private void decideLater(ConnectOptions wanted, @Nullable Verdict verdict, @Nullable Throwable failure) {
        if (!session.isClosed()) {
            isJudged = false;
            if (admission.isOutdated()) {
                await(
                        wanted,
                        admission.judgeAgain(
                                wanted, verdict instanceof Verdict.Admitted admitted ? admitted.calloutJwt() : ""));
            } else if (verdict == null) {
                LOG.error("{} - credentials can't be judged", session, failure);
                refuse(Refusal.VIOLATION);
            } else {
                decide(wanted, verdict);
            }
        }
        session.decodeUnread();
        session.gate().open();
    }

    private void decide(ConnectOptions wanted, Verdict verdict) {
        if (verdict instanceof Verdict.Refused refused) {
            // A client that was never let in isn't told why.
            refuse(isIn ? refused.why() : Refusal.VIOLATION);
        } else if (verdict instanceof Verdict.Admitted admitted) {
            calloutJwt = admitted.calloutJwt();
            admit(wanted, admitted.user());
        }
    }

    private void refuse(Refusal why) {
        setup.listener().authenticationFailed(session.describe(CloseReason.AUTHENTICATION_FAILURE));
        session.fail(
                why.text(),
                "authentication error" + whom(client.options().credentials()),
                CloseReason.AUTHENTICATION_FAILURE);
    }

    private static String whom(Credentials shown) {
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
            boolean first = !isIn;
            isIn = true;
            session.admitted();
            if (first) {
                setup.listener().connected(session.describe());
            }
        }
    }

    /** A client that needs no credentials may leave CONNECT out. It counts against its account's connections all the same. */
    boolean mayAct() {
        if (!isIn && !isCounted) {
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

    /** Other settings hold: looks whether the client may stay, and what it may do. */
    void judgeAgain() {
        if (!session.isClosed() && client.user() != null && !isJudged) {
            admission.judgeAgain(client.options(), calloutJwt).whenCompleteAsync(this::keep, loop.eventLoop());
        }
    }

    private void keep(@Nullable Verdict verdict, @Nullable Throwable failure) {
        User before = client.user();
        if (session.isClosed() || isJudged || before == null || failure instanceof CancellationException) {
            return;
        }
        if (failure != null) {
            LOG.warn("{} - stays as it is: its credentials can't be judged again: {}", session, failure.toString());
            actAs(before);
        } else if (!(verdict instanceof Verdict.Admitted admitted)) {
            refuse(verdict instanceof Verdict.Refused refused ? refused.why() : Refusal.VIOLATION);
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
