package io.tidemark.gateway.session.loop;

import io.tidemark.gateway.publish.LoopTasks;
import io.tidemark.gateway.subject.Burst;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.gateway.subject.interest.Subscription;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;

/**
 * Removes the subscriptions of an event loop's connections that have ended, so many at a time that those who stay are served
 * between: thousands may leave at once. Owned by the loop.
 */
public final class SubscriptionCleanup {
    static final int REMOVED_AT_ONCE = 1000;

    private final LoopTasks loop;
    private final SubjectRouter router;
    private final Queue<Gone> waiting = new ArrayDeque<>();

    /** How many more are removed before the others' turn. */
    private int left = REMOVED_AT_ONCE;

    private record Gone(String account, Iterator<Subscription> subscriptions) {}

    SubscriptionCleanup(LoopTasks loop, SubjectRouter router) {
        this.loop = loop;
        this.router = router;
    }

    /** The subscriptions are over: they take no message meanwhile. */
    public void add(String account, List<Subscription> subscriptions) {
        waiting.add(new Gone(account, subscriptions.iterator()));
        if (left > 0) {
            Burst.of(this::remove);
        }
    }

    private void remove() {
        while (left > 0 && !waiting.isEmpty()) {
            Gone first = waiting.element();
            if (first.subscriptions.hasNext()) {
                router.unsubscribe(first.account, first.subscriptions.next());
                left--;
            } else {
                waiting.remove();
            }
        }
        if (left == 0) {
            // Sockets are read before a timer's task; one that is only queued may come first.
            loop.schedule(this::resume, 0);
        }
    }

    private void resume() {
        left = REMOVED_AT_ONCE;
        Burst.of(this::remove);
    }
}
