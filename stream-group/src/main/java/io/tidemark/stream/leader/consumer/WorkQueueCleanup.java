package io.tidemark.stream.leader.consumer;

import io.tidemark.stream.command.ConsumerProgress;
import io.tidemark.stream.command.ConsumerProgress.Settlement;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.leader.context.LazyView;
import io.tidemark.stream.leader.context.LeaderLog;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.consumer.ConsumerInterest;
import io.tidemark.stream.state.consumer.ConsumerReader;
import io.tidemark.stream.state.consumer.ConsumerSnapshot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Frees work queue messages that their worker has acked but that were retained for a mirror or source whose consumer is
 * now removed. It records their acks again, one batch per log entry. The log can't distinguish an acked message from
 * one that a worker skipped through a filter change or a reset, so only messages that this leader saw the worker pass
 * are freed. Owned by the leader's thread.
 */
public final class WorkQueueCleanup {
    private static final int MAX_PER_COMMAND = 2048;
    private static final long RETRY_NANOS = 100_000_000L;

    private final int stream;
    private final LeaderLog log;
    private final ArrayDeque<Rest> rests = new ArrayDeque<>();
    private boolean isProposing;
    private long nextAtNanos = Long.MIN_VALUE;

    /** A worker has skipped no message from this sequence on, as long as it has this filter and isn't reset again. */
    record Run(long from, SubjectFilter filter, long resets) {
        private boolean holdsFor(ConsumerSnapshot worker) {
            return worker.position().resets() == resets
                    && worker.snapshotLast() == 0
                    && SubjectFilter.of(worker.config().filterSubjects())
                            .subjects()
                            .equals(filter.subjects());
        }
    }

    /** The range of one worker's messages that is still to be checked. */
    private record Rest(String worker, Run run, long from, long last) {}

    public WorkQueueCleanup(int stream, LeaderLog log) {
        this.stream = stream;
        this.log = log;
    }

    /**
     * Called when the consumer of a mirror or source was removed from the work queue; {@code consumers} are the
     * remaining ones.
     */
    public void copyLeft(Collection<ConsumerService> consumers) {
        rests.clear();
        for (ConsumerService each : consumers) {
            if (each.config().ackPolicy() == AckPolicy.EXPLICIT) {
                rests.add(new Rest(each.id(), each.run, each.run.from(), each.deliveredStream));
            }
        }
    }

    public void advance(LazyView view, long nowNanos) {
        if (nowNanos < nextDeadlineNanos()) {
            return;
        }
        Rest rest = rests.removeFirst();
        ConsumerSnapshot worker = new ConsumerReader(view.view(), stream).outline(rest.worker);
        if (worker == null || !rest.run.holdsFor(worker)) {
            return;
        }
        ConsumerInterest needs = new ConsumerInterest(view.view(), stream, worker);
        List<Settlement> acks = new ArrayList<>();
        long readTo = view.reader().positions(rest.run.filter, rest.from, rest.last, MAX_PER_COMMAND, (first, last) -> {
            for (long sequence = first; sequence <= last && acks.size() < MAX_PER_COMMAND; sequence++) {
                if (!needs.includes(sequence)) {
                    acks.add(new Settlement(Settlement.Kind.ACK, sequence, -1));
                }
            }
        });
        long doneTo = acks.size() < MAX_PER_COMMAND
                ? readTo
                : acks.get(acks.size() - 1).streamSequence();
        if (doneTo < rest.last) {
            rests.add(new Rest(rest.worker, rest.run, doneTo + 1, rest.last));
        }
        if (!acks.isEmpty()) {
            propose(
                    new ConsumerProgress(rest.worker, acks, List.of()),
                    new Rest(rest.worker, rest.run, rest.from, doneTo),
                    nowNanos);
        }
    }

    private void propose(ConsumerProgress acks, Rest covered, long nowNanos) {
        isProposing = true;
        log.propose(new StreamCommand.RecordProgress(List.of(acks)), (reply, failure) -> {
            isProposing = false;
            if (!(reply instanceof StreamReply.Progressed)) {
                rests.addFirst(covered);
                nextAtNanos = nowNanos + RETRY_NANOS;
            }
        });
    }

    /** {@link Long#MIN_VALUE} means at once. */
    public long nextDeadlineNanos() {
        return isProposing || rests.isEmpty() ? Long.MAX_VALUE : nextAtNanos;
    }
}
