package io.tidemark.gateway.subject;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.subject.interest.Match;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.Receiver;
import io.tidemark.gateway.subject.interest.Subscription;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class RouteCacheTest {
    private static final String ACCOUNT = "A";

    private final SubjectRouter router =
            new SubjectRouter(new StreamSubjects(), new HeapBudget(1 << 30).subscriptions(), bound -> 0);
    private final RouteCache cache = router.cacheFor(ACCOUNT);

    @Test
    void inboxesBelowOneWildcardAreMatchedOnce() {
        subscribe("_INBOX.me.*");

        Match first = router.match(cache, "_INBOX.me.1");

        assertThat(first.plain).hasSize(1);
        assertThat(router.match(cache, "_INBOX.me.2")).isSameAs(first);
        assertThat(subscribersOf("_INBOX.me.2.3")).isEmpty();
        assertThat(subscribersOf("_INBOX.me.")).isEmpty();
        assertThat(subscribersOf("_INBOX.you.1")).isEmpty();
    }

    @Test
    void anInboxWithItsOwnSubscriptionDoesNotShareItsSiblingsMatch() {
        subscribe("_INBOX.me.*");
        subscribe("_INBOX.me.2");

        assertThat(subscribersOf("_INBOX.me.1")).containsExactly("_INBOX.me.*");
        assertThat(subscribersOf("_INBOX.me.2")).containsExactlyInAnyOrder("_INBOX.me.*", "_INBOX.me.2");
        assertThat(subscribersOf("_INBOX.me.3")).containsExactly("_INBOX.me.*");
    }

    @Test
    void aLaterSubscriptionIsFound() {
        subscribe("_INBOX.me.*");
        assertThat(subscribersOf("_INBOX.me.1")).hasSize(1);

        subscribe("_INBOX.me.2");

        assertThat(subscribersOf("_INBOX.me.2")).hasSize(2);
    }

    @Test
    void acksOfOneConsumerAreMatchedOnce() {
        subscribe("$JS.ACK.>");

        Match first = router.match(cache, "$JS.ACK.s.c.1.5.5.1700000000.0");

        assertThat(first.plain).hasSize(1);
        assertThat(router.match(cache, "$JS.ACK.s.c.1.6.6.1700000001.0")).isSameAs(first);
        assertThat(router.match(cache, "$JS.ACK.s.d.1.6.6.1700000001.0")).isNotSameAs(first);
        assertThat(subscribersOf("$JS.ACK.s.c.1..6.1700000001.0")).isEmpty();
    }

    @Test
    void aSubscriberToSomeAcksGetsOnlyThose() {
        subscribe("$JS.ACK.s.c.2.*.*.*.*");

        assertThat(subscribersOf("$JS.ACK.s.c.1.5.5.1700000000.0")).isEmpty();
        assertThat(subscribersOf("$JS.ACK.s.c.2.5.6.1700000000.0")).hasSize(1);
        assertThat(subscribersOf("$JS.ACK.s.c.2.6.7.1700000000")).isEmpty();
    }

    @Test
    void fewMatchesAreCachedIfEachListsThousandsOfSubscriptions() {
        for (int i = 0; i < 5000; i++) {
            subscribe("events.*");
        }
        Match first = router.match(cache, "events.0");
        router.match(cache, "events.1");
        assertThat(router.match(cache, "events.0")).isSameAs(first);

        for (int i = 2; i < 60; i++) {
            router.match(cache, "events." + i);
        }

        assertThat(router.match(cache, "events.0")).isNotSameAs(first);
    }

    private List<String> subscribersOf(String subject) {
        return Arrays.stream(router.match(cache, subject).plain)
                .map(Subscription::subject)
                .toList();
    }

    private void subscribe(String subject) {
        router.subscribe(ACCOUNT, new Subscription(new Deaf(), subject, "", subject, false));
    }

    /** A receiver that is only matched and gets no deliveries. */
    private static final class Deaf implements Receiver {
        @Override
        public boolean deliver(Subscription subscription, Message message) {
            throw new IllegalStateException("delivered to " + subscription.subject());
        }
    }
}
