package io.tidemark.stream.leader.desired;

import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.leader.context.LazyView;
import io.tidemark.stream.leader.context.LeaderLog;
import io.tidemark.stream.model.config.ConsumerConfig.DeliverPolicy;
import io.tidemark.stream.model.config.DesiredConsumers;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import io.tidemark.stream.state.consumer.ConsumerReader;
import io.tidemark.stream.state.consumer.ConsumerSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles a stream's log with the meta group's desired state of the stream and its consumers, by proposing the
 * difference until there is none. Owned by the leader's thread.
 */
public final class DesiredStateReconciler {
    private static final Logger LOG = LoggerFactory.getLogger(DesiredStateReconciler.class);
    private static final long FIRST_RETRY_NANOS = 100_000_000L;

    /**
     * A halted stream rejects commands until it is edited, and each attempt costs a log entry and a line in the node's
     * log file.
     */
    private static final long MAX_RETRY_NANOS = 30_000_000_000L;

    /** How long a change waits for a sweep of unneeded messages; well within the clients' request timeout. */
    private static final long MAX_SWEEP_WAIT_NANOS = 2_000_000_000L;

    private static final long SWEEP_LOOK_NANOS = 10_000_000L;

    private final int stream;
    private final LeaderLog log;
    private final LongSupplier nowNanos;
    private final Steps steps;
    private final ReconcileWaiters waits = new ReconcileWaiters();

    private @Nullable DesiredStream desired;
    private long reachedRevision;
    /** The desired consumers that the log is known to hold; null before the first comparison. */
    private @Nullable DesiredConsumers reachedConsumers;

    /** Ids of the consumers that were proposed since then. */
    private final Set<String> proposed = new TreeSet<>();

    /** The difference that was proposed last, unless one of its commands has failed. */
    private List<StreamCommand> lastProposed = List.of();

    private volatile Count count = new Count(0, 0);
    private int inFlight;
    private boolean hasFailed;
    private boolean isStopped;
    private long nextAtNanos = Long.MAX_VALUE;
    private long retryNanos = FIRST_RETRY_NANOS;
    private long sweepWaitEndsAtNanos = Long.MAX_VALUE;

    /** The number of consumers in the log, valid while the consumers' revision is {@code revision}. */
    private record Count(long revision, int consumers) {}

    /** Callbacks to the leader during reconciliation. */
    public interface Steps {
        /** Called before the consumer's removal is proposed. */
        void removing(String consumerId);

        /** Called when the log holds the desired state. */
        void reached(DesiredStream target, LazyView view);
    }

    public DesiredStateReconciler(int stream, LeaderLog log, LongSupplier nowNanos, Steps steps) {
        this.stream = stream;
        this.log = log;
        this.nowNanos = nowNanos;
        this.steps = steps;
    }

    /** Null if no desired state has been set yet. */
    public @Nullable DesiredStream desired() {
        return desired;
    }

    /** Sets the desired state; a state older than the previous one is ignored. */
    public void want(DesiredStream newDesired) {
        if (desired == null || newDesired.metaRevision() >= desired.metaRevision()) {
            desired = newDesired;
            retryNanos = FIRST_RETRY_NANOS;
            reconcile();
        }
    }

    public void advance(long now) {
        if (nextAtNanos <= now) {
            reconcile();
        }
        waits.advance(now);
    }

    public long nextDeadlineNanos() {
        return Math.min(nextAtNanos, waits.nextDeadlineNanos());
    }

    /** Any thread may call. */
    public int consumerCount(ConsumerReader reader) {
        Count known = count;
        return known.revision() == reader.revision() ? known.consumers() : reader.count();
    }

    private void reconcile() {
        DesiredStream target = desired;
        if (target == null || inFlight > 0 || isStopped) {
            return;
        }
        nextAtNanos = Long.MAX_VALUE;
        hasFailed = false;
        try (LazyView view = new LazyView(log, stream)) {
            List<StreamCommand> difference = DesiredStateDiff.between(
                    target, reachedConsumers, proposed, view.reader(), new ConsumerReader(view.view(), stream));
            if (awaitsSweep(difference, view)) {
                return;
            }
            if (difference.isEmpty()) {
                reached(target, view);
                return;
            }
            if (difference.equals(lastProposed)) {
                // This difference was already applied, so the log can't get any closer. Proposing it again would loop
                // forever.
                LOG.error(
                        "a config is stored differently from how it was given stream={} commands={}",
                        stream,
                        difference);
                reached(target, view);
                return;
            }
            lastProposed = difference;
            List<StreamCommand> commands = new ArrayList<>();
            difference.forEach(command -> commands.addAll(shortened(command, view)));
            inFlight = commands.size();
            for (StreamCommand command : commands) {
                if (command instanceof StreamCommand.RemoveConsumer remove) {
                    steps.removing(remove.consumerId());
                } else if (command instanceof StreamCommand.PutConsumer put) {
                    proposed.add(put.consumerId());
                }
                log.propose(command, (reply, failure) -> applied(target, reply, failure));
            }
        }
    }

