package io.tidemark.stream;

import io.tidemark.raft.Group;
import io.tidemark.raft.UnavailableException;
import io.tidemark.storage.View;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.leader.StepDownReason;
import io.tidemark.stream.leader.StreamLeader;
import io.tidemark.stream.leader.context.BlockCache;
import io.tidemark.stream.leader.context.LeaderLog;
import io.tidemark.stream.leader.desired.DesiredStream;
import io.tidemark.stream.leader.sourcing.SourceReader;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamSource;
import io.tidemark.stream.state.Proposals;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One stream on this node: its leader, which exists while this node leads the stream's group, and the serial executor
 * that owns the leader. Thread-safe.
 */
final class HostedStream {
    private static final Logger LOG = LoggerFactory.getLogger(HostedStream.class);

    private final int number;
    private final GroupRuntime runtime;
    private final BlockCache blocks;
    private final SourcePageBudget pages;
    private final Guard guard;
    private final SerialExecutor runner;
    private final WakeupCoalescer wakeups = new WakeupCoalescer();

    // Owned by the runner.
    private @Nullable StreamLeader leader;
    private @Nullable DesiredStream desired;
    /** Null while this node isn't the leader. */
    private @Nullable Group<StreamEntry, StreamReply> led;

    private long scheduledAtNanos = Long.MAX_VALUE;
    private Future<?> scheduled = CompletableFuture.completedFuture(null);

    /** Whether the local leader has found the desired state in the log. */
    private volatile boolean isReady;

    private volatile boolean mayRetainByInterest = true;

    /** Proposes a command, or rejects it if there is no room for the messages it carries. */
    interface Guard {
        CompletableFuture<StreamReply> propose(
                StreamCommand command, Function<StreamCommand, CompletableFuture<StreamReply>> propose);
    }

    HostedStream(int number, GroupRuntime runtime, BlockCache blocks, SourcePageBudget pages, Guard guard) {
        this.number = number;
        this.runtime = runtime;
        this.blocks = blocks;
        this.pages = pages;
        this.guard = guard;
        runner = new SerialExecutor(runtime.pool(), this::advance, runtime.outbox()::together);
    }

    /**
     * Called when this node becomes the leader of the stream's group. The stream's leader starts lazily with the
     * stream's next task, and replaces any leader of an earlier term.
     */
    void lead(Group<StreamEntry, StreamReply> group) {
        runner.defer(() -> {
            stop(StreamLeader::stepDown);
            led = group;
            start(group);
        });
    }

    /** Called when this node no longer leads the group, or the group stops here. */
    void follow() {
        end(StreamLeader::stepDown);
    }

    /** Called when the stream was deleted; requests waiting at its consumers are notified. */
    void deleted() {
        end(StreamLeader::removed);
    }

    private void end(Consumer<StreamLeader> stop) {
        runner.execute(() -> {
            led = null;
            stop(stop);
        });
    }

    /**
     * Prepares for another member to serve the consumers. Completes once the log holds the state that the next leader
     * needs.
     */
    CompletableFuture<?> prepareStepDown(StepDownReason why) {
        CompletableFuture<Void> retired = new CompletableFuture<>();
        withLeader(present -> {
            if (present == null) {
                retired.complete(null);
            } else {
                present.prepareStepDown(why, nowNanos(), () -> retired.complete(null));
            }
        });
        return retired;
    }

    /** Sets the desired state from the meta group; the state of an older meta image is ignored. */
    void desired(DesiredStream newDesired) {
        runner.execute(() -> {
            if (desired == null || desired.metaRevision() <= newDesired.metaRevision()) {
                want(newDesired);
            }
        });
    }

    /**
     * Confirms that the desired state is unchanged in the meta image of this revision. Is called after all updates from
     * older images. This matters for a stream that its group has yet to admit: the group rejects an image that is older
     * than its last drop.
     */
    void confirm(long metaRevision) {
        if (!isReady) {
            runner.execute(() -> {
                if (desired != null && desired.metaRevision() < metaRevision) {
                    want(desired.at(metaRevision));
                }
            });
        }
    }

    private void want(DesiredStream newDesired) {
        desired = newDesired;
        mayRetainByInterest = newDesired.config().retention() == StreamConfig.Retention.INTEREST;
        if (leader != null) {
            leader.desired(newDesired);
        }
    }

    /** False if the stream is known not to use interest retention. */
    boolean mayRetainByInterest() {
        return mayRetainByInterest;
    }

