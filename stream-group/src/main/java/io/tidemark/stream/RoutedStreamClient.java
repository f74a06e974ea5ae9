package io.tidemark.stream;

import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.UnavailableException.Reason;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.StreamCodec;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamRequest.Acks;
import io.tidemark.stream.command.StreamRequest.DescribeConsumers;
import io.tidemark.stream.command.StreamRequest.DescribeStream;
import io.tidemark.stream.command.StreamRequest.Pull;
import io.tidemark.stream.command.StreamRequest.ReadMessages;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.port.LeaderLink;
import io.tidemark.stream.port.Placements;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Routes requests to stream leaders. It tries the node that answered last, then the leader named in a refusal, then the
 * local replica, then the other replicas in turn. The first attempt is sent on the caller's thread, so that it stays
 * ordered after the caller's earlier requests to that node.
 *
 * <p>A paused or partitioned leader doesn't answer, and its link breaks only after a while. So attempts in flight to it
 * are abandoned as soon as a local replica learns of another leader: reads and awaited acks are retried, and all other
 * requests fail with an unknown outcome. Requests that are backing off are retried at once. Requests for a deleted
 * stream are rejected.
 */
public final class RoutedStreamClient implements StreamClient {
    /**
     * If this node has a replica, one in this many attempts goes to another node, because the replica may not know the
     * leader.
     */
    private static final int ELSEWHERE_EVERY = 4;

    private static final long FIRST_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** How late a request may time out. A timer per request would cost one wake-up each. */
    private static final long DEADLINE_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final PeerId self;
    private final LocalStreams local;
    private final LeaderLink link;
    private final Placements placements;
    private final ScheduledExecutorService timer;
    private final Map<Integer, PeerId> leaders = new ConcurrentHashMap<>();
    private final ForwardedPulls takenPulls = new ForwardedPulls();

    /** New leaders that haven't been announced to the waiting requests yet. */
    private final Map<Integer, PeerId> news = new ConcurrentHashMap<>();

    private final AtomicBoolean newsScheduled = new AtomicBoolean();

    /** Attempts that were sent to another node and aren't answered yet. */
    private final Set<Attempt> away = ConcurrentHashMap.newKeySet();
    /** Requests that aren't answered yet. */
    private final Set<Exchange> open = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean sweepScheduled = new AtomicBoolean();
    /** Requests that wait for their next attempt. */
    private final Set<Pause> pauses = ConcurrentHashMap.newKeySet();

    public RoutedStreamClient(
            PeerId self, LocalStreams local, LeaderLink link, Placements placements, ScheduledExecutorService timer) {
        this.self = self;
        this.local = local;
        this.link = link;
        this.placements = placements;
        this.timer = timer;
        local.watchLeaders(this::leads);
    }

    private void leads(int stream, @Nullable PeerId leader) {
        PeerId known = leader == null ? self : leader;
        leaders.put(stream, known);
        news.put(stream, known);
        if (newsScheduled.compareAndSet(false, true)) {
            timer.execute(this::spreadNews);
        }
    }

    /** Takes a single pass over the waiting requests, however many streams a group's election affects. */
    private void spreadNews() {
        newsScheduled.set(false);
        Map<Integer, PeerId> told = new HashMap<>();
        news.keySet().forEach(stream -> told.put(stream, news.remove(stream)));
        away.forEach(attempt -> attempt.hear(told));
        pauses.forEach(pause -> pause.hear(told));
    }

    /**
     * Removes and returns the pull requests that were waiting at leaders on unreachable nodes. Their clients must be
     * told that no more messages will arrive.
     */
    public List<Pull> orphanedPulls(Set<String> reachable) {
        return takenPulls.orphans(reachable, System.nanoTime());
    }

    @Override
    public CompletableFuture<StreamResponse> ask(StreamRequest request, Duration deadline) {
        Exchange exchange = new Exchange(request, System.nanoTime() + deadline.toNanos());
        exchange.start();
        return exchange.result;
    }

    private void sweepSoon() {
        if (!open.isEmpty() && sweepScheduled.compareAndSet(false, true)) {
            timer.schedule(this::sweep, DEADLINE_STEP_NANOS, TimeUnit.NANOSECONDS);
        }
    }

