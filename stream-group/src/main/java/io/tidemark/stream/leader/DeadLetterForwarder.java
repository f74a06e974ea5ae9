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
 * Brings what the stream's consumers gave up to the streams that are to get it, oldest first; one that is refused goes behind
 * the others. What waits stands in the log until the other stream has stored it; that one passes over what it has already, so
 * each message arrives once, whoever leads meanwhile. Owned by the leader's thread.
 */
final class DeadLetterForwarder {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterForwarder.class);
    private static final int PAGE_BYTES = 256 << 10;
    private static final long MIN_RETRY_NANOS = 250_000_000L;
    private static final long MAX_RETRY_NANOS = 10_000_000_000L;
    /** So many refused ones go behind the others at once. */
    private static final int MAX_PASSED_OVER = 16;

    private final String streamId;
    private final LeaderLog log;
    private final OtherStreams others;
    private final LongSupplier nowNanos;
    private final Map<String, Round> rounds = new TreeMap<>();

    /** Goes on with what an earlier leader left. */
    DeadLetterForwarder(
            int stream, String streamId, LazyView view, LeaderLog log, OtherStreams others, LongSupplier nowNanos) {
        this.streamId = streamId;
        this.log = log;
        this.others = others;
        this.nowNanos = nowNanos;
        DeadLetters.targets(view.view(), stream).forEach(target -> waits(target, 0));
    }

    /** Something waits for the stream of this name; {@code lost} older ones have gone, because too many do. */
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

    /** What goes to one stream: one page after the other. */
    private final class Round {
        private final String target;
        private boolean hasMore;
        private boolean isBusy;
        private long delivered;
        /** A page is taken or refused as a whole: after a refusal the messages go one by one. */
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
            boolean isOne = page.messages().count() == 1;
            boolean mayPass = isOne && passedOver < MAX_PASSED_OVER && hasOthers(scope, view, last);
            others.propose(
                    scope.account(),
                    target,
                    new StreamCommand.Receive(streamId, page.numbers(), page.messages()),
                    (reply, failure) -> {
                        if (reply instanceof StreamReply.Done) {
                            log.propose(
                                    new StreamCommand.HandedOn(target, last, false),
                                    (done, lost) -> next(last, done, true));
                        } else if (reply instanceof StreamReply.Refused && mayPass) {
                            passedOver++;
                            log.propose(
                                    new StreamCommand.HandedOn(target, last, true),
                                    (done, lost) -> next(last, done, false));
                        } else if (reply instanceof StreamReply.Refused && !isOne) {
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
