package io.tidemark.gateway.subject;

import io.tidemark.gateway.subject.interest.Match;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.message.MessageRun;
import io.tidemark.stream.port.Outbox;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The way of streams' leaders to clients. Any thread. */
public final class SubjectOutbox implements Outbox {
    private final SubjectRouter router;

    public SubjectOutbox(SubjectRouter router) {
        this.router = router;
    }

    @Override
    public boolean deliver(
            String account,
            String to,
            @Nullable String queue,
            String subject,
            String reply,
            Bytes headers,
            Bytes payload) {
        Message message = new Message(subject, reply, headers, payload);
        if (queue == null && subject.equals(to)) {
            // A message of the server's own: what a consumer delivers shows the subject that it was stored under.
            return router.send(account, message);
        }
        boolean isTaken = router.deliver(account, to, queue, message);
        Burst.delivered(subject.length() + reply.length() + message.size());
        return isTaken;
    }

    @Override
    public void deliver(String account, String to, MessageRun run) {
        RouteCache cache = router.cacheHere(account);
        if (router.match(cache, to).isPlainAndHere()) {
            router.deliver(cache, to, run);
            Burst.delivered((int) run.takenBytes());
        }
    }

    @Override
    public void together(Runnable deliveries) {
        Burst.of(deliveries);
    }

    private Match match(String account, String subject) {
        return router.match(router.cacheHere(account), subject);
    }

    @Override
    public boolean hasInterest(String account, String subject, @Nullable String queue) {
        return router.audience().isPresent(account, subject, queue);
    }

    @Override
    public boolean hasRoom(String account, String subject) {
        return router.audience().hasRoom(account, subject);
    }

    @Override
    public boolean staysHere(String account, String subject) {
        return router.audience().staysHere(account, subject);
    }

    @Override
    public CompletableFuture<?> heardBy(String node) {
        return router.links().heardBy(node);
    }

    @Override
    public void publish(String account, String subject, Bytes headers, Bytes payload) {
        router.send(account, new Message(subject, "", headers, payload));
    }

    /** True where somebody would get it: a subscriber on any node, or a stream. */
    public boolean isTaken(String account, String subject) {
        return match(account, subject).isTaken();
    }

    /** True where somebody, on any node, subscribes to exactly this subject: a wildcard that covers it doesn't count. */
    public boolean isNamed(String account, String subject) {
        return router.isNamed(account, subject);
    }

    @Override
    public AutoCloseable watch(String account, String subject, Runnable onChange) {
        return router.audience().watch(account, subject, onChange);
    }
}
