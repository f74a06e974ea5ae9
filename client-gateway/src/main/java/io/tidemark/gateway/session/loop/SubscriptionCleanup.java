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
 * Removes the subscriptions of an event loop's closed connections in batches, so that the remaining connections are
 * served in between: thousands may disconnect at once. Owned by the loop.
 */
public final class SubscriptionCleanup {
    static final int REMOVED_AT_ONCE = 1000;

    private final LoopTasks loop;
    private final SubjectRouter router;
    private final Queue<Gone> waiting = new ArrayDeque<>();

    /** How many more subscriptions may be removed before yielding. */
    private int left = REMOVED_AT_ONCE;

    private record Gone(String account, Iterator<Subscription> subscriptions) {}

    SubscriptionCleanup(LoopTasks loop, SubjectRouter router) {
        this.loop = loop;
        this.router = router;
    }

    /** Queues subscriptions for removal. They must be closed already, so that they receive nothing meanwhile. */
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
            // Use a timer: Netty reads sockets before a scheduled task, but may run a queued task first.
            loop.schedule(this::resume, 0);
        }
    }

    private void resume() {
        left = REMOVED_AT_ONCE;
        Burst.of(this::remove);
    }
}
