package io.tidemark.stream.leader;

import io.tidemark.storage.View;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEffect.ConsumerInactive;
import io.tidemark.stream.command.StreamEffect.ConsumerPut;
import io.tidemark.stream.command.StreamEffect.ConsumerRemoved;
import io.tidemark.stream.command.StreamEffect.ConsumerReset;
import io.tidemark.stream.command.StreamEffect.MessagesArrived;
import io.tidemark.stream.command.StreamEffect.MessagesRemoved;
import io.tidemark.stream.command.StreamEffect.PendingRemoved;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamRequest.Ack;
import io.tidemark.stream.command.StreamRequest.PullSpec;
import io.tidemark.stream.command.StreamResponse.ConsumerStatus;
import io.tidemark.stream.command.StreamResponse.OriginStatus;
import io.tidemark.stream.leader.consumer.ConsumerDescription;
import io.tidemark.stream.leader.consumer.ConsumerLeases;
import io.tidemark.stream.leader.consumer.ConsumerService;
import io.tidemark.stream.leader.consumer.ProgressLog;
import io.tidemark.stream.leader.consumer.ServedConsumers;
import io.tidemark.stream.leader.consumer.WorkQueueCleanup;
import io.tidemark.stream.leader.context.AdvisorySink;
import io.tidemark.stream.leader.context.BlockCache;
import io.tidemark.stream.leader.context.LazyView;
import io.tidemark.stream.leader.context.LeaderLog;
import io.tidemark.stream.leader.context.LeaderScope;
import io.tidemark.stream.leader.context.StreamBlocks;
import io.tidemark.stream.leader.delivery.StatusHeaders;
import io.tidemark.stream.leader.desired.DesiredStateReconciler;
import io.tidemark.stream.leader.desired.DesiredStream;
import io.tidemark.stream.leader.desired.ReconcileWaiters;
import io.tidemark.stream.leader.sourcing.SourceFetchers;
import io.tidemark.stream.leader.sourcing.SourceReader;
import io.tidemark.stream.leader.sourcing.WaitingFetches;
import io.tidemark.stream.model.config.SourcingConsumer;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.port.Outbox;
import io.tidemark.stream.state.consumer.ConsumerReader;
import io.tidemark.stream.state.consumer.ConsumerSnapshot;
import io.tidemark.stream.state.read.StreamReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The services that run on a stream's leader: its consumers, the expiry timer, freeing of space, and reconciling the
 * log with the meta group's desired state. Created when this node becomes the leader, and stopped when it steps down.
 * Owned by the group's serial executor; call {@link #advance} after every batch of calls, and again at {@link
 * #nextDeadlineNanos}.
 */
public final class StreamLeader {
    /** A leader that was to be replaced but still leads after this time resumes serving. */
    private static final long RETIREMENT_NANOS = 5_000_000_000L;

    private static final int MAX_LAST_ENTRIES = 10;
    /** A run that is this late counts as a pause of this process. */
    private static final long PAUSE_NANOS = 500_000_000L;

    private final int stream;
    private final LeaderLog log;
    private final Ports ports;
    private final SplittableRandom random;
    private final ServedConsumers consumers = new ServedConsumers();
    private final ConsumerLeases leases;
    private final ProgressLog progress;
    private final RetentionTimers retention;
    private final DesiredStateReconciler desired;
    private final WorkQueueCleanup finishedJobs;
    private final Republisher republisher;
    /** Requests that arrived before the consumers were loaded, in order. */
    private final ReconcileWaiters readyWaits = new ReconcileWaiters();

    private final StreamBlocks blocks;

    private final WaitingFetches awaited = new WaitingFetches();

    private final AwaitedCounts counts = new AwaitedCounts();
    private SourceFetchers feeds = SourceFetchers.NONE;
    private @Nullable DeadLetterForwarder deadLetters;
    private @Nullable LeaderScope scope;
    private long retiredUntilNanos = Long.MIN_VALUE;
    private long expectedRunNanos = Long.MAX_VALUE;
    private long lastRunNanos;
    private boolean isStopped;

