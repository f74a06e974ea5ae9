package io.tidemark.stream.leader;

import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.model.WantedConsumers;
import io.tidemark.stream.state.ConsumerReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a stream's log to what the meta group wants of the stream and its consumers: proposes the difference until there is
 * none. Owned by the leader's thread.
 */
final class WantedLog {
    private static final Logger LOG = LoggerFactory.getLogger(WantedLog.class);
    private static final long RETRY_NANOS = 100_000_000L;

    private final int stream;
    private final LeaderLog log;
    private final LongSupplier nowNanos;
    private final Steps steps;
    private final List<RevisionWait> waits = new ArrayList<>();

    private @Nullable WantedStream wanted;
    private long reachedRevision;
    /** The consumers that the log holds as wanted; null before it was compared with what is wanted. */
    private @Nullable WantedConsumers reachedConsumers;

    /** Ids of the consumers that were proposed since then. */
    private final Set<String> proposed = new TreeSet<>();

    private volatile Count count = new Count(0, 0);
    private int underWay;
    private boolean hasFailed;
    private boolean isStopped;
    private long nextAtNanos = Long.MAX_VALUE;

    /** So many consumers the log holds as long as its consumers have that revision. */
    private record Count(long revision, int consumers) {}

    private record RevisionWait(long revision, Runnable then) {}

    /** What the leader does on the way. */
    interface Steps {
        /** The consumer is about to be removed from the log. */
        void removing(String consumerId);

        /** The log holds what is wanted. */
        void reached(WantedStream target, RunView view);
    }

    WantedLog(int stream, LeaderLog log, LongSupplier nowNanos, Steps steps) {
        this.stream = stream;
        this.log = log;
        this.nowNanos = nowNanos;
        this.steps = steps;
    }

    /** Null where nothing was wanted yet. */
    @Nullable
    WantedStream wanted() {
        return wanted;
    }

    /** Older than the last one: ignored. */
    void want(WantedStream newWanted) {
        if (wanted == null || newWanted.metaRevision() >= wanted.metaRevision()) {
            wanted = newWanted;
            reconcile();
        }
    }

    void advance(long now) {
        if (nextAtNanos <= now) {
            reconcile();
        }
    }

    long nextDeadlineNanos() {
        return nextAtNanos;
    }

    /** Any thread. */
    int consumerCount(ConsumerReader reader) {
        Count known = count;
        return known.revision() == reader.revision() ? known.consumers() : reader.count();
    }

    private void reconcile() {
        WantedStream target = wanted;
        if (target == null || underWay > 0 || isStopped) {
            return;
        }
        nextAtNanos = Long.MAX_VALUE;
        hasFailed = false;
        try (RunView view = new RunView(log, stream)) {
            List<StreamCommand> difference = WantedDifference.between(
                    target, reachedConsumers, proposed, view.reader(), new ConsumerReader(view.view(), stream));
            if (difference.isEmpty()) {
                reached(target, view);
                return;
            }
            underWay = difference.size();
            for (StreamCommand command : difference) {
                if (command instanceof StreamCommand.RemoveConsumer remove) {
                    steps.removing(remove.consumerId());
                } else if (command instanceof StreamCommand.PutConsumer put) {
                    proposed.add(put.consumerId());
                }
                log.propose(command, (reply, failure) -> applied(target, reply, failure));
            }
        }
    }

    private void applied(WantedStream target, @Nullable StreamReply reply, @Nullable Throwable failure) {
        underWay--;
        hasFailed |= !(reply instanceof StreamReply.Done);
        if (underWay > 0 || isStopped) {
            return;
        }
        if (hasFailed) {
            LOG.info(
                    "wanted state not applied yet stream={} revision={} reply={}",
                    stream,
                    target.metaRevision(),
                    reply == null ? failure : reply);
            nextAtNanos = nowNanos.getAsLong() + RETRY_NANOS;
            return;
        }
        reconcile();
    }

    private void reached(WantedStream target, RunView view) {
        reachedRevision = Math.max(reachedRevision, target.metaRevision());
        reachedConsumers = target.consumers();
        proposed.clear();
        count = new Count(
                new ConsumerReader(view.view(), stream).revision(),
                target.consumers().size());
        steps.reached(target, view);
        Predicate<RevisionWait> isReached = wait -> wait.revision() <= reachedRevision;
        List<RevisionWait> reached = waits.stream().filter(isReached).toList();
        waits.removeIf(isReached);
        reached.forEach(wait -> wait.then().run());
    }

    /** Runs {@code then} once the log holds the wanted state of at least that revision; at once where it does. */
    void whenReached(long revision, Runnable then) {
        if (revision <= reachedRevision) {
            then.run();
        } else {
            waits.add(new RevisionWait(revision, then));
        }
    }

    void stop() {
        isStopped = true;
        waits.forEach(wait -> wait.then().run());
        waits.clear();
    }
}
