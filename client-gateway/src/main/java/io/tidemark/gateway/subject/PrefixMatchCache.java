package io.tidemark.gateway.subject;

import io.tidemark.gateway.subject.interest.Match;
import org.jspecify.annotations.Nullable;

/**
 * Subjects that begin alike, have as many tokens, and are all matched alike: the inboxes below a client's one wildcard, the
 * acks of one consumer. Most of them are used once. Owned by one thread.
 */
final class PrefixMatchCache {
    private final String family;
    private final int depth;
    private String prefix = "";
    private int tokens;
    private @Nullable Match match;

    /**
     * @param family what their subjects begin with, with the last dot
     * @param depth how many tokens they have in common
     */
    PrefixMatchCache(String family, int depth) {
        this.family = family;
        this.depth = depth;
    }

    boolean isOne(String subject) {
        return subject.startsWith(family);
    }

    void forget() {
        match = null;
    }

    /** Null where the subject is none of those that were remembered. */
    @Nullable
    Match find(String subject) {
        return match != null && subject.startsWith(prefix) && tokensFrom(prefix.length(), subject) == tokens
                ? match
                : null;
    }

    /** Remembers a match, where it holds for subjects beside this one. */
    void remember(RouteCache cache, StreamSubjects streams, String subject, Match found) {
        int from = 0;
        for (int i = 0; i < depth && (from > 0 || i == 0); i++) {
            from = subject.indexOf('.', from) + 1;
        }
        if (from > 0
                && cache.account.interest().ignoresTokensFrom(from, subject)
                && streams.ignoreTokensFrom(from, cache.account(), subject)) {
            prefix = subject.substring(0, from);
            tokens = tokensFrom(from, subject);
            match = found;
        }
    }

    /** -1 where one of them is empty. */
    private static int tokensFrom(int from, String subject) {
        int count = 1;
        int start = from;
        for (int dot = subject.indexOf('.', start); dot >= 0; dot = subject.indexOf('.', start)) {
            if (dot == start) {
                return -1;
            }
            count++;
            start = dot + 1;
        }
        return start == subject.length() ? -1 : count;
    }
}
