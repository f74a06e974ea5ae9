package io.tidemark.gateway.subject;

import io.tidemark.gateway.subject.Crossing.Answers;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The way back of answers to requests that came from another account: they go to a subject that this node made up, and from
 * there to whoever asked. Any thread.
 */
final class CrossingReplies implements Receiver.Forwarding {
    private static final Logger LOG = LoggerFactory.getLogger(CrossingReplies.class);
    private static final String PREFIX = "_R_.";
    /** Oldest out first beyond this: its answers are lost, as for one who waits no longer. */
    private static final int MAX_PENDING = 100_000;

    private static final long SAY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final SubjectRouter router;
    private final LongSupplier nanoTime;
    private final SecureRandom random = new SecureRandom();
    private final String node = name();
    private final Map<String, Pending> pending = new LinkedHashMap<>();
    private final Set<String> accounts = new HashSet<>();
    private long saidAtNanos;

    CrossingReplies(SubjectRouter router, LongSupplier nanoTime) {
        this.router = router;
        this.nanoTime = nanoTime;
        saidAtNanos = nanoTime.getAsLong() - SAY_NANOS;
    }

    private record Pending(String account, String reply, Answers answers, long untilNanos) {}

    /** A random name, so that no other client can guess where answers go. */
    private String name() {
        byte[] bytes = new byte[12];
        random.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** Answers given in this account are heard from now on, also those of other nodes' clients. */
    synchronized void hear(String account) {
        if (accounts.add(account)) {
            router.subscribe(account, new Subscription(this, PREFIX + node + ".*", "", "replies", false));
        }
    }

    /** The subject that stands for the asking account's reply subject in the other one. */
    synchronized String open(String account, String reply, Answers answers) {
        long now = nanoTime.getAsLong();
        Iterator<Pending> oldest = pending.values().iterator();
        while (oldest.hasNext()) {
            boolean isOver = oldest.next().untilNanos - now < 0;
            if (!isOver && pending.size() < MAX_PENDING) {
                break;
            }
            oldest.remove();
            if (!isOver && now - saidAtNanos >= SAY_NANOS) {
                saidAtNanos = now;
                LOG.warn("More than {} requests to other accounts wait for answers: the oldest get none", MAX_PENDING);
            }
        }
        String key = name();
        pending.put(
                key, new Pending(account, reply, answers, now + answers.within().toNanos()));
        return PREFIX + node + "." + key;
    }

    private synchronized @Nullable Pending find(String subject) {
        String key = subject.substring(subject.lastIndexOf('.') + 1);
        Pending asked = pending.get(key);
        if (asked != null && !asked.answers.several()) {
            pending.remove(key);
        }
        return asked;
    }

    @Override
    public boolean deliver(Subscription subscription, String to, Message message) {
        Pending asked = find(to);
        if (asked == null) {
            return false;
        }
        if (!message.subject().equals(to)) {
            // A consumer's message keeps the subject that it was stored under, and the one that acks it.
            return router.deliver(asked.account, asked.reply, null, message);
        }
        router.send(asked.account, new Message(asked.reply, "", message.headers(), message.payload()));
        return true;
    }
}
