package io.tidemark.gateway.access;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Who a session acts for.
 *
 * @param name empty for nobody in particular
 * @param responses null where replies need a permission as everything else
 */
public record User(
        String name,
        String account,
        SubjectPermissions publish,
        SubjectPermissions subscribe,
        @Nullable Responses responses,
        Bounds bounds) {
    /** Without bounds. */
    public User(
            String name,
            String account,
            SubjectPermissions publish,
            SubjectPermissions subscribe,
            @Nullable Responses responses) {
        this(name, account, publish, subscribe, responses, Bounds.NONE);
    }

    /** May do everything in the account. */
    public static User of(String name, String account) {
        return new User(name, account, SubjectPermissions.ALL, SubjectPermissions.ALL, null);
    }

    /** The same, but for one more subject that it may not publish to. */
    User mayNotPublish(String subject) {
        List<String> deny = new ArrayList<>(publish.deny());
        deny.add(subject);
        return new User(name, account, new SubjectPermissions(publish.allow(), deny), subscribe, responses, bounds);
    }

    /** The same under another name. */
    public User named(String other) {
        return new User(other, account, publish, subscribe, responses, bounds);
    }

    /**
     * Replies may be sent to whom asked, whatever else is allowed.
     *
     * @param max how many to each; negative means unlimited
     * @param expires how long; negative means for ever
     */
    public record Responses(int max, Duration expires) {
        public static final Responses DEFAULT = new Responses(1, Duration.ofMinutes(2));
    }

    /**
     * What one connection of the user may use, beside what the server allows; -1 means unlimited.
     *
     * @param maxPayload bytes of a message
     * @param expires seconds since the epoch, when it has to leave; 0 for never
     * @param expiry what it is told then
     */
    public record Bounds(long maxSubscriptions, long maxPayload, long expires, Refusal expiry) {
        public static final Bounds NONE = new Bounds(-1, -1, 0, Refusal.USER_EXPIRED);
    }
}
