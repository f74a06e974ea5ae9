package io.tidemark.stream.leader.consumer;

import io.tidemark.stream.command.StreamRequest.GiveBack;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.leader.context.LazyView;
import io.tidemark.stream.leader.context.StreamBlocks;
import io.tidemark.stream.leader.delivery.LeasedConsumer;
import io.tidemark.stream.model.config.ConsumerConfig;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The ordered consumers that a stream's leader has lent to the nodes of their clients, which serve them from their own replicas
 * ({@link LeasedConsumer}). One node serves a consumer at a time: pulls that come meanwhile wait here. Where a loan isn't given
 * back, the leader goes on where it lent, so messages may come twice, as after its own death, and none is skipped. Owned by the
 * leader's thread.
 */
public final class ConsumerLeases {
    /** Far beyond {@link LeasedConsumer#SERVED_NANOS}. */
    private static final long OVERDUE_NANOS = 1_000_000_000L;

    /** Less than this is read before a loan would pay. */
    private static final long MIN_PENDING = 5 * LeasedConsumer.LEFT_TO_LEADER;

    private final ServedConsumers consumers;
    private final SplittableRandom random;

    /** By the consumer's name, oldest first. */
    private final Map<String, Lease> open = new LinkedHashMap<>();

    private static final class Lease {
        private final NoAckConsumer consumer;
        private final long id;
        private final long overdueAtNanos;
        private final List<Runnable> waits = new ArrayList<>(0);

        /** Null once the borrower has its answer. */
        private @Nullable Consumer<StreamResponse> borrower;

        private long resets;

        private Lease(NoAckConsumer consumer, long id, long overdueAtNanos, Consumer<StreamResponse> borrower) {
            this.consumer = consumer;
            this.id = id;
            this.overdueAtNanos = overdueAtNanos;
            this.borrower = borrower;
        }
    }

    public ConsumerLeases(ServedConsumers consumers, SplittableRandom random) {
        this.consumers = consumers;
        this.random = random;
    }

    /** Whether the node whose pull has just come should ask for the consumer. */
    public boolean isOffered(String name) {
        return consumers.named(name) instanceof NoAckConsumer consumer
                && consumer.leasePolicy.isKeen()
                && consumer.source.lastCounted() >= MIN_PENDING
                && isLeasable(consumer)
                && !open.containsKey(name);
    }

    /** Only what clients make for reading in order: they notice a message that comes twice, and begin anew. */
    private static boolean isLeasable(NoAckConsumer consumer) {
        ConsumerConfig config = consumer.config;
        return config.ackPolicy() == ConsumerConfig.AckPolicy.NONE
                && config.memoryStorage()
                && !config.isDurable()
                && config.replayPolicy() == ConsumerConfig.ReplayPolicy.INSTANT
                && config.priority().policy() == ConsumerConfig.PriorityPolicy.NONE
                && !consumer.scope.retainsByAcks()
                && !consumer.isPaused()
                && consumer.source.isBehindSnapshot();
    }

    /** Answers once the pulls that came before are served: with the loan, or that there is none. */
    public void lease(String name, long nowNanos, Consumer<StreamResponse> borrower) {
        if (isOffered(name) && consumers.named(name) instanceof NoAckConsumer consumer) {
            open.put(name, new Lease(consumer, random.nextLong(), nowNanos + OVERDUE_NANOS, borrower));
        } else {
            borrower.accept(new StreamResponse.Accepted());
        }
    }

    /** Ignored where the loan has ended otherwise, or is another leader's. */
    public void takeBack(GiveBack back, long nowNanos) {
        Lease lease = open.get(back.consumer());
        if (lease != null && lease.id == back.lease()) {
            boolean counts = lease.consumer.resets == lease.resets;
            end(lease, counts ? back.delivered() : 0, back.last(), nowNanos);
        }
    }

    /** Runs {@code then} once the present loans of the consumers with such a name have ended; at once where there are none. */
    public void whenBack(Predicate<String> names, Runnable then) {
        List<Lease> awaited = open.isEmpty()
                ? List.of()
                : open.values().stream()
                        .filter(lease -> names.test(lease.consumer.config.name()))
                        .toList();
        if (awaited.isEmpty()) {
            then.run();
            return;
        }
        int[] left = {awaited.size()};
        awaited.forEach(lease -> lease.waits.add(() -> {
            if (--left[0] == 0) {
                then.run();
            }
        }));
    }

    /** Behind the serving of consumers: grants or refuses what was asked for, and ends what is overdue. */
    public void advance(LazyView view, boolean isServing, long nowNanos) {
        if (open.isEmpty()) {
            return;
        }
        for (Lease lease : List.copyOf(open.values())) {
            Consumer<StreamResponse> borrower = lease.borrower;
            NoAckConsumer consumer = lease.consumer;
            if (lease.overdueAtNanos <= nowNanos || borrower != null && !(isServing && mayGrant(consumer, view))) {
                end(lease, 0, 0, nowNanos);
            } else if (borrower != null && consumer.pulls.isEmpty()) {
                lease.borrower = null;
                lease.resets = consumer.resets;
                borrower.accept(grant(lease, view));
            }
        }
    }

    /** True while the loan can be granted, now or when the waiting pulls have been served. */
    private boolean mayGrant(NoAckConsumer consumer, LazyView view) {
        StreamBlocks blocks = consumer.scope.blocks();
        return consumers.find(consumer.id()) == consumer
                && isLeasable(consumer)
                && (consumer.pulls.isEmpty() || consumer.hasMore)
                && !blocks.holdsPendingDeletes(view)
                && !blocks.awaitsRepair(view);
    }

    private static StreamResponse grant(Lease lease, LazyView view) {
        NoAckConsumer consumer = lease.consumer;
        consumer.lease();
        return new StreamResponse.Leased(
                lease.id,
                consumer.scope.account(),
                consumer.scope.config().name(),
                consumer.config,
                consumer.consumerSequence,
                consumer.source.cursor(),
                consumer.scope.blocks().last(),
                consumer.source.numPending(view),
                view.reader().gone());
    }

    private void end(Lease lease, long delivered, long last, long nowNanos) {
        NoAckConsumer consumer = lease.consumer;
        open.remove(consumer.config.name());
        if (delivered > 0 && consumer.pulls.isEmpty()) {
            consumer.leasePolicy.fed(nowNanos);
        } else {
            consumer.leasePolicy.rest(nowNanos);
        }
        consumer.takeBack(delivered, last, nowNanos);
        consumers.ready(consumer);
        if (lease.borrower != null) {
            lease.borrower.accept(new StreamResponse.Accepted());
        }
        lease.waits.forEach(Runnable::run);
    }

    public long nextDeadlineNanos() {
        return open.isEmpty() ? Long.MAX_VALUE : open.values().iterator().next().overdueAtNanos;
    }

    /** The leader ends: nobody waits for a loan any more. */
    public void stop(long nowNanos) {
        List.copyOf(open.values()).forEach(lease -> end(lease, 0, 0, nowNanos));
    }
}
