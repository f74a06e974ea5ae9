package io.tidemark.gateway.subject;

import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.Receiver;
import io.tidemark.gateway.subject.interest.SubjectImport.Answers;
import io.tidemark.gateway.subject.interest.Subscription;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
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
final class ImportReplies implements Receiver.Forwarding {
    private static final Logger LOG = LoggerFactory.getLogger(ImportReplies.class);
    private static final String PREFIX = "_R_.";
    /** Beyond this the account with the most loses its oldest: the answers are lost, as for one who waits no longer. */
    static final int MAX_PENDING = 100_000;

    private static final long SAY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final SubjectRouter router;
    private final LongSupplier nanoTime;
    private final SecureRandom random = new SecureRandom();
    private final String node = name();
    private final Map<String, Pending> pending = new LinkedHashMap<>();
    /** The keys of {@link #pending} by the account that asked, oldest first. */
    private final Map<String, Set<String>> askers = new HashMap<>();

    private final Set<String> accounts = new HashSet<>();
    private long saidAtNanos;

    ImportReplies(SubjectRouter router, LongSupplier nanoTime) {
        this.router = router;
        this.nanoTime = nanoTime;
        saidAtNanos = nanoTime.getAsLong() - SAY_NANOS;
    }

    private record Pending(String account, String exporter, String reply, Answers answers, long untilNanos) {}

    /** A random name, so that no other client can guess where answers go. */
    private String name() {
        byte[] bytes = new byte[12];
        random.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** Answers given in this account are heard from now on, also those of other nodes' clients. Its name is the subscription's id. */
    synchronized void hear(String account) {
        if (accounts.add(account)) {
            router.subscribe(account, new Subscription(this, PREFIX + node + ".*", "", account, false));
        }
    }

    /** The subject that stands for the asking account's reply subject in the other one. */
    synchronized String open(String account, String exporter, String reply, Answers answers) {
        long now = nanoTime.getAsLong();
        while (!pending.isEmpty() && pending.values().iterator().next().untilNanos - now < 0) {
            forget(pending.keySet().iterator().next());
        }
        if (pending.size() >= MAX_PENDING) {
            makeRoom(now);
        }
        String key = name();
        pending.put(
                key,
                new Pending(
                        account,
                        exporter,
                        reply,
                        answers,
                        now + answers.within().toNanos()));
        askers.computeIfAbsent(account, first -> new LinkedHashSet<>()).add(key);
        return PREFIX + node + "." + key;
    }

    private void makeRoom(long nowNanos) {
        String greediest = Collections.max(
                        askers.entrySet(),
                        Comparator.comparingInt(asker -> asker.getValue().size()))
                .getKey();
        forget(Objects.requireNonNull(askers.get(greediest)).iterator().next());
        if (nowNanos - saidAtNanos >= SAY_NANOS) {
            saidAtNanos = nowNanos;
            LOG.warn(
                    "More than {} requests to other accounts wait for answers: the oldest of account {} get none",
                    MAX_PENDING,
                    greediest);
        }
    }

    private void forget(String key) {
        askers.computeIfPresent(Objects.requireNonNull(pending.remove(key)).account, (account, keys) -> {
            keys.remove(key);
            return keys.isEmpty() ? null : keys;
        });
    }

    /** Null unless this account was asked, and its time to answer is still running. Each of several answers starts that time anew. */
    private synchronized @Nullable Pending find(String subject, String answering) {
        String key = subject.substring(subject.lastIndexOf('.') + 1);
        Pending asked = pending.get(key);
        if (asked == null || !asked.exporter.equals(answering)) {
            return null;
        }
        long now = nanoTime.getAsLong();
        boolean isLate = asked.untilNanos - now < 0;
        if (isLate || !asked.answers.several()) {
            forget(key);
        } else {
            pending.remove(key); // It goes to the end of the order.
            pending.put(
                    key,
                    new Pending(
                            asked.account,
                            asked.exporter,
                            asked.reply,
                            asked.answers,
                            now + asked.answers.within().toNanos()));
        }
        return isLate ? null : asked;
    }

    @Override
    public boolean deliver(Subscription subscription, String to, Message message) {
        Pending asked = find(to, subscription.sidText());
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