    /** Builds the leader's in-memory state from the locally applied state. */
    public StreamLeader(int stream, LeaderLog log, Ports ports, long seed, long nowNanos) {
        this.stream = stream;
        this.log = log;
        this.ports = ports;
        random = new SplittableRandom(seed);
        leases = new ConsumerLeases(consumers, random);
        progress = new ProgressLog(stream, log, consumers, ports.nowNanos());
        retention = new RetentionTimers(log, ports.epochNanos(), nowNanos);
        finishedJobs = new WorkQueueCleanup(stream, log);
        republisher = new Republisher(stream, ports.outbox(), random);
        desired = new DesiredStateReconciler(stream, log, ports.nowNanos(), new DesiredStateReconciler.Steps() {
            @Override
            public void removing(String consumerId) {
                // Earlier acks must reach the log before the removal.
                held(consumerId)
                        .forEach(service -> recordHeld(service, ports.nowNanos().getAsLong()));
            }

            @Override
            public void reached(DesiredStream target, LazyView view) {
                openScope(target, view, ports.nowNanos().getAsLong());
            }
        });
        try (View view = log.localView()) {
            StreamReader reader = new StreamReader(view, stream);
            blocks = new StreamBlocks(ports.blocks(), reader.config() == null ? 0 : reader.lastSequence());
            republisher.configured(reader.config());
            if (reader.needsFreeing()) {
                retention.free();
            }
            retention.dueAt(reader.nextDueAtNanos(), nowNanos);
        }
    }

    /**
     * The interfaces that a stream's leader acts through, and its clocks.
     *
     * @param nowNanos the monotonic clock, for handling replies from the log
     * @param onInactive receives the ids of consumers that the meta group should remove
     */
    public record Ports(
            Outbox outbox,
            AdvisorySink advisories,
            LongSupplier nowNanos,
            LongSupplier epochNanos,
            InterestWatch watch,
            Consumer<String> onInactive,
            BlockCache blocks,
            SourceReader origins,
            OtherStreams others) {}

    /** Watches interest in a push consumer's subject; changes come back as {@link StreamLeader#interestChanged}. */
    public interface InterestWatch {
        AutoCloseable watch(String account, String subject, String consumerId);
    }

    // ---- desired state

    /**
     * Sets the desired state from the meta group and proposes the difference. A state older than the previous one is
     * ignored.
     */
    public void desired(DesiredStream newDesired) {
        republisher.belongsTo(newDesired.account());
        desired.want(newDesired);
    }

    /**
     * Runs {@code then} once the log holds the desired state of at least that revision or this leader has stopped,
     * which may be immediately.
     *
     * @param turnedAway runs instead if too many requests are waiting or the wait times out; the same applies to all
     *     waits for the log
     */
    public void whenApplied(long revision, Runnable then, Runnable turnedAway) {
        desired.whenReached(revision, then, turnedAway);
    }

    /**
     * Like {@link #whenApplied}, but doesn't wait for the consumers of a halted stream, because a client requests the
     * stream's info before it edits the stream.
     */
    public void whenDescribable(long revision, Runnable then, Runnable turnedAway) {
        if (desired.hasStoppedAsConfigured(revision)) {
            then.run();
        } else {
            whenApplied(revision, then, turnedAway);
        }
    }

    /** Whether the consumers are loaded. */
    public boolean isReady() {
        return scope != null;
    }

    /** Runs {@code then} once the consumers are loaded or this leader has stopped, which may be immediately. */
    public void whenReady(Runnable then, Runnable turnedAway) {
        if (isReady() || isStopped) {
            then.run();
        } else {
            readyWaits.add(0, ports.nowNanos().getAsLong(), then, turnedAway);
        }
    }

    /**
     * Runs {@code then} once the consumer is being served or this leader has stopped; immediately if the consumer isn't
     * in the desired state.
     */
    public void whenServed(String consumer, Runnable then, Runnable turnedAway) {
        DesiredStream target = desired.desired();
        if (target != null
                && consumers.named(consumer) == null
                && target.consumers().containsKey(consumer)) {
            desired.whenReached(target.metaRevision(), then, turnedAway);
        } else {
            then.run();
        }
    }

    /** Runs {@code then} once the stream's counts exclude all hidden messages, or after a timeout. */
    public void whenCounted(long nowNanos, Runnable then) {
        if (isStopped || !blocks.mayHoldPendingDeletes()) {
            then.run();
        } else {
            counts.add(nowNanos, then);
        }
    }

