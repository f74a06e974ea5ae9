package io.tidemark.stream.leader.consumer;

import io.tidemark.stream.command.StreamRequest.ReturnLease;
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
 * The ordered consumers that a stream's leader has leased to their clients' nodes, which serve them from local replicas
 * ({@link LeasedConsumer}). Only one node serves a consumer at a time: pulls that arrive during a lease wait here. If a
 * lease isn't returned, the leader resumes from the position at which it granted the lease. Messages may then be
 * delivered twice, as after a leader crash, but none is skipped. Owned by the leader's thread.
 */
public final class ConsumerLeases {
    /** Much longer than {@link LeasedConsumer#SERVED_NANOS}. */
    private static final long OVERDUE_NANOS = 1_000_000_000L;

    /** With fewer pending messages, the client finishes before a lease would pay off. */
    private static final long MIN_PENDING = 5 * LeasedConsumer.LEFT_TO_LEADER;

    private final ServedConsumers consumers;
    private final SplittableRandom random;

    /** By consumer name, oldest first. */
    private final Map<String, Lease> open = new LinkedHashMap<>();

    private static final class Lease {
        private final NoAckConsumer consumer;
        private final long id;
        private final long overdueAtNanos;
        private final List<Runnable> waits = new ArrayList<>(0);

        /** Null once the lease request is answered. */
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

    /** Whether to offer a lease to the node whose pull has just arrived. */
    public boolean isOffered(String name) {
        return consumers.named(name) instanceof NoAckConsumer consumer
                && consumer.leasePolicy.shouldOffer()
                && consumer.source.lastCounted() >= MIN_PENDING
                && isLeasable(consumer)
                && !open.containsKey(name);
    }

    /** Only ordered consumers qualify: their clients detect a duplicate message and recreate the consumer. */
    private static boolean isLeasable(NoAckConsumer consumer) {
        ConsumerConfig config = consumer.config;
        return config.ackPolicy() == ConsumerConfig.AckPolicy.NONE
                && config.memoryStorage()
                && !config.isDurable()
                && config.replayPolicy() == ConsumerConfig.ReplayPolicy.INSTANT
                && config.priority().policy() == ConsumerConfig.PriorityPolicy.NONE
                && !consumer.scope.retainsByAcks()
                && !consumer.isPaused()
                && consumer.source.isPastSnapshot();
    }

    /** Grants or denies the lease once the earlier pulls are served. */
    public void lease(String name, long nowNanos, Consumer<StreamResponse> borrower) {
        if (isOffered(name) && consumers.named(name) instanceof NoAckConsumer consumer) {
            open.put(name, new Lease(consumer, random.nextLong(), nowNanos + OVERDUE_NANOS, borrower));
        } else {
            borrower.accept(new StreamResponse.Accepted());
        }
    }

    /** Ignored if the lease is already over or was granted by another leader. */
    public void takeBack(ReturnLease back, long nowNanos) {
        Lease lease = open.get(back.consumer());
        if (lease != null && lease.id == back.lease()) {
            boolean counts = lease.consumer.resets == lease.resets;
            end(lease, counts ? back.delivered() : 0, back.last(), nowNanos);
        }
    }

    /** Runs {@code then} once the current leases of the matching consumers are over; immediately if there are none. */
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

    /** Grants or denies requested leases and expires overdue ones. Called after the consumers are served. */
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

    /** Whether the lease can be granted, now or after the waiting pulls are served. */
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
            consumer.leasePolicy.leaseUsed(nowNanos);
        } else {
            consumer.leasePolicy.backOff(nowNanos);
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

    /** Terminates all leases and completes the waits for them, because the leader is stopping. */
    public void stop(long nowNanos) {
        List.copyOf(open.values()).forEach(lease -> end(lease, 0, 0, nowNanos));
    }
}
