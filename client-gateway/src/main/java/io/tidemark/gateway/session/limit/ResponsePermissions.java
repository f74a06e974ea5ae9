package io.tidemark.gateway.session.limit;

import io.tidemark.gateway.access.User.Responses;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code allow_responses}: tracks the reply subjects that a session has received and may respond to. Any
 * thread.
 */
public final class ResponsePermissions {
    public static final ResponsePermissions NONE = new ResponsePermissions(null, () -> 0);

    /** Beyond this number, the oldest subject is evicted. */
    private static final int MAX_SUBJECTS = 16384;

    private final @Nullable Responses rule;
    private final LongSupplier nanoTime;
    private final Map<String, Seen> seen = new LinkedHashMap<>();

    private ResponsePermissions(@Nullable Responses rule, LongSupplier nanoTime) {
        this.rule = rule;
        this.nanoTime = nanoTime;
    }

    public static ResponsePermissions of(@Nullable Responses rule, LongSupplier nanoTime) {
        return rule == null ? NONE : new ResponsePermissions(rule, nanoTime);
    }

    /** Records that a message with this reply subject was delivered. */
    public void delivered(String reply) {
        if (rule == null || reply.isEmpty()) {
            return;
        }
        remember(reply);
    }

    private synchronized void remember(String reply) {
        seen.put(reply, new Seen(nanoTime.getAsLong()));
        if (seen.size() > MAX_SUBJECTS) {
            Iterator<String> oldest = seen.keySet().iterator();
            oldest.next();
            oldest.remove();
        }
    }

    /** Counts a response. Returns false if no response to this subject is allowed. */
    public boolean permit(String subject) {
        return rule != null && permit(rule, subject);
    }

    private synchronized boolean permit(Responses rule, String subject) {
        Seen request = seen.get(subject);
        if (request == null) {
            return false;
        }
        long expires = rule.expires().toNanos();
        boolean late = expires >= 0 && nanoTime.getAsLong() - request.atNanos > expires;
        boolean enough = rule.max() >= 0 && ++request.answers > rule.max();
        if (late || enough) {
            seen.remove(subject);
            return false;
        }
        return true;
    }

    private static final class Seen {
        private final long atNanos;
        private int answers;

        private Seen(long atNanos) {
            this.atNanos = atNanos;
        }
    }
}
