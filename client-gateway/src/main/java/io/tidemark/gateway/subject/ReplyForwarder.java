package io.tidemark.gateway.subject;

import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.Receiver;
import io.tidemark.gateway.subject.interest.Subscription;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Subscribes to the inboxes of a client that is moving to another node, and buffers replies until the client has
 * subscribed there. It subscribes in the queue group {@link #QUEUE}, which receives a message only if the sender's node
 * knows no plain subscriber, so no reply is delivered twice. Any thread.
 */
public final class ReplyForwarder implements Receiver.Forwarding {
    /** The queue group that no client may join. */
    public static final String QUEUE = "_sys_";

    /** The approximate memory of a buffered message in addition to its headers and payload. */
    private static final int OVERHEAD_BYTES = 300;

    private final SubjectRouter router;
    private final String account;
    private final HeapBudget.Share memory;
    private final Map<String, Subscription> inboxes = new ConcurrentHashMap<>();

    // Guarded by this.
    private final Map<String, List<Message>> kept = new LinkedHashMap<>();
    private int refused;
    private boolean isClosed;

    public ReplyForwarder(SubjectRouter router, String account, HeapBudget.Share memory) {
        this.router = router;
        this.account = account;
        this.memory = memory;
    }

    /** Subscribes to the inbox, which may contain wildcards. Call before the client's own subscription is removed. */
    public void listen(String inbox) {
        Subscription subscription = new Subscription(this, inbox, QUEUE, "", false);
        if (inboxes.putIfAbsent(inbox, subscription) == null) {
            router.subscribe(account, subscription);
        }
    }

    public boolean isListening() {
        return !inboxes.isEmpty();
    }

    @Override
    public synchronized boolean deliver(Subscription subscription, String to, Message message) {
        if (isClosed || !inboxes.containsKey(subscription.subject())) {
            return false;
        }
        if (memory.isHalfFull()) {
            refused++;
            return false;
        }
        kept.computeIfAbsent(to, first -> new ArrayList<>(1)).add(message);
        memory.add(bytes(message));
        return true;
    }

    /** Forwards the replies whose inboxes have a subscriber again. Returns true if none is left. */
    public boolean forward() {
        for (String to : waiting()) {
            if (router.match(router.cacheHere(account), to).hasPlainSubscribers()) {
                forward(to);
            }
        }
        return waiting().isEmpty();
    }

    /** Stops at the first refused reply and keeps it and the rest: the subscriber or its link may be gone again. */
    private void forward(String to) {
        List<Message> answers = take(to);
        for (int i = 0; i < answers.size(); i++) {
            if (!router.subscribers().offer(account, to, answers.get(i))) {
                putBack(to, answers.subList(i, answers.size()));
                return;
            }
        }
    }

    private synchronized void putBack(String to, List<Message> answers) {
        kept.computeIfAbsent(to, first -> new ArrayList<>()).addAll(0, answers);
        answers.forEach(answer -> memory.add(bytes(answer)));
    }

    /** Unsubscribes. Returns the number of replies that didn't reach the client. */
    public int close() {
        inboxes.values().forEach(subscription -> router.unsubscribe(account, subscription));
        synchronized (this) {
            isClosed = true;
            return refused + waiting().stream().mapToInt(to -> take(to).size()).sum();
        }
    }

    private synchronized List<String> waiting() {
        return List.copyOf(kept.keySet());
    }

    private synchronized List<Message> take(String to) {
        List<Message> messages = kept.getOrDefault(to, List.of());
        kept.remove(to);
        messages.forEach(message -> memory.add(-bytes(message)));
        return messages;
    }

    private static long bytes(Message message) {
        return (long) message.size() + OVERHEAD_BYTES;
    }
}