    private void sweep() {
        sweepScheduled.set(false);
        long now = System.nanoTime();
        try {
            for (Exchange exchange : open) {
                if (now - exchange.deadlineAtNanos >= 0) {
                    exchange.expire();
                }
            }
        } finally {
            sweepSoon();
        }
    }

    /** One request, until it is answered. Attempts run one at a time; the deadline may pass between them. */
    private final class Exchange {
        private volatile StreamRequest request;
        private final long deadlineAtNanos;
        private final CompletableFuture<StreamResponse> result = new CompletableFuture<>();
        private final AtomicBoolean askedInVain = new AtomicBoolean();
        private @Nullable Bytes encoded;
        private int attempts;
        private volatile @Nullable Attempt current;
        private volatile UnavailableException lastRefusal =
                new UnavailableException(Reason.UNREACHABLE, "no replica was asked");

        Exchange(StreamRequest request, long deadlineAtNanos) {
            this.request = request;
            this.deadlineAtNanos = deadlineAtNanos;
        }

        void start() {
            attempt();
            if (!result.isDone()) {
                open.add(this);
                result.whenComplete((answer, failure) -> open.remove(this));
                sweepSoon();
            }
        }

        private void attempt() {
            if (result.isDone()) {
                return;
            }
            if (placements.isDeleted(request.stream())) {
                result.complete(new StreamResponse.Refused(JetStreamApiError.STREAM_NOT_FOUND.rejected()));
                return;
            }
            askedInVain.set(false);
            PeerId target = target();
            attempts++;
            if (target == null) {
                refused(null, new UnavailableException(Reason.NOT_HOSTED, "stream " + request.stream() + ": nowhere"));
                return;
            }
            Attempt attempt = new Attempt(this, target);
            current = attempt;
            attempt.start();
        }

        private @Nullable PeerId target() {
            PeerId hint = leaders.get(request.stream());
            if (hint != null) {
                return hint;
            }
            List<PeerId> candidates = placements.of(request.stream());
            boolean here = local.hosts(request.stream());
            // A local replica learns the leader as early as any other, and remote nodes may be unresponsive.
            if (here && attempts % ELSEWHERE_EVERY != ELSEWHERE_EVERY - 1) {
                return self;
            }
            if (candidates.isEmpty()) {
                return here ? self : null;
            }
            return candidates.get(attempts % candidates.size());
        }

        private CompletableFuture<StreamResponse> call(PeerId target) {
            try {
                if (target.equals(self)) {
                    return local.handle(request);
                }
                Bytes bytes = encoded;
                if (bytes == null) {
                    bytes = request.encode();
                    encoded = bytes;
                }
                return link.call(target, bytes).thenApply(StreamCodec::decodeResponse);
            } catch (RuntimeException e) {
                return CompletableFuture.failedFuture(e);
            }
        }

        private void answered(PeerId target, @Nullable StreamResponse answer, @Nullable Throwable failure) {
            Throwable cause = failure == null ? null : UnavailableException.causeOf(failure);
            if (cause instanceof UnavailableException unavailable) {
                refused(target, unavailable);
            } else if (cause != null) {
                result.completeExceptionally(cause);
            } else if (answer instanceof StreamResponse.NotNow notNow) {
                refused(target, new UnavailableException(notNow.reason(), notNow.detail(), notNow.leader()));
            } else {
                leaders.put(request.stream(), target);
                if (request instanceof Pull pull
                        && !(answer instanceof StreamResponse.Refused)
                        && !target.equals(self)) {
                    takenPulls.add(target, pull, System.nanoTime());
                }
                result.complete(Objects.requireNonNull(answer));
            }
        }

        private void refused(@Nullable PeerId target, UnavailableException refusal) {
            lastRefusal = refusal;
            PeerId named = refusal.leader();
            boolean follow = named != null && !named.equals(target);
            if (follow) {
                leaders.put(request.stream(), named);
            } else if (target != null && named == null && refusal.reason() != Reason.OVERLOADED) {
                // A node that names itself as leader just isn't ready yet, so keep it: another node may be partitioned
                // and never answer.
                leaders.remove(request.stream(), target);
            }
            if (!refusal.certainlyNotProposed() && !keepRepeatable()) {
                result.completeExceptionally(refusal);
                return;
            }
            askedInVain.set(true);
            retry(follow && attempts == 1 ? 0 : backoffNanos());
        }