    /**
     * A new consumer or retention policy that is applied before a sweep finishes would bring back the messages that the
     * sweep hasn't reached yet.
     */
    private boolean awaitsSweep(List<StreamCommand> difference, LazyView view) {
        long now = nowNanos.getAsLong();
        boolean waits = now < sweepWaitEndsAtNanos
                && difference.stream().anyMatch(DesiredStateReconciler::mayKeepOldMessages)
                && view.reader().isSweepingUnneeded();
        sweepWaitEndsAtNanos = waits ? Math.min(sweepWaitEndsAtNanos, now + MAX_SWEEP_WAIT_NANOS) : Long.MAX_VALUE;
        nextAtNanos = waits ? now + SWEEP_LOOK_NANOS : Long.MAX_VALUE;
        return waits;
    }

    private static boolean mayKeepOldMessages(StreamCommand command) {
        return command instanceof StreamCommand.PutConsumer put
                        && put.config().start().policy() != DeliverPolicy.NEW
                || command instanceof StreamCommand.Configure configure
                        && configure.config().retention() != Retention.INTEREST;
    }

    /**
     * After a consumer with {@code max_deliver} is removed, apply sweeps an interest stream from its start, for
     * messages that were given up on in format 1. If the stream has no data that old, the consumer's limit is removed
     * first, so that the sweep starts at the consumer's position.
     */
    private List<StreamCommand> shortened(StreamCommand command, LazyView view) {
        if (!(command instanceof StreamCommand.RemoveConsumer remove)) {
            return List.of(command);
        }
        ConsumerSnapshot leaving = new ConsumerReader(view.view(), stream).outline(remove.consumerId());
        StreamConfig config = view.reader().config();
        boolean isInterest = config != null && config.retention() == Retention.INTEREST;
        if (!isInterest
                || leaving == null
                || leaving.config().maxDeliver() <= 0
                || view.reader().holdsFormat1()) {
            return List.of(command);
        }
        return List.of(
                new StreamCommand.PutConsumer(
                        leaving.id(),
                        leaving.config().withoutMaxDeliver(),
                        leaving.createdAtNanos(),
                        remove.metaRevision()),
                remove);
    }

    private void applied(DesiredStream target, @Nullable StreamReply reply, @Nullable Throwable failure) {
        inFlight--;
        hasFailed |= !(reply instanceof StreamReply.Done);
        if (inFlight > 0 || isStopped) {
            return;
        }
        if (hasFailed) {
            lastProposed = List.of();
            LOG.info(
                    "desired state not applied yet stream={} revision={} reply={}",
                    stream,
                    target.metaRevision(),
                    reply == null ? failure : reply);
            nextAtNanos = nowNanos.getAsLong() + retryNanos;
            retryNanos = reply == null ? FIRST_RETRY_NANOS : Math.min(2 * retryNanos, MAX_RETRY_NANOS);
            return;
        }
        reconcile();
    }

    private void reached(DesiredStream target, LazyView view) {
        reachedRevision = Math.max(reachedRevision, target.metaRevision());
        reachedConsumers = target.consumers();
        proposed.clear();
        lastProposed = List.of();
        count = new Count(
                new ConsumerReader(view.view(), stream).revision(),
                target.consumers().size());
        steps.reached(target, view);
        waits.release(reachedRevision);
    }

    /**
     * Runs {@code then} once the log holds the desired state of at least that revision, or this reconciler has stopped.
     */
    public void whenReached(long revision, Runnable then, Runnable turnedAway) {
        if (revision <= reachedRevision || isStopped) {
            then.run();
        } else {
            waits.add(revision, nowNanos.getAsLong(), then, turnedAway);
        }
    }

    /**
     * Whether the stream is halted but has the config of that revision, so that only its consumers can't be reconciled.
     */
    public boolean hasStoppedAsConfigured(long revision) {
        DesiredStream target = desired;
        if (revision <= reachedRevision || isStopped || target == null || target.metaRevision() < revision) {
            return false;
        }
        try (LazyView view = new LazyView(log, stream)) {
            return view.reader().hasStopped()
                    && target.config().equals(view.reader().config());
        }
    }

    public void stop() {
        isStopped = true;
        waits.releaseAll();
    }
}
