package io.tidemark.stream.leader;

import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.leader.context.LazyView;
import io.tidemark.stream.leader.context.LeaderLog;
import io.tidemark.stream.leader.context.LeaderScope;
import io.tidemark.stream.state.table.DeadLetters;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards the messages that the stream's consumers gave up on to their dead-letter streams, oldest first; a rejected
 * message moves to the back of the queue. A dead letter stays in the replicated state until the target stream has
 * stored it, and the target skips duplicates, so each message arrives exactly once across leader changes. Owned by the
 * leader's thread.
 */
final class DeadLetterForwarder {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterForwarder.class);
    private static final int PAGE_BYTES = 256 << 10;
    private static final long MIN_RETRY_NANOS = 250_000_000L;
    private static final long MAX_RETRY_NANOS = 10_000_000_000L;
    /** At most this many rejected messages in a row are moved to the back of the queue. */
    private static final int MAX_PASSED_OVER = 16;

    private final String streamId;
    private final LeaderLog log;
    private final OtherStreams others;
    private final LongSupplier nowNanos;
    private final Map<String, Round> rounds = new TreeMap<>();

    /** Resumes with the dead letters that an earlier leader left. */
    DeadLetterForwarder(
            int stream, String streamId, LazyView view, LeaderLog log, OtherStreams others, LongSupplier nowNanos) {
        this.streamId = streamId;
        this.log = log;
        this.others = others;
        this.nowNanos = nowNanos;
        DeadLetters.targets(view.view(), stream).forEach(target -> waits(target, 0));
    }

    /**
     * Notes that dead letters are queued for the stream {@code target}; {@code lost} older ones were dropped because
     * the queue was full.
     */
    void waits(String target, int lost) {
        Round round = rounds.computeIfAbsent(target, Round::new);
        round.hasMore = true;
        round.lost += lost;
    }

    void advance(LeaderScope scope, LazyView view, long now) {
        for (Round round : rounds.values()) {
            round.sayLost(scope, now);
            if (round.isReady() && now >= round.retryAtNanos) {
                round.advance(scope, view);
            }
        }
    }

    long nextDeadlineNanos() {
        long deadline = Long.MAX_VALUE;
        for (Round round : rounds.values()) {
            deadline = round.isReady() ? Math.min(deadline, round.retryAtNanos) : deadline;
            deadline = round.lost > 0 ? Math.min(deadline, round.sayAtNanos) : deadline;
        }
        return deadline;
    }

    /** Forwarding to one target stream, one page at a time. */
    private final class Round {
        private final String target;
        private boolean hasMore;
        private boolean isBusy;
        private long delivered;
        /** A page is accepted or rejected as a whole, so after a rejection the messages are sent one by one. */
        private int pageBytes = PAGE_BYTES;

        private long retryAtNanos = Long.MIN_VALUE;
        private long retryNanos = MIN_RETRY_NANOS;
        private int passedOver;
        private int lost;
        private long sayAtNanos = Long.MIN_VALUE;

        private Round(String target) {
            this.target = target;
        }

        private boolean isReady() {
            return hasMore && !isBusy;
        }

        private void advance(LeaderScope scope, LazyView view) {
            DeadLetters.Page page = DeadLetters.page(view.view(), scope.stream(), target, delivered + 1, pageBytes);
            if (page.numbers().isEmpty()) {
                hasMore = false;
                return;
            }
            isBusy = true;
            long last = page.numbers().get(page.numbers().size() - 1).last();
            boolean isSourcing = page.messages().count() == 1;
            boolean mayPass = isSourcing && passedOver < MAX_PASSED_OVER && hasOthers(scope, view, last);
            others.propose(
                    scope.account(),
                    target,
                    new StreamCommand.ReceiveDeadLetters(streamId, page.numbers(), page.messages()),
                    (reply, failure) -> {
                        if (reply instanceof StreamReply.Done) {
                            log.propose(
                                    new StreamCommand.DeadLettersForwarded(target, last, false),
                                    (done, lost) -> next(last, done, true));
                        } else if (reply instanceof StreamReply.Refused && mayPass) {
                            passedOver++;
                            log.propose(
                                    new StreamCommand.DeadLettersForwarded(target, last, true),
                                    (done, lost) -> next(last, done, false));
                        } else if (reply instanceof StreamReply.Refused && !isSourcing) {
                            isBusy = false;
                            pageBytes = 1;
                        } else {
                            failed(scope, failure == null ? String.valueOf(reply) : failure.getMessage());
                        }
                    });
        }

        private boolean hasOthers(LeaderScope scope, LazyView view, long last) {
            return !DeadLetters.page(view.view(), scope.stream(), target, last + 1, 1)
                    .numbers()
                    .isEmpty();
        }

        private void next(long last, @Nullable StreamReply reply, boolean isTaken) {
            isBusy = false;
            if (!(reply instanceof StreamReply.Done)) {
                retryAtNanos = nowNanos.getAsLong() + MIN_RETRY_NANOS;
                return;
            }
            delivered = last;
            if (isTaken) {
                pageBytes = PAGE_BYTES;
                retryNanos = MIN_RETRY_NANOS;
                passedOver = 0;
            }
        }

        private void sayLost(LeaderScope scope, long now) {
            if (lost > 0 && now >= sayAtNanos) {
                LOG.warn(
                        "dead letters lost, too many wait stream={} for={} count={}",
                        scope.config().name(),
                        target,
                        lost);
                lost = 0;
                sayAtNanos = now + MAX_RETRY_NANOS;
            }
        }

        private void failed(LeaderScope scope, @Nullable String cause) {
            isBusy = false;
            pageBytes = 1;
            passedOver = 0;
            retryAtNanos = nowNanos.getAsLong() + retryNanos;
            if (retryNanos == MAX_RETRY_NANOS) {
                LOG.warn(
                        "dead letters wait stream={} for={} cause={}",
                        scope.config().name(),
                        target,
                        cause);
            }
            retryNanos = Math.min(MAX_RETRY_NANOS, 2 * retryNanos);
        }
    }
}
