package io.tidemark.gateway;

import io.tidemark.gateway.access.resolver.JwtRequests;
import io.tidemark.gateway.subject.InternalSubscriber;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.runtime.DaemonThreads;
import io.tidemark.stream.port.Outbox;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the system account's requests about accounts' JWTs, on a thread of its own. */
final class JwtResolverService {
    private static final Logger LOG = LoggerFactory.getLogger(JwtResolverService.class);
    /** Of requests that wait. A cache asks for all of its JWTs at once. */
    private static final int MAX_WAITING_BYTES = 32 << 20;

    private static final int REQUEST_OVERHEAD_BYTES = 512;
    private static final int MAX_COMPARE_SECONDS = 120;

    private final String systemAccount;
    private final SubjectRouter router;
    private final Outbox outbox;
    private final String inbox = "_INBOX.tokens." + UUID.randomUUID();
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, DaemonThreads.named("account-tokens"));

    private final Semaphore room = new Semaphore(MAX_WAITING_BYTES);

    /** A cache removes tokens once in each round in which a full node answers: they can be had again. */
    private boolean isTrimDue;

    JwtResolverService(String systemAccount, SubjectRouter router, Outbox outbox) {
        this.systemAccount = systemAccount;
        this.router = router;
        this.outbox = outbox;
    }

    /** @param answers gives the answers to a subject and a body */
    void answer(List<String> subjects, BiFunction<String, Bytes, List<Bytes>> answers) {
        InternalSubscriber subscriber = new InternalSubscriber(
                router,
                request -> later(request, () -> reply(request, answers.apply(request.subject(), request.payload()))));
        subjects.forEach(subject -> subscriber.subscribe(systemAccount, subject));
    }

    /**
     * Also asks the other nodes for the JWTs that this one has missed.
     *
     * @param isCache the node keeps the JWTs that it has up to date, and asks for no others
     */
    void serve(JwtRequests directory, boolean isCache) {
        answer(isCache ? JwtRequests.CHANGES : JwtRequests.SUBJECTS, directory::answer);
        // None is dropped, or the same JWTs would be missed in each round. The next round waits for them.
        new InternalSubscriber(
                        router, token -> thread.execute(() -> logFailure(() -> take(directory, token.payload()))))
                .subscribe(systemAccount, inbox);
        repeat(() -> compare(directory, isCache), 1);
    }

    private void take(JwtRequests directory, Bytes token) {
        directory.take(token);
        if (isTrimDue) {
            isTrimDue = false;
            directory.trim();
        }
    }

    private void later(Message request, Runnable work) {
        int bytes = REQUEST_OVERHEAD_BYTES + request.payload().size();
        if (room.tryAcquire(bytes)) {
            thread.execute(() -> {
                room.release(bytes);
                logFailure(work);
            });
        } else {
            LOG.warn("the queue of account JWT requests is full: a request is dropped");
        }
    }

    private static void logFailure(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException failed) {
            LOG.error("the accounts' tokens can't be brought up to date", failed);
        }
    }

    private void reply(Message request, List<Bytes> answers) {
        if (!request.reply().isEmpty()) {
            answers.forEach(answer ->
                    outbox.deliver(systemAccount, request.reply(), null, request.reply(), "", Bytes.EMPTY, answer));
        }
    }

    /** Often after the start, when the other nodes are found one by one, and then seldom. */
    private void repeat(Runnable work, int seconds) {
        thread.schedule(
                () -> {
                    logFailure(work);
                    repeat(work, Math.min(MAX_COMPARE_SECONDS, seconds * 2));
                },
                seconds,
                TimeUnit.SECONDS);
    }

    /** Nodes that have the same tokens stay silent. */
    private void compare(JwtRequests directory, boolean isCache) {
        if (isCache) {
            directory.storedAccounts().forEach(account -> ask(JwtRequests.lookUpSubject(account), Bytes.EMPTY));
            isTrimDue = true;
        } else {
            ask(JwtRequests.PACK, directory.digest());
        }
    }

    private void ask(String subject, Bytes body) {
        router.send(router.cacheFor(systemAccount), new Message(subject, inbox, Bytes.EMPTY, body));
    }
}
