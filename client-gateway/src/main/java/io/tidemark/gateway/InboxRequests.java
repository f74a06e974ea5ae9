package io.tidemark.gateway;

import io.tidemark.gateway.access.jwt.AccountRequests;
import io.tidemark.gateway.subject.InternalSubscriber;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.storage.Bytes;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Sends the server's own requests into accounts. Replies arrive at one inbox per account. Any thread. */
public final class InboxRequests implements AccountRequests {
    private final SubjectRouter router;
    private final String inbox = "$SYS._INBOX." + UUID.randomUUID() + ".";
    private final AtomicLong count = new AtomicLong();
    private final Map<String, CompletableFuture<Bytes>> waiting = new ConcurrentHashMap<>();
    private final Set<String> heard = ConcurrentHashMap.newKeySet();

    public InboxRequests(SubjectRouter router) {
        this.router = router;
    }

    @Override
    public CompletableFuture<Bytes> ask(
            String account, String subject, Bytes headers, Bytes payload, Duration timeout) {
        if (heard.add(account)) {
            new InternalSubscriber(router, this::answered).subscribe(account, inbox + "*");
        }
        String reply = inbox + count.incrementAndGet();
        CompletableFuture<Bytes> answer = new CompletableFuture<>();
        waiting.put(reply, answer);
        router.send(router.cacheFor(account), new Message(subject, reply, headers, payload));
        return answer.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((payloadOf, failure) -> waiting.remove(reply));
    }

    private void answered(Message message) {
        CompletableFuture<Bytes> answer = waiting.get(message.subject());
        if (answer != null) {
            answer.complete(message.payload());
        }
    }
}