    /** Starts serving consumers, now that the account is known. */
    private void openScope(@Nullable DesiredStream target, LazyView view, long nowNanos) {
        StreamConfig config = view.reader().config();
        if (config == null || target == null) {
            return;
        }
        boolean isFirst = scope == null;
        if (scope == null || !scope.config().equals(config)) {
            scope = new LeaderScope(
                    stream,
                    target.account(),
                    config,
                    ports.outbox(),
                    ports.advisories(),
                    blocks,
                    random,
                    ports.epochNanos());
            retention.configured(nowNanos);
            feeds = feeds.following(scope, log, ports.origins(), view, ports.nowNanos());
        }
        if (isFirst) {
            deadLetters =
                    new DeadLetterForwarder(stream, target.streamId(), view, log, ports.others(), ports.nowNanos());
            for (ConsumerSnapshot snapshot : new ConsumerReader(view.view(), stream).all()) {
                openConsumer(snapshot, view, nowNanos);
            }
            readyWaits.releaseAll();
        }
    }

    private void openConsumer(ConsumerSnapshot snapshot, LazyView view, long nowNanos) {
        LeaderScope current = scope;
        if (current == null) {
            return;
        }
        ConsumerService service = consumers.find(snapshot.id());
        if (service == null) {
            service = ConsumerService.open(current, snapshot, view, nowNanos);
        } else {
            consumers.forgetFilter(service);
            service.reconfigure(current, snapshot.config(), view, nowNanos);
        }
        consumers.put(service);
        ConsumerService watching = service;
        service.watchedSubject()
                .ifPresent(
                        subject -> watching.watchedBy(ports.watch().watch(current.account(), subject, snapshot.id())));
        if (snapshot.position().inactive()) {
            inactive(service, nowNanos);
        }
    }

    // ---- applied commands

    /** Handles an effect of an applied command. Effects arrive in log order. */
    public void applied(StreamEffect effect, long nowNanos) {
        if (effect instanceof MessagesArrived arrived) {
            arrived(arrived, nowNanos);
        } else if (effect instanceof MessagesRemoved removed) {
            removed.ranges().forEach(blocks::removed);
            consumers.removed(removed);
            feeds.madeRoom(nowNanos);
        } else if (effect instanceof ConsumerPut put) {
            consumerPut(put.consumerId(), nowNanos);
        } else if (effect instanceof ConsumerReset reset) {
            held(reset.consumerId()).forEach(service -> reset(service, nowNanos));
        } else if (effect instanceof ConsumerRemoved removed) {
            consumerRemoved(removed.consumerId(), StatusHeaders.CONSUMER_DELETED);
        } else if (effect instanceof PendingRemoved removed) {
            held(removed.consumerId()).forEach(service -> {
                service.pendingRemoved(removed.deliveries());
                consumers.ready(service);
            });
        } else if (effect instanceof ConsumerInactive inactive) {
            held(inactive.consumerId()).forEach(service -> inactive(service, nowNanos));
        } else if (effect instanceof StreamEffect.DeadLetterWaits waits) {
            if (deadLetters != null) {
                deadLetters.waits(waits.target(), waits.lost());
            }
        } else if (effect instanceof StreamEffect.MaintenanceNeeded) {
            blocks.unfinished();
            retention.free();
        } else if (effect instanceof StreamEffect.DueAt due) {
            retention.dueAt(due.atNanos(), nowNanos);
        } else if (effect instanceof StreamEffect.ZoneNeeded needed) {
            retention.needs(needed.zone());
        } else if (effect instanceof StreamEffect.BatchAbandoned abandoned) {
            batchAbandoned(abandoned);
        } else if (effect instanceof StreamEffect.Configured) {
            configured(nowNanos);
        } else if (!(effect instanceof StreamEffect.Left)) { // the group stops this leader
            throw new IllegalStateException("nothing is done about " + effect);
        }
    }

    /** Asks the meta group to remove the consumer. The request is repeated while the consumer exists. */
    private void inactive(ConsumerService service, long nowNanos) {
        service.inactivity.asked(nowNanos);
        consumers.ready(service);
        ports.onInactive().accept(service.id());
    }

    private void batchAbandoned(StreamEffect.BatchAbandoned abandoned) {
        LeaderScope current = scope;
        if (current != null) {
            ports.advisories()
                    .batchAbandoned(
                            current.account(), current.config().name(), abandoned.batchId(), abandoned.reason());
        }
    }