        /** Reduces the request to its idempotent part. Returns false if there is none. */
        private boolean keepRepeatable() {
            Acks again = request instanceof Acks acks ? acks.repeatable() : null;
            if (again != null) {
                request = again;
                encoded = null;
                return true;
            }
            return request instanceof DescribeStream
                    || request instanceof DescribeConsumers
                    || request instanceof ReadMessages
                    || request instanceof StreamRequest.ReturnLease;
        }

        private void retry(long afterNanos) {
            if (System.nanoTime() + afterNanos >= deadlineAtNanos) {
                expire();
            } else if (afterNanos == 0) {
                attempt();
            } else {
                new Pause(this).start(afterNanos);
            }
        }

        private long backoffNanos() {
            return Math.min(MAX_BACKOFF_NANOS, FIRST_BACKOFF_NANOS << Math.min(10, attempts));
        }

        /** Between attempts nothing is in flight, so the last refusal stands. Otherwise the outcome is unknown. */
        private void expire() {
            Attempt last = current;
            if (last != null) {
                away.remove(last);
            }
            if (askedInVain.get()) {
                result.completeExceptionally(lastRefusal);
            } else if (result.completeExceptionally(
                    new UnavailableException(Reason.DEADLINE, "stream " + request.stream() + ": no answer in time"))) {
                leaders.remove(request.stream());
            }
        }
    }

    /** The backoff between two attempts. It lasts until its timer fires or a new leader is announced. */
    private final class Pause {
        private final Exchange exchange;
        private final AtomicBoolean ended = new AtomicBoolean();

        Pause(Exchange exchange) {
            this.exchange = exchange;
        }

        void start(long nanos) {
            pauses.add(this);
            timer.schedule(this::over, nanos, TimeUnit.NANOSECONDS);
        }

        void hear(Map<Integer, PeerId> elected) {
            if (elected.containsKey(exchange.request.stream()) && end()) {
                // A newly elected leader may need a moment to get ready, but less than the accumulated backoff.
                exchange.attempts = 0;
                exchange.attempt();
            }
        }

        private void over() {
            if (end()) {
                exchange.attempt();
            }
        }

        private boolean end() {
            pauses.remove(this);
            return ended.compareAndSet(false, true);
        }
    }

    /**
     * A call to one node. It is decided by the node's response or by the announcement of another leader, whichever
     * comes first.
     */
    private final class Attempt {
        private final Exchange exchange;
        private final PeerId target;
        private final AtomicBoolean ended = new AtomicBoolean();

        Attempt(Exchange exchange, PeerId target) {
            this.exchange = exchange;
            this.target = target;
        }

        void start() {
            if (!target.equals(self)) {
                away.add(this);
                PeerId known = leaders.get(exchange.request.stream());
                if (known != null && !known.equals(target)) {
                    superseded(known);
                    return;
                }
            }
            exchange.call(target).whenComplete((answer, failure) -> {
                if (end()) {
                    exchange.answered(target, answer, failure);
                }
            });
        }

        /**
         * The leader changed after the target was chosen. The target might never answer, and the change isn't announced
         * again.
         */
        private void superseded(PeerId leader) {
            if (end()) {
                exchange.refused(
                        target,
                        new UnavailableException(
                                Reason.NOT_LEADER,
                                "stream " + exchange.request.stream() + ": another node leads now",
                                leader));
            }
        }

        void hear(Map<Integer, PeerId> elected) {
            int stream = exchange.request.stream();
            PeerId leader = elected.get(stream);
            if (leader != null && !target.equals(leader) && end()) {
                exchange.refused(
                        target,
                        new UnavailableException(
                                Reason.UNKNOWN_OUTCOME, "stream " + stream + ": another node leads now", leader));
            }
        }

        private boolean end() {
            away.remove(this);
            return ended.compareAndSet(false, true);
        }
    }
}
