package io.tidemark.stream;

import io.tidemark.storage.View;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamRequest.Pull;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.leader.delivery.LeasedConsumer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes the requests of this node's clients to stream leaders, with a shortcut: if a leader offers to lease a consumer
 * and this node has a replica, the following pulls are served from that replica. Thread-safe.
 */
public final class FollowerReads implements StreamClient {
    private static final Logger LOG = LoggerFactory.getLogger(FollowerReads.class);

    /** Timeout for requesting a lease and for returning it. The leader doesn't wait much longer than this. */
    private static final Duration DEADLINE = Duration.ofMillis(500);

    private final String node;
    private final StreamClient leaders;
    private final IntFunction<Optional<Supplier<View>>> followed;
    private final GroupRuntime runtime;
    private final Map<Key, LeaseHolder> followerReads = new ConcurrentHashMap<>();

    private volatile boolean isLeaving;

    private record Key(int stream, String consumer) {}

    private record HeldPull(Pull pull, Duration deadline, CompletableFuture<StreamResponse> answer) {}

    /** @param followed supplies views of a stream's local replica; empty if there is none or this node is the leader */
    public FollowerReads(
            String node, StreamClient leaders, IntFunction<Optional<Supplier<View>>> followed, GroupRuntime runtime) {
        this.node = node;
        this.leaders = leaders;
        this.followed = followed;
        this.runtime = runtime;
    }

    @Override
    public CompletableFuture<StreamResponse> ask(StreamRequest request, Duration deadline) {
        if (!(request instanceof Pull pull)) {
            return leaders.ask(request, deadline);
        }
        LeaseHolder borrower =
                followerReads.isEmpty() ? null : followerReads.get(new Key(pull.stream(), pull.consumer()));
        return borrower == null ? forward(pull, deadline) : borrower.take(pull, deadline);
    }

    private CompletableFuture<StreamResponse> forward(Pull pull, Duration deadline) {
        return leaders.ask(pull, deadline).thenApply(response -> {
            if (response instanceof StreamResponse.Leasable && !isLeaving) {
                followed.apply(pull.stream())
                        .ifPresent(views -> expect(new Key(pull.stream(), pull.consumer()), views));
            }
            return response;
        });
    }

    /**
     * The lease is only requested at the client's next pull, so that none of the client's pulls can reach the leader
     * after the lease request.
     */
    private void expect(Key key, Supplier<View> views) {
        LeaseHolder borrower = new LeaseHolder(key, views);
        if (followerReads.putIfAbsent(key, borrower) == null) {
            runtime.later(LeasedConsumer.SERVED_NANOS, borrower::endSoon);
        }
    }

    /**
     * Takes no more leases, because this node is about to stop. Completes once all leases are returned, or after {@code
     * atMost}.
     */
    public CompletableFuture<?> leave(Duration atMost) {
        isLeaving = true;
        return CompletableFuture.allOf(followerReads.values().stream()
                        .map(LeaseHolder::endSoon)
                        .toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, atMost.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** One lease of one consumer, from the offer until it is returned. */
    private final class LeaseHolder {
        private final Key key;
        private final Supplier<View> views;
        private final SerialExecutor runner = new SerialExecutor(runtime.pool(), () -> {}, runtime.outbox()::together);
        private final long untilNanos = runtime.nowNanos().getAsLong() + LeasedConsumer.SERVED_NANOS;
        private final CompletableFuture<Void> settled = new CompletableFuture<>();

        // Owned by the runner.
        private final ArrayDeque<HeldPull> held = new ArrayDeque<>();
        private State state = State.OFFERED;
        private boolean isEnding;
        private @Nullable LeasedConsumer consumer;

        private enum State {
            OFFERED,
            ASKED,
            ANSWERED,
            OVER
        }

        LeaseHolder(Key key, Supplier<View> views) {
            this.key = key;
            this.views = views;
        }

        CompletableFuture<StreamResponse> take(Pull pull, Duration deadline) {
            HeldPull one = new HeldPull(pull, deadline, new CompletableFuture<>());
            runner.execute(() -> {
                held.add(one);
                advance();
            });
            return one.answer;
        }

        CompletableFuture<?> endSoon() {
            runner.execute(() -> {
                isEnding = true;
                advance();
            });
            return settled;
        }

        private void advance() {
            // Check the clock too: after a pause of this process, pulls may arrive before the timer fires.
            isEnding |= isOver();
            if (state == State.OFFERED && !isEnding) {
                acquireLease();
            } else if (state != State.ASKED && (isEnding || !serveHeld())) {
                end();
            }
        }

        private boolean isOver() {
            return runtime.nowNanos().getAsLong() - untilNanos >= 0;
        }

        private void acquireLease() {
            state = State.ASKED;
            leaders.ask(new StreamRequest.AcquireLease(key.stream, key.consumer, node), DEADLINE)
                    .whenComplete((response, failure) -> runner.execute(() -> answered(response, failure)));
        }

        private void answered(@Nullable StreamResponse response, @Nullable Throwable failure) {
            state = State.ANSWERED;
            if (response instanceof StreamResponse.Leased leased) {
                LeasedConsumer borrowed = new LeasedConsumer(key.stream, leased, runtime.outbox(), this::isOver);
                consumer = borrowed;
                reading(() -> borrowed.readFrom(views.get()));
            } else if (failure != null) {
                LOG.debug("can't lease a consumer stream={} consumer={}", key.stream, key.consumer, failure);
            }
            advance();
        }

        /** Returns false if some pulls are left for the leader to serve. */
        private boolean serveHeld() {
            LeasedConsumer borrowed = consumer;
            while (borrowed != null && !held.isEmpty()) {
                HeldPull first = held.remove();
                Pull pull = first.pull;
                long before = borrowed.delivered();
                reading(() -> borrowed.serve(pull.reply(), pull.spec()));
                int given = (int) (borrowed.delivered() - before);
                if (given == 0 || given < pull.spec().batch()) {
                    Pull rest = new Pull(
                            key.stream,
                            key.consumer,
                            pull.reply(),
                            pull.spec().of(pull.spec().batch() - given));
                    held.addFirst(new HeldPull(rest, first.deadline, first.answer));
                    return false;
                }
                first.answer.complete(new StreamResponse.Accepted());
            }
            return borrowed != null;
        }

        /** A failing replica terminates the lease, but the client keeps reading. */
        private void reading(Runnable read) {
            try {
                read.run();
            } catch (RuntimeException e) {
                LOG.warn("can't serve from this node's replica stream={} consumer={}", key.stream, key.consumer, e);
            }
        }

        /** Returns the lease, then forwards the remaining pulls to the leader. */
        private void end() {
            if (state != State.OVER) {
                state = State.OVER;
                isEnding = true;
                returnLease();
                followerReads.remove(key, this);
            }
            for (HeldPull next = held.poll(); next != null; next = held.poll()) {
                CompletableFuture<StreamResponse> answer = next.answer;
                forward(next.pull, next.deadline).whenComplete((response, failure) -> {
                    if (failure == null) {
                        answer.complete(response);
                    } else {
                        answer.completeExceptionally(failure);
                    }
                });
            }
        }

        private void returnLease() {
            LeasedConsumer borrowed = consumer;
            consumer = null;
            if (borrowed == null) {
                settled.complete(null);
                return;
            }
            leaders.ask(borrowed.returnLease(), DEADLINE).whenComplete((response, failure) -> {
                if (failure != null) {
                    LOG.debug(
                            "can't return a consumer's lease stream={} consumer={}", key.stream, key.consumer, failure);
                }
                settled.complete(null);
            });
            borrowed.close();
        }
    }
}