    private void arrived(MessagesArrived arrived, long nowNanos) {
        if (arrived.isRepublished()) {
            republisher.republish(arrived);
        }
        if (blocks.arrived(arrived, !consumers.isEmpty())) {
            awaited.arrived(arrived);
            retention.arrived(nowNanos);
            consumers.arrived(arrived, blocks.last());
        }
    }

    private void consumerPut(String id, long nowNanos) {
        try (LazyView view = new LazyView(log, stream)) {
            ConsumerReader reader = new ConsumerReader(view.view(), stream);
            ConsumerSnapshot snapshot = consumers.find(id) == null ? reader.find(id) : reader.outline(id);
            if (snapshot != null) {
                openConsumer(snapshot, view, nowNanos);
            }
        }
    }

    private void reset(ConsumerService service, long nowNanos) {
        try (LazyView view = new LazyView(log, stream)) {
            ConsumerSnapshot snapshot = new ConsumerReader(view.view(), stream).find(service.id());
            if (snapshot != null) {
                service.reset(snapshot, view, nowNanos);
                consumers.ready(service);
            }
        }
    }

    private void consumerRemoved(String id, String status) {
        ConsumerService service = consumers.remove(id);
        if (service != null) {
            service.stop(status);
            if (SourcingConsumer.isSourcing(service.config())
                    && service.scope.config().retention() == StreamConfig.Retention.WORK_QUEUE) {
                finishedJobs.copyLeft(consumers.all());
            }
        }
    }

    private List<ConsumerService> held(String consumerId) {
        ConsumerService service = consumers.find(consumerId);
        return service == null ? List.of() : List.of(service);
    }

    private void configured(long nowNanos) {
        try (LazyView view = new LazyView(log, stream)) {
            republisher.configured(view.reader().config());
            openScope(desired.desired(), view, nowNanos);
            LeaderScope current = scope;
            if (current != null) {
                consumers.all().forEach(service -> service.reconfigure(current, service.config(), view, nowNanos));
            }
        }
    }

    // ---- client requests

    /** Handles acks for the named consumer. Returns false if there is no such consumer here. */
    public boolean acks(String consumer, List<Ack> acks, long nowNanos) {
        ConsumerService service = consumers.named(consumer);
        if (service == null) {
            return false;
        }
        try (LazyView view = new LazyView(log, stream)) {
            acks.forEach(ack -> service.ack(ack, view, nowNanos));
        }
        consumers.ready(service);
        if (nowNanos < retiredUntilNanos) {
            recordHeld(service, nowNanos);
        }
        return true;
    }

    /**
     * Runs {@code then} once the consumer's acks that request a confirmation have received it, or the consumer is no
     * longer served here.
     */
    public void whenConfirmed(String consumer, Runnable then) {
        ConsumerService service = consumers.named(consumer);
        if (service == null) {
            then.run();
        } else {
            service.whenConfirmed(then);
        }
    }

    /** Handles a pull request to the named consumer. Returns false if there is no such consumer here. */
    public boolean pull(String consumer, String reply, PullSpec spec, long nowNanos) {
        ConsumerService service = consumers.named(consumer);
        if (service == null) {
            return false;
        }
        try (LazyView view = new LazyView(log, stream)) {
            service.pull(reply, spec, view, nowNanos);
        }
        consumers.ready(service);
        return true;
    }

    public ConsumerLeases leases() {
        return leases;
    }

    /** Unpins a consumer's pinned client. Returns false if there is no such consumer or priority group here. */
    public boolean unpin(String consumer, String group) {
        ConsumerService service = consumers.named(consumer);
        if (service == null || !service.unpin(group)) {
            return false;
        }
        consumers.ready(service);
        return true;
    }

    /** Handles a flow control response. Returns false if there is no such consumer here. */
    public boolean flowControl(StreamRequest.FlowControl answer, long nowNanos) {
        ConsumerService service = consumers.named(answer.consumer());
        if (service == null) {
            return false;
        }
        service.flowControl(answer.replySubject(), answer.lastStream(), answer.lastConsumer(), nowNanos);
        consumers.ready(service);
        return true;
    }

    /**
     * Proposes the buffered acks, because a request is about to read the state they change. Runs {@code then} once they
     * are recorded.
     */
    public void recordHeld(long nowNanos, Runnable then) {
        List<ConsumerService> held = consumers.attentive().stream()
                .filter(ConsumerService::recordHeld)
                .toList();
        held.forEach(consumers::ready);
        if (!progress.propose(held, nowNanos, then)) {
            then.run();
        }
    }

