package io.tidemark.gateway.subject;

import io.tidemark.gateway.subject.interest.Match;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One thread's cache of subject matches for one account. Owned by that thread. */
public final class RouteCache {
    private static final int MAX_SUBJECTS = 8192;

    /** Limits the cache's size: each match lists its subscribers, and one wildcard may have thousands. */
    private static final int MAX_SUBSCRIBERS = 250_000;

    final AccountSubjects account;
    private final Map<String, Match> bySubject = new HashMap<>();
    private int subscribers;
    private long interestGeneration = -1;
    private long streamsGeneration = -1;
    private String lastSubject = "";
    private @Nullable Match last;
    /** Most clients subscribe once to {@code _INBOX.ID.*}. */
    private final PrefixMatchCache inboxes = new PrefixMatchCache("_INBOX.", 2);
    /** {@code $JS.ACK.stream.consumer.…}. */
    private final PrefixMatchCache acks = new PrefixMatchCache("$JS.ACK.", 4);

    RouteCache(AccountSubjects account) {
        this.account = account;
    }

    /** The account's name. */
    public String account() {
        return account.name();
    }

    Match find(SubjectRouter router, String subject) {
        long interest = account.interest().generation();
        long streams = router.streams().generation();
        if (interest != interestGeneration || streams != streamsGeneration) {
            clear();
            last = null;
            inboxes.forget();
            acks.forget();
            interestGeneration = interest;
            streamsGeneration = streams;
        }
        Match match = last;
        if (match != null && subject.equals(lastSubject)) {
            return match;
        }
        if (inboxes.isOne(subject)) {
            match = findAmong(inboxes, router, subject);
        } else if (acks.isOne(subject)) {
            match = findAmong(acks, router, subject);
        } else {
            match = findOther(router, subject);
        }
        last = match;
        lastSubject = subject;
        return match;
    }

    private Match findAmong(PrefixMatchCache siblings, SubjectRouter router, String subject) {
        Match match = siblings.find(subject);
        if (match == null) {
            match = router.match(account, subject);
            siblings.remember(this, router.streams(), subject, match);
        }
        return match;
    }

    private Match findOther(SubjectRouter router, String subject) {
        Match match = bySubject.get(subject);
        if (match == null) {
            match = router.match(account, subject);
            if (bySubject.size() >= MAX_SUBJECTS || subscribers >= MAX_SUBSCRIBERS) {
                clear();
            }
            subscribers += match.subscribers();
            bySubject.put(subject, match);
        }
        return match;
    }

    private void clear() {
        bySubject.clear();
        subscribers = 0;
    }
}
