package io.tidemark.stream.leader.sourcing;

import io.tidemark.stream.command.StreamEffect.MessagesArrived;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.subject.FilterTree;
import io.tidemark.stream.model.subject.SubjectFilter;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Long-polling reads from mirrors and sources that have caught up with this stream. Each waits for the next message
 * that matches its filter. Owned by the leader's thread.
 */
public final class WaitingFetches {
    /** Readers get a response at least this often, so they know that the stream still exists. */
    private static final long TIMEOUT_NANOS = 1_000_000_000L;

    private final FilterTree<Wait> byFilter = new FilterTree<>();
    /** In the order of their deadlines. */
    private final LinkedHashSet<Wait> waits = new LinkedHashSet<>();

    private static final class Wait {
        private final SubjectFilter filter;
        private final long deadlineNanos;
        private final Consumer<OptionalLong> then;

        private Wait(SubjectFilter filter, long deadlineNanos, Consumer<OptionalLong> then) {
            this.filter = filter;
            this.deadlineNanos = deadlineNanos;
            this.then = then;
        }
    }

    /**
     * @param then receives the stream's last sequence if nothing arrived, or an empty value if there may be something
     *     to read
     */
    public void add(List<String> subjects, long nowNanos, Consumer<OptionalLong> then) {
        Wait wait = new Wait(SubjectFilter.of(subjects), nowNanos + TIMEOUT_NANOS, then);
        byFilter.add(wait.filter, wait);
        waits.add(wait);
    }

    public boolean isEmpty() {
        return waits.isEmpty();
    }

    public void arrived(MessagesArrived arrived) {
        if (waits.isEmpty()) {
            return;
        }
        Set<Wait> over = new LinkedHashSet<>(byFilter.all());
        if (byFilter.hasFiltered()) {
            Set<String> seen = new HashSet<>();
            MessageBlock.Walk walk = arrived.block().walk();
            while (walk.next()) {
                String subject = walk.subject();
                if (seen.add(subject)) {
                    over.addAll(byFilter.filtered(subject));
                }
            }
        }
        over.forEach(wait -> end(wait, OptionalLong.empty()));
    }

    private void end(Wait wait, OptionalLong last) {
        waits.remove(wait);
        byFilter.remove(wait.filter, wait);
        wait.then.accept(last);
    }

    public void tick(long nowNanos, long lastSequence) {
        while (nextDeadlineNanos() <= nowNanos) {
            end(waits.iterator().next(), OptionalLong.of(lastSequence));
        }
    }

    public long nextDeadlineNanos() {
        return waits.isEmpty() ? Long.MAX_VALUE : waits.iterator().next().deadlineNanos;
    }

    /** Wakes all waiting readers, which then look for the next leader. */
    public void stop() {
        List.copyOf(waits).forEach(wait -> end(wait, OptionalLong.empty()));
    }
}
