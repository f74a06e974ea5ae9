package io.tidemark.gateway;

import io.tidemark.gateway.access.TokenRequests;
import io.tidemark.gateway.subject.InternalSubscriber;
import io.tidemark.gateway.subject.Message;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.DaemonThreads;
import io.tidemark.stream.Outbox;
import java.util.UUID;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the system account's requests about accounts' tokens, and asks the other nodes for those that this one has missed. On
 * a thread of its own.
 */
final class TokenService {
    private static final Logger LOG = LoggerFactory.getLogger(TokenService.class);
    private static final int MAX_WAITING = 1000;
    private static final int MAX_COMPARE_SECONDS = 120;

    private final String systemAccount;
    private final TokenRequests requests;
    private final SubjectRouter router;
    private final Outbox outbox;
    private final boolean isCache;
    private final String inbox = "_INBOX.tokens." + UUID.randomUUID();
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, DaemonThreads.named("account-tokens"));

    /** A cache removes tokens once in each round in which a full node answers: they can be had again. */
    private boolean isTrimDue;

    /** {@code isCache}: the node keeps the tokens that it has up to date, and asks for no others. */
    TokenService(String systemAccount, TokenRequests requests, SubjectRouter router, Outbox outbox, boolean isCache) {
        this.isCache = isCache;
        this.systemAccount = systemAccount;
        this.requests = requests;
        this.router = router;
        this.outbox = outbox;
    }

    void start() {
        InternalSubscriber subscriber = new InternalSubscriber(router, request -> later(() -> answer(request)));
        (isCache ? TokenRequests.CHANGES : TokenRequests.SUBJECTS)
                .forEach(subject -> subscriber.subscribe(systemAccount, subject));
        new InternalSubscriber(router, token -> later(() -> take(token.payload()))).subscribe(systemAccount, inbox);
        compareIn(1);
    }

    private void take(Bytes token) {
        try {
            requests.take(token);
            if (isTrimDue) {
                isTrimDue = false;
                requests.trim();
            }
        } catch (RuntimeException failed) {
            LOG.error("the accounts' tokens can't be brought up to date", failed);
        }
    }

    private void later(Runnable work) {
        if (thread.getQueue().size() < MAX_WAITING) {
            thread.execute(work);
        } else {
            LOG.warn("too many requests about accounts' tokens wait: one isn't answered");
        }
    }

    private void answer(Message request) {
        for (Bytes answer : requests.answer(request.subject(), request.payload())) {
            if (!request.reply().isEmpty()) {
                outbox.deliver(systemAccount, request.reply(), null, request.reply(), "", Bytes.EMPTY, answer);
            }
        }
    }

    /** Often after the start, when the other nodes are found one by one, and then seldom. */
    private void compareIn(int seconds) {
        thread.schedule(
                () -> {
                    compare();
                    compareIn(Math.min(MAX_COMPARE_SECONDS, seconds * 2));
                },
                seconds,
                TimeUnit.SECONDS);
    }

    /** Nodes that have the same tokens stay silent. */
    private void compare() {
        try {
            if (isCache) {
                requests.storedAccounts().forEach(account -> ask(TokenRequests.lookUpSubject(account), Bytes.EMPTY));
                isTrimDue = true;
            } else {
                ask(TokenRequests.PACK, requests.digest());
            }
        } catch (RuntimeException failed) {
            LOG.error("accounts' tokens can't be compared with those of other nodes", failed);
        }
    }

    private void ask(String subject, Bytes body) {
        router.send(router.cacheFor(systemAccount), new Message(subject, inbox, Bytes.EMPTY, body));
    }
}