    /** Proposes a consumer's latest acks and deliveries, so that they precede the next command in the log. */
    public void proposePosition(String consumerId, long nowNanos) {
        try (LazyView view = new LazyView(log, stream)) {
            held(consumerId).forEach(service -> service.recordAll(view));
        }
        progress.propose(held(consumerId), nowNanos, () -> {});
    }

    private void recordHeld(ConsumerService service, long nowNanos) {
        if (service.recordHeld()) {
            consumers.ready(service);
            progress.propose(List.of(service), nowNanos, () -> {});
        }
    }

    /**
     * Prepares for a leader change: pauses serving for a while, records the state that the next leader needs,
     * terminates the waiting pulls, and runs {@code then}.
     */
    public void prepareStepDown(StepDownReason why, long nowNanos, Runnable then) {
        retiredUntilNanos = nowNanos + RETIREMENT_NANOS;
        leases.whenBack(
                name -> true,
                () -> recordAll(MAX_LAST_ENTRIES, ports.nowNanos().getAsLong(), () -> {
                    endPulls(why);
                    then.run();
                }));
    }

    private void endPulls(StepDownReason why) {
        LeaderScope current = scope;
        boolean isLast = why == StepDownReason.SHUTDOWN
                && current != null
                && current.config().replicas() == 1;
        String status = isLast ? StatusHeaders.SERVER_SHUTDOWN : StatusHeaders.LEADERSHIP_CHANGE;
        consumers.all().forEach(service -> service.pulls.endAll(status, isLast));
    }

    /** Proposes at most {@code entries} entries, because a group without a quorum records nothing. */
    private void recordAll(int entries, long nowNanos, Runnable then) {
        List<ConsumerService> all = List.copyOf(consumers.all());
        try (LazyView view = new LazyView(log, stream)) {
            all.forEach(service -> service.recordAll(view));
        }
        Runnable again = () -> recordAll(entries - 1, ports.nowNanos().getAsLong(), then);
        boolean isOver = isStopped || entries == 0;
        if (isOver || !progress.propose(all, nowNanos, again)) {
            if (isOver || progress.isIdle()) {
                then.run();
            } else {
                progress.whenIdle(again);
            }
        }
    }

    /** Called when a push consumer's deliver subject gains or loses a subscriber. */
    public void interestChanged(String consumerId, long nowNanos) {
        held(consumerId).forEach(service -> {
            service.interestChanged(nowNanos);
            consumers.ready(service);
        });
    }

    /** Describes the named consumers (all, if the list is empty) as of {@code view}, sorted by name. */
    public List<ConsumerStatus> describe(View view, List<String> names) {
        List<ConsumerStatus> statuses = new ArrayList<>();
        try (LazyView local = new LazyView(log, stream)) {
            ConsumerReader reader = new ConsumerReader(view, stream);
            List<String> ids = names.isEmpty() ? reader.ids() : new ArrayList<>();
            for (String name : names) {
                ConsumerService service = consumers.named(name);
                if (service != null) {
                    ids.add(service.id());
                }
            }
            for (String id : ids) {
                ConsumerSnapshot snapshot = reader.outline(id);
                if (snapshot != null) {
                    statuses.add(ConsumerDescription.of(reader, snapshot, consumers.find(id), local));
                }
            }
        }
        statuses.sort(Comparator.comparing(status -> status.config().name()));
        return statuses;
    }

    /**
     * Calls {@code then} once a message on these subjects may exist at or after {@code sequence}. If none arrives
     * within a second, {@code then} receives the stream's last sequence.
     */
    public void await(long sequence, List<String> subjects, long nowNanos, Consumer<OptionalLong> then) {
        if (isStopped || blocks.last() >= Math.max(1, sequence)) {
            then.accept(OptionalLong.empty());
        } else {
            awaited.add(subjects, nowNanos, then);
        }
    }

    // ---- running

