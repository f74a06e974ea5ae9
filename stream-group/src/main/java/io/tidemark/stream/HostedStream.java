package io.tidemark.stream;

import io.tidemark.raft.Group;
import io.tidemark.raft.UnavailableException;
import io.tidemark.storage.View;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.leader.StepDownReason;
import io.tidemark.stream.leader.StreamLeader;
import io.tidemark.stream.leader.context.BlockCache;
import io.tidemark.stream.leader.context.LeaderLog;
import io.tidemark.stream.leader.desired.DesiredStream;
import io.tidemark.stream.leader.sourcing.SourceReader;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamSource;
import io.tidemark.stream.port.SourceStreams;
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
 * One stream on this node: its leader, which exists while this node leads the stream's group, and the serial executor that
 * owns it. Any thread may call.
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
    /** Null while this node doesn't lead. */
    private @Nullable Group<StreamEntry, StreamReply> led;

    private long scheduledAtNanos = Long.MAX_VALUE;
    private Future<?> scheduled = CompletableFuture.completedFuture(null);

    /** Whether the leader here has found in the log what is wanted. */
    private volatile boolean isReady;

    private volatile boolean mayRetainByInterest = true;

    /** Proposes a command, or refuses it where there is no room for the messages that it brings along. */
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
     * This node leads the stream's group. Its leader starts, in the place of one of an earlier term, as soon as anything else
     * is asked of the stream.
     */
    void lead(Group<StreamEntry, StreamReply> group) {
        runner.defer(() -> {
            stop(StreamLeader::stepDown);
            led = group;
            start(group);
        });
    }

    /** This node doesn't lead the group any more, or it stops here. */
    void follow() {
        end(StreamLeader::stepDown);
    }

    /** The stream was deleted: what waits at its consumers hears that. */
    void deleted() {
        end(StreamLeader::removed);
    }

    private void end(Consumer<StreamLeader> stop) {
        runner.execute(() -> {
            led = null;
            stop(stop);
        });
    }

    /** Its consumers are served by another member soon: completes once the log has what that one should know. */
    CompletableFuture<?> retire(StepDownReason why) {
        CompletableFuture<Void> retired = new CompletableFuture<>();
        withLeader(present -> {
            if (present == null) {
                retired.complete(null);
            } else {
                present.retire(why, nowNanos(), () -> retired.complete(null));
            }
        });
        return retired;
    }

    /** What the meta group wants; an older image's is ignored. */
    void desired(DesiredStream newDesired) {
        runner.execute(() -> {
            if (desired == null || desired.metaRevision() <= newDesired.metaRevision()) {
                want(newDesired);
            }
        });
    }

    /**
     * What is wanted is still wanted in an image of that revision, which comes behind all that this stream was told of older
     * ones. Matters to a stream that its group has yet to take in: it doesn't by an image that is older than its last drop.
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

    /** False where the stream is known to have another retention. */
    boolean mayRetainByInterest() {
        return mayRetainByInterest;
    }

    /** Gives the stream's leader to {@code use}; null where this node doesn't lead. */
    void withLeader(Consumer<@Nullable StreamLeader> use) {
        runner.execute(() -> use.accept(leader));
    }

    /** What applied commands want its leader to know, in order. */
    void applied(List<StreamEffect> effects) {
        runner.defer(() -> {
            wakeups.heard();
            for (StreamEffect effect : effects) {
                if (leader != null) {
                    leader.applied(effect, nowNanos());
                }
            }
        });
        if (!wakeups.outlasts(effects)) {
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
        SourceStreams.Origin origin = runtime.origins().open(account, copy, source);
        return new SourceReader.Origin() {
            @Override
            public void read(
                    MessageSelector selector, BiConsumer<SourceStreams.@Nullable Page, @Nullable Throwable> then) {
                origin.read(selector).whenComplete((page, failure) -> {
                    if (failure == null) {
                        pages.hand(page, runner, then);
                    } else {
                        runner.execute(() -> then.accept(null, cause(failure)));
                    }
                });
            }

            @Override
            public void close() {
                origin.close();
            }
        };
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

    /** A leader that fails is built again from the replicated state, a little later. */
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

    /** In place of what was scheduled before: one that is left would keep all of a deleted stream until then. */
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
