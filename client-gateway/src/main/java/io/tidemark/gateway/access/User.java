package io.tidemark.gateway.access;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The authenticated identity of a session, with its permissions and limits.
 *
 * @param name empty for an anonymous user
 * @param responses null if replies need publish permission like any other message
 */
public record User(
        String name,
        String account,
        SubjectPermissions publish,
        SubjectPermissions subscribe,
        @Nullable Responses responses,
        Bounds bounds) {
    /** Creates a user without limits or expiry. */
    public User(
            String name,
            String account,
            SubjectPermissions publish,
            SubjectPermissions subscribe,
            @Nullable Responses responses) {
        this(name, account, publish, subscribe, responses, Bounds.NONE);
    }

    /** Creates a user with all permissions in the account. */
    public static User of(String name, String account) {
        return new User(name, account, SubjectPermissions.ALL, SubjectPermissions.ALL, null);
    }

    /** Returns a copy that is also denied publishing to the subject. */
    User mayNotPublish(String subject) {
        List<String> deny = new ArrayList<>(publish.deny());
        deny.add(subject);
        return new User(name, account, new SubjectPermissions(publish.allow(), deny), subscribe, responses, bounds);
    }

    /** Returns a copy with another name. */
    public User named(String other) {
        return new User(other, account, publish, subscribe, responses, bounds);
    }

    /**
     * Permission to reply to received requests, regardless of the publish permissions.
     *
     * @param max replies per request; negative means unlimited
     * @param expires how long a request may be replied to; negative means forever
     */
    public record Responses(int max, Duration expires) {
        public static final Responses DEFAULT = new Responses(1, Duration.ofMinutes(2));
    }

    /**
     * Per-connection limits of the user, which apply in addition to the server's; -1 means unlimited.
     *
     * @param maxPayload bytes per message
     * @param expires when the client is disconnected, in seconds since the epoch; 0 for never
     * @param expiry the error sent to the client at that time
     */
    public record Bounds(long maxSubscriptions, long maxPayload, long expires, Refusal expiry) {
        public static final Bounds NONE = new Bounds(-1, -1, 0, Refusal.USER_EXPIRED);
    }
}
