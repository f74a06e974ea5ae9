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

/** Serves the system account's requests about account JWTs, on a dedicated thread. */
final class JwtResolverService {
    private static final Logger LOG = LoggerFactory.getLogger(JwtResolverService.class);
    /** Limit for queued requests. It is large because a caching resolver requests all of its JWTs at once. */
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

    /**
     * A caching resolver evicts JWTs once per round, and only after a full resolver has replied, which shows that they
     * can be fetched again.
     */
    private boolean isTrimDue;

    JwtResolverService(String systemAccount, SubjectRouter router, Outbox outbox) {
        this.systemAccount = systemAccount;
        this.router = router;
        this.outbox = outbox;
    }

    /** @param answers computes the replies from a request's subject and body */
    void answer(List<String> subjects, BiFunction<String, Bytes, List<Bytes>> answers) {
        InternalSubscriber subscriber = new InternalSubscriber(
                router,
                request -> later(request, () -> reply(request, answers.apply(request.subject(), request.payload()))));
        subjects.forEach(subject -> subscriber.subscribe(systemAccount, subject));
    }

    /**
     * Serves resolver requests, and periodically asks the other nodes for JWTs that this node has missed.
     *
     * @param isCache if true, the node refreshes the JWTs that it has and requests no others
     */
    void serve(JwtRequests directory, boolean isCache) {
        answer(isCache ? JwtRequests.CHANGES : JwtRequests.SUBJECTS, directory::answer);
        // This queue drops nothing, or the same JWTs would be missed in every round. The next round runs after the
        // queued JWTs.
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

    /**
     * Repeats with a growing interval: often after startup, while the other nodes are being discovered, and rarely
     * later.
     */
    private void repeat(Runnable work, int seconds) {
        thread.schedule(
                () -> {
                    logFailure(work);
                    repeat(work, Math.min(MAX_COMPARE_SECONDS, seconds * 2));
                },
                seconds,
                TimeUnit.SECONDS);
    }

    /** Requests current JWTs from the other nodes. Nodes with the same digest don't reply. */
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
