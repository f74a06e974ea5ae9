package io.tidemark.gateway.subject;

import io.tidemark.gateway.subject.interest.Match;
import org.jspecify.annotations.Nullable;

/**
 * Caches one match for all subjects with the same prefix and token count, such as the inboxes under one client's
 * wildcard or the ack subjects of one consumer. Most such subjects are used only once. Owned by one thread.
 */
final class PrefixMatchCache {
    private final String family;
    private final int depth;
    private String prefix = "";
    private int tokens;
    private @Nullable Match match;

    /**
     * @param family the prefix of the subjects that this cache handles, including the last dot
     * @param depth the number of leading tokens that subjects must share to share a match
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

    /** The cached match; null if it doesn't apply to the subject. */
    @Nullable
    Match find(String subject) {
        return match != null && subject.startsWith(prefix) && tokensFrom(prefix.length(), subject) == tokens
                ? match
                : null;
    }

    /** Caches the match if it doesn't depend on the tokens after the prefix. */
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

    /** Counts the tokens from this offset; -1 if one is empty. */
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
