package io.tidemark.gateway.session.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.publish.LoopTasks;
import io.tidemark.gateway.subject.StreamSubjects;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.gateway.subject.interest.Subscription;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SubscriptionCleanupTest {
    private final SubjectRouter router =
            new SubjectRouter(new StreamSubjects(), new HeapBudget(1 << 30).subscriptions(), bound -> 0);
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private final SubscriptionCleanup subscriptionCleanup = new SubscriptionCleanup(new TimersOnly(), router);

    @Test
    void connectionsThatCloseTogetherShareOneRemovalBudget() {
        for (int client = 0; client < 25; client++) {
            List<Subscription> all = IntStream.range(0, 100)
                    .mapToObj(i -> new Subscription((one, message) -> false, "s." + i, "", "1", false))
                    .toList();
            all.forEach(one -> router.subscribe("A", one));
            subscriptionCleanup.add("A", all);
        }
        assertThat(router.subscriptionCount()).isEqualTo(2500 - SubscriptionCleanup.REMOVED_AT_ONCE);

        timers.remove().run();
        timers.remove().run();

        assertThat(router.subscriptionCount()).isZero();
        assertThat(timers).isEmpty();
    }

    private final class TimersOnly implements LoopTasks {
        @Override
        public void execute(Runnable task) {
            throw new IllegalStateException("a queued task lets nobody be read");
        }

        @Override
        public void schedule(Runnable task, long delayNanos) {
            timers.add(task);
        }

        @Override
        public long nanoTime() {
            return 0;
        }

        @Override
        public long wallNanos() {
            return 0;
        }
    }
}
