package io.tidemark.gateway.subject;

import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.subject.interest.Match;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.message.MessageRun;
import io.tidemark.stream.port.Outbox;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Sends messages from stream leaders to clients through the subject router. Any thread. */
public final class SubjectOutbox implements Outbox {
    private final SubjectRouter router;
    private final HeapBudget memory;

    public SubjectOutbox(SubjectRouter router, HeapBudget memory) {
        this.memory = memory;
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
            // This is the server's own message: a consumer delivery would carry the subject under which it was stored.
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
        return router.subscribers().isPresent(account, subject, queue);
    }

    @Override
    public boolean hasExactInterest(String account, String subject, @Nullable String queue) {
        return router.subscribers().isPresentExactly(account, subject, queue);
    }

    @Override
    public boolean hasRoom(String account, String subject) {
        return router.subscribers().hasRoom(account, subject);
    }

    @Override
    public boolean hasRoomForLarge() {
        return memory.hasRoomForLargeOutput();
    }

    @Override
    public boolean staysHere(String account, String subject) {
        return router.subscribers().staysHere(account, subject);
    }

    @Override
    public CompletableFuture<?> heardBy(String node) {
        return router.links().heardBy(node);
    }

    @Override
    public void publish(String account, String subject, Bytes headers, Bytes payload) {
        router.send(account, new Message(subject, "", headers, payload));
    }

    /** True if a subscriber on any node, or a stream, would receive a message on the subject. */
    public boolean isTaken(String account, String subject) {
        return match(account, subject).isTaken();
    }

    /** True if a subscription on any node has exactly this subject. A matching wildcard doesn't count. */
    public boolean hasExactSubscription(String account, String subject) {
        return router.hasExactSubscription(account, subject);
    }

    @Override
    public AutoCloseable watch(String account, String subject, Runnable onChange) {
        return router.subscribers().watch(account, subject, onChange);
    }
}