    /** Runs due timers, serves the ready consumers, and records their progress. */
    public void advance(long nowNanos) {
        if (isStopped) {
            return;
        }
        notePause(nowNanos);
        awaited.tick(nowNanos, blocks.last());
        try (LazyView view = new LazyView(log, stream)) {
            consumers.tick(nowNanos);
            boolean isServing = nowNanos >= retiredUntilNanos;
            if (isServing) {
                serve(view, nowNanos);
            }
            leases.advance(view, isServing, nowNanos);
            retention.advance(scope, view, nowNanos);
            finishedJobs.advance(view, nowNanos);
            counts.advance(() -> blocks.holdsPendingDeletes(view), nowNanos);
            if (deadLetters != null && scope != null) {
                deadLetters.advance(scope, view, nowNanos);
            }
        }
        feeds.advance(nowNanos);
        desired.advance(nowNanos);
        readyWaits.advance(nowNanos);
        expectedRunNanos = nextDeadlineNanos();
    }

    private void notePause(long nowNanos) {
        long lateNanos = expectedRunNanos == Long.MAX_VALUE || expectedRunNanos == Long.MIN_VALUE
                ? 0
                : nowNanos - expectedRunNanos;
        if (lateNanos > PAUSE_NANOS) {
            long pauseNanos = nowNanos - lastRunNanos;
            consumers.all().forEach(service -> service.inactivity.pausedFor(pauseNanos));
        }
        lastRunNanos = nowNanos;
    }

    private void serve(LazyView view, long nowNanos) {
        List<ConsumerService> served = consumers.takeReady();
        for (ConsumerService service : served) {
            service.tick(nowNanos);
            service.serve(view, nowNanos);
            service.inactivity(nowNanos).ifPresent(command -> markInactive(service, command, nowNanos));
            if (service.inactivity.isAskedInVain(nowNanos)) {
                inactive(service, nowNanos);
            }
        }
        progress.record(served, nowNanos);
        consumers.served(served, nowNanos);
    }

    private void markInactive(ConsumerService service, StreamCommand command, long nowNanos) {
        log.propose(command, (reply, failure) -> {
            if (!(reply instanceof StreamReply.Done)) {
                service.inactivity.markFailed(nowNanos);
            }
        });
    }

    /** When to call {@link #advance} again; {@link Long#MIN_VALUE} means at once. */
    public long nextDeadlineNanos() {
        long nextServeNanos = Math.max(progress.nextAtNanos(), retiredUntilNanos);
        boolean canServe = progress.hasRoom() && consumers.hasReady();
        if (canServe && nextServeNanos <= lastRunNanos) {
            return Long.MIN_VALUE;
        }
        long deadline = Math.min(retention.nextDeadlineNanos(scope != null), desired.nextDeadlineNanos());
        deadline = Math.min(deadline, readyWaits.nextDeadlineNanos());
        if (canServe) {
            deadline = Math.min(deadline, nextServeNanos);
        }
        deadline = Math.min(deadline, Math.min(feeds.nextDeadlineNanos(), finishedJobs.nextDeadlineNanos()));
        deadline = Math.min(deadline, Math.min(leases.nextDeadlineNanos(), counts.nextDeadlineNanos()));
        if (deadLetters != null) {
            deadline = Math.min(deadline, deadLetters.nextDeadlineNanos());
        }
        return Math.min(Math.min(deadline, awaited.nextDeadlineNanos()), consumers.nextDeadlineNanos());
    }

    /** Whether a short delay in processing added or removed messages would be noticeable. */
    public boolean awaitsMessages() {
        return scope == null || consumers.awaitMessages() || !awaited.isEmpty() || !feeds.isEmpty();
    }

    /** Called when this member is no longer the leader. */
    public void stepDown() {
        stop(StatusHeaders.LEADERSHIP_CHANGE);
    }

    /** Called when the stream is being removed. */
    public void removed() {
        stop(StatusHeaders.CONSUMER_DELETED);
    }

    private void stop(String status) {
        isStopped = true;
        blocks.release();
        consumers.all().forEach(service -> service.stop(status));
        desired.stop();
        republisher.stop();
        readyWaits.releaseAll();
        progress.stop();
        leases.stop(ports.nowNanos().getAsLong());
        awaited.stop();
        counts.advance(() -> false, Long.MAX_VALUE);
        feeds.close();
    }

    /** The status of the mirror or of each source. */
    public List<OriginStatus> origins() {
        return feeds.status();
    }

    /**
     * The number of consumers. They are counted in the view only while the log lags the desired state. Any thread may
     * call.
     */
    public int consumerCount(View view) {
        return desired.consumerCount(new ConsumerReader(view, stream));
    }

    /** True once this leader has stopped; waiting requests must then go to the next leader. */
    public boolean isStopped() {
        return isStopped;
    }
}