    /** Passes the stream's leader to {@code use}, or null if this node isn't the leader. */
    void withLeader(Consumer<@Nullable StreamLeader> use) {
        runner.execute(() -> use.accept(leader));
    }

    /** Passes the effects of applied commands to the leader, in order. */
    void applied(List<StreamEffect> effects) {
        runner.defer(() -> {
            wakeups.heard();
            for (StreamEffect effect : effects) {
                if (leader != null) {
                    leader.applied(effect, nowNanos());
                }
            }
        });
        if (!wakeups.canDefer(effects)) {
            runner.wake();
        }
    }

    // ---- on the runner

    private void start(Group<StreamEntry, StreamReply> group) {
        StreamLeader started = new StreamLeader(number, new Log(group), ports(), runtime.seed(), nowNanos());
        leader = started;
        if (desired != null) {
            started.desired(desired);
        }
    }

    private void stop(Consumer<StreamLeader> stop) {
        StreamLeader present = leader;
        leader = null;
        if (present != null) {
            stop.accept(present);
        }
        isReady = false;
    }

    private StreamLeader.Ports ports() {
        return new StreamLeader.Ports(
                runtime.outbox(),
                runtime.advisories(),
                runtime.nowNanos(),
                runtime.epochNanos(),
                (account, subject, consumerId) ->
                        runtime.outbox().watch(account, subject, () -> interestChanged(consumerId)),
                consumerId -> runtime.inactive().inactive(number, consumerId),
                blocks,
                this::open,
                (account, other, command, then) -> runtime.post()
                        .propose(account, other, command)
                        .whenComplete((reply, failure) -> runner.execute(() -> then.accept(reply, failure))));
    }

    private SourceReader.Origin open(String account, StreamConfig copy, StreamSource source) {
        return new BudgetedOrigin(runtime.origins().open(account, copy, source), pages, runner);
    }

    private static @Nullable Throwable cause(@Nullable Throwable failure) {
        return failure == null ? null : UnavailableException.causeOf(failure);
    }

    private void interestChanged(String consumerId) {
        withLeader(present -> {
            if (present != null) {
                present.interestChanged(consumerId, nowNanos());
            }
        });
    }

    private void advance() {
        StreamLeader present = leader;
        long deadline = present == null ? Long.MAX_VALUE : advance(present);
        isReady = leader != null && leader.isReady();
        deadline = Math.min(deadline, wakeups.after(leader == null || leader.awaitsMessages(), nowNanos()));
        if (deadline == Long.MIN_VALUE) {
            runner.execute(() -> {});
        } else if (deadline < scheduledAtNanos || present == null) {
            schedule(deadline);
        }
    }

    /** A leader that fails is rebuilt from the replicated state after a short delay. */
    private long advance(StreamLeader present) {
        try {
            present.advance(nowNanos());
            return present.nextDeadlineNanos();
        } catch (RuntimeException e) {
            LOG.error("leader failed, starting again stream={}", number, e);
            stop(StreamLeader::stepDown);
            runtime.later(GroupRuntime.RESTART_NANOS, () -> runner.execute(this::restart));
            return Long.MAX_VALUE;
        }
    }

    private void restart() {
        if (led != null && leader == null) {
            start(led);
        }
    }

    /** Replaces the previous timer, which would otherwise keep a deleted stream in memory until it fires. */
    private void schedule(long deadlineNanos) {
        scheduled.cancel(false);
        scheduledAtNanos = deadlineNanos;
        if (deadlineNanos != Long.MAX_VALUE) {
            scheduled = runtime.later(
                    Math.max(0, deadlineNanos - nowNanos()),
                    () -> runner.execute(() -> {
                        if (scheduledAtNanos == deadlineNanos) {
                            scheduledAtNanos = Long.MAX_VALUE;
                        }
                    }));
        }
    }

    private long nowNanos() {
        return runtime.nowNanos().getAsLong();
    }

    /** The group's log, as the stream's leader uses it. */
    private final class Log implements LeaderLog {
        private final Group<StreamEntry, StreamReply> group;

        private Log(Group<StreamEntry, StreamReply> group) {
            this.group = group;
        }

        @Override
        public void propose(StreamCommand command, BiConsumer<@Nullable StreamReply, @Nullable Throwable> then) {
            guard.propose(command, allowed -> group.propose(Proposals.entry(number, allowed, runtime.epochNanos())))
                    .whenComplete((reply, failure) -> runner.execute(() -> then.accept(reply, cause(failure))));
        }

        @Override
        public View localView() {
            return group.localView();
        }
    }
}
