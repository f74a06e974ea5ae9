package io.tidemark.meta.reconcile;

import io.tidemark.meta.MetaGroup;
import io.tidemark.meta.MetaLink;
import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.MetaImage.Tombstone;
import io.tidemark.meta.image.StreamId;
import io.tidemark.raft.Command;
import io.tidemark.raft.Group;
import io.tidemark.raft.GroupHost;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.GroupSpec;
import io.tidemark.raft.GroupStatus;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The loop that reconciles this node with the desired state in the image: at start, after every change, and on a slow
 * tick. It may run at any time and any number of times. Owned by the meta thread; at most one step per group is in
 * flight.
 */
public final class Reconciler {
    private static final Logger LOG = LoggerFactory.getLogger(Reconciler.class);
    private static final long TICK_MILLIS = 1_000;

    private final MetaGroup meta;
    private final GroupHost host;
    private final MetaLink link;
    private final StreamHosting streams;
    private final ScheduledExecutorService thread;
    private final Set<GroupId> running = new HashSet<>();
    private final Set<Object> inFlight = new HashSet<>();
    private final Map<Object, String> said = new HashMap<>();
    /** Streams that this node has released from their former group and that aren't settled in their own group yet. */
    private final Set<StreamId> released = new HashSet<>();

    private boolean upToDate;
    private boolean closed;
    private boolean isRunDue;

    public Reconciler(
            MetaGroup meta, GroupHost host, MetaLink link, StreamHosting streams, ScheduledExecutorService thread) {
        this.meta = meta;
        this.host = host;
        this.link = link;
        this.streams = streams;
        this.thread = thread;
    }

    /** Any thread. */
    public void start() {
        meta.watch(image -> runSoon());
        meta.watchLeadership(this::run);
        thread.execute(this::catchUp);
        thread.scheduleWithFixedDelay(this::run, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Any thread. Called when a node has connected or disconnected. */
    public void wake() {
        thread.execute(this::run);
    }

    /** Starts no further steps. Running groups continue until the host closes them. */
    public void stop() {
        thread.execute(() -> closed = true);
    }

    private void catchUp() {
        meta.caughtUp().whenCompleteAsync(this::caughtUp, thread);
    }

    private void caughtUp(@Nullable Long revision, @Nullable Throwable failure) {
        if (closed) {
            return;
        }
        if (failure != null) {
            say("meta group", "no answer from its leader yet: no new stream is started here");
            thread.schedule(this::catchUp, TICK_MILLIS, TimeUnit.MILLISECONDS);
            return;
        }
        upToDate = true;
        run();
    }

    /** Queues a run after the pending images, so that one run covers them all. */
    private void runSoon() {
        if (!isRunDue && !closed) {
            isRunDue = true;
            thread.execute(() -> {
                isRunDue = false;
                run();
            });
        }
    }

    private void run() {
        if (closed) {
            return;
        }
        try {
            situation().map(GroupPlan::steps).ifPresent(steps -> steps.forEach(this::take));
        } catch (RuntimeException e) {
            LOG.error("reconciling failed", e);
        }
    }

    private Optional<PlanInput> situation() {
        return meta.group().map(group -> {
            Set<GroupId> onDisk = new HashSet<>(host.onDisk());
            onDisk.remove(group.id());
            Set<String> live = new HashSet<>(link.connected());
            live.add(host.self().node());
            boolean leads = group.leadership().isLeader();
            List<GroupStatus.Member> members = leads ? group.status().members() : List.of();
            return new PlanInput(
                    meta.image(),
                    upToDate,
                    host.self(),
                    Set.copyOf(running),
                    onDisk,
                    host.damaged().keySet(),
                    led(),
                    whole(),
                    live,
                    link.leaving(),
                    meta.policy(),
                    PlanInput.MetaMembers.of(group.id(), leads, members));
        });
    }

    private Map<GroupId, List<Peer>> led() {
        Map<GroupId, List<Peer>> led = new HashMap<>();
        running.forEach(group -> host.committedMembers(group).ifPresent(members -> led.put(group, members)));
        return led;
    }

    /** The groups led by this node whose stream has just left another group and whose members have all started. */
    private Set<GroupId> whole() {
        Set<GroupId> whole = new HashSet<>();
        for (StreamAssignment stream : meta.image().streams().unsettled()) {
            if (stream.replicas().former() != null && isWhole(stream)) {
                whole.add(stream.group());
            }
        }
        return whole;
    }

    private boolean isWhole(StreamAssignment stream) {
        Group<?, ?> group =
                running.contains(stream.group()) ? host.find(stream.group()).orElse(null) : null;
        if (group == null || !group.leadership().isLeader()) {
            return false;
        }
        GroupStatus status = group.status();
        // A member that lags by more entries than exist has none, and may not have started.
        return status.members().stream().allMatch(member -> member.lag() <= status.commitIndex());
    }

    private void take(Step step) {
        if (step instanceof Step.Start start) {
            begin(start.stream().group(), () -> start(start));
        } else if (step instanceof Step.Stop stop) {
            begin(stop.group(), () -> stop(stop.group()));
        } else if (step instanceof Step.Destroy destroy) {
            begin(destroy.group(), () -> destroy(destroy));
        } else if (step instanceof Step.Report report) {
            // Keyed by group, because a start in flight would otherwise leave its data behind.
            begin(report.group(), () -> report(report.stream()));
        } else if (step instanceof Step.Drop drop) {
            begin(drop.stream().id(), () -> drop(drop.stream()));
        } else if (step instanceof Step.Release release) {
            release(release);
        } else if (step instanceof Step.ReportSettled report) {
            begin(report, () -> submit(new MetaCommand.ReportSettled(report.stream())));
        } else if (step instanceof Step.KeepUnknown unknown) {
            say(unknown.group(), "its data is kept: the meta group knows neither the group nor its deletion");
        } else if (step instanceof Step.ReportDamaged damage) {
            begin(damage.stream().group(), () -> reportDamaged(damage.stream()));
        } else if (step instanceof Step.WarnDamaged damage) {
            say(damage.stream().group(), damageOf(damage.stream()) + " and isn't repaired: " + damage.reason());
        } else if (step instanceof Step.Leave leave) {
            begin(leave.stream().group(), () -> leave(leave.stream()));
        } else if (step instanceof Step.AdvanceRecovery advance) {
            begin(
                    new MembersOf(advance.stream().group()),
                    () -> onceProved(advance, advance.stream(), () -> advance(advance.stream(), advance.peer())));
        } else if (step instanceof Step.ReportHalted halt) {
            StreamAssignment stream = halt.stream();
            MetaCommand report =
                    new MetaCommand.ReportHalted(stream.id(), stream.replicas().revision());
            begin(new MembersOf(stream.group()), () -> onceProved(halt, stream, () -> submit(report)));
        } else if (step instanceof Step.ReportApplied report) {
            begin(new ReleasedBy(report.stream()), () -> reportApplied(report));
        } else if (step instanceof Step.WarnLost lost) {
            say(lost.stream().id(), lossOf(lost.stream()));
        } else if (step instanceof Step.ChangeMembers change) {
            begin(new MembersOf(change.group()), () -> changeMembers(change));
        } else if (step instanceof Step.PlaceAgain place) {
            StreamAssignment stream = place.stream();
            begin(
                    new PlaceOf(stream.id()),
                    () -> submit(new MetaCommand.PlaceStream(stream.id(), null, GroupPlan.REPLACE_LOST)));
        } else if (step instanceof Step.TransferLeadership handOver) {
            begin(
                    new MembersOf(handOver.group()),
                    () -> meta.handOvers().begin(handOver.group(), handOver.successor()));
        } else if (step instanceof Step.RecordKind record) {
            begin(record.node(), () -> submit(new MetaCommand.PutNode(record.node())));
        } else if (step instanceof Step.RaiseFeatureLevel raise) {
            begin(
                    raise,
                    () -> submit(new MetaCommand.RaiseFeatureLevel(raise.level()))
                            .thenRun(() -> LOG.info("the cluster has feature level {} now", raise.level())));
        }
    }

    private void begin(Object subject, Supplier<CompletableFuture<?>> action) {
        if (!inFlight.add(subject)) {
            return;
        }
        CompletableFuture<?> begun;
        try {
            begun = action.get();
        } catch (RuntimeException e) {
            begun = CompletableFuture.failedFuture(e);
        }
        begun.whenCompleteAsync((result, failure) -> ended(subject, failure), thread);
    }

    private void ended(Object subject, @Nullable Throwable failure) {
        inFlight.remove(subject);
        if (failure == null) {
            said.remove(subject);
            run();
        } else {
            say(subject, "will be tried again: " + failure); // by the next tick
        }
    }

    /**
     * Makes the former group release the stream. Once is enough: the entry is then committed, whichever node leads that
     * group next.
     */
    private void release(Step.Release release) {
        released.removeIf(id -> meta.image().stream(id)
                .filter(stream -> stream.replicas().former() != null)
                .isEmpty());
        StreamId id = release.stream().id();
        if (!released.contains(id)) {
            begin(
                    release,
                    () -> streams.release(release.former(), release.stream().number())
                            .thenRunAsync(() -> released.add(id), thread));
        }
    }

    private CompletableFuture<Void> start(Step.Start start) {
        return host(streams.specFor(start.stream(), start.initialMembers()))
                .thenAcceptAsync(
                        group -> {
                            running.add(start.stream().group());
                            LOG.info(
                                    "hosting group={} stream={} number={}",
                                    group.id(),
                                    start.stream().config().name(),
                                    start.stream().number());
                            streams.started(start.stream(), group);
                        },
                        thread);
    }

    private <C extends Command, R, E> CompletableFuture<Group<C, R>> host(GroupSpec<C, R, E> spec) {
        return host.start(spec);
    }

    private CompletableFuture<Void> stop(GroupId group) {
        streams.stopped(group);
        running.remove(group);
        return host.stop(group);
    }

    private CompletableFuture<?> destroy(Step.Destroy destroy) {
        if (running.remove(destroy.group())) {
            streams.stopped(destroy.group());
        }
        return host.destroy(destroy.group()).thenCompose(durable -> {
            LOG.info(
                    "destroyed group={} stream={}",
                    destroy.group(),
                    destroy.stream().value());
            return report(destroy.stream());
        });
    }

    private CompletableFuture<?> drop(Tombstone stream) {
        return streams.drop(stream.group(), stream.number())
                .thenComposeAsync(committed -> submit(new MetaCommand.ReportDropped(stream.id())), thread);
    }

    private CompletableFuture<MetaReply> report(StreamId stream) {
        return submit(new MetaCommand.ReportDestroyed(stream, host.self()));
    }

    private CompletableFuture<MetaReply> reportDamaged(StreamAssignment stream) {
        String damage = damageOf(stream);
        return submit(new MetaCommand.ReportDamaged(
                        stream.id(), host.self(), stream.replicas().revision()))
                .handle((reply, failure) -> {
                    if (failure != null) {
                        throw new IllegalStateException(damage + " and isn't repaired: " + failure.getMessage());
                    }
                    LOG.warn("{} and will be restored from the other replicas", damage);
                    return reply;
                });
    }

    /** The wait for the log is cancelled if the leader steps down; the next leader's node plans the same step. */
    private CompletableFuture<MetaReply> reportApplied(Step.ReportApplied report) {
        return streams.applied(report.number(), report.wantedRevision())
                .thenComposeAsync(
                        applied -> submit(new MetaCommand.ReportApplied(report.stream(), report.wantedRevision())),
                        thread);
    }

    private String damageOf(StreamAssignment stream) {
        return "stream " + stream.config().name() + " is damaged here ("
                + host.damaged().getOrDefault(stream.group(), "its copy is gone") + ")";
    }

    private CompletableFuture<MetaReply> leave(StreamAssignment stream) {
        LOG.info(
                "dropping this node's former replica of stream {}",
                stream.config().name());
        return host.leave(stream.group()).thenCompose(durable -> advance(stream, host.self()));
    }

    /** Proves leadership with a read before reporting, because a deposed leader doesn't know the current members. */
    private CompletableFuture<?> onceProved(
            Step step, StreamAssignment stream, Supplier<CompletableFuture<MetaReply>> report) {
        Group<?, ?> group = host.find(stream.group())
                .orElseThrow(() -> new IllegalStateException("the group isn't running here any more"));
        return group.read()
                .thenComposeAsync(
                        view -> {
                            view.close();
                            return isStillWanted(step) ? report.get() : CompletableFuture.completedFuture(null);
                        },
                        thread);
    }

    private CompletableFuture<MetaReply> advance(StreamAssignment stream, PeerId peer) {
        LOG.info(
                "repair of stream {} on {} gets on: {} is done",
                stream.config().name(),
                peer,
                stream.replicas().recovery().get(peer));
        return submit(new MetaCommand.AdvanceRecovery(
                stream.id(), peer, stream.replicas().revision()));
    }

    /** Treats a rejection as a failure, which is logged and retried on the next tick. */
    private CompletableFuture<MetaReply> submit(MetaCommand command) {
        return meta.submit(command).thenApply(reply -> {
            if (reply instanceof MetaReply.Refused refused) {
                throw new IllegalStateException("refused: " + refused.reason().description());
            }
            return reply;
        });
    }

    /**
     * Changes members only from an image that has caught up with the meta leader's within the group's current term. An
     * older image would undo later changes.
     */
    private CompletableFuture<Void> changeMembers(Step.ChangeMembers change) {
        long term = termOf(change.group());
        return meta.caughtUp()
                .thenComposeAsync(
                        revision -> termOf(change.group()) == term && isStillWanted(change)
                                ? changeNow(change)
                                : CompletableFuture.completedFuture(null),
                        thread);
    }

    private long termOf(GroupId group) {
        return host.find(group).map(member -> member.leadership().term()).orElse(-1L);
    }

    private boolean isStillWanted(Step change) {
        return situation().map(GroupPlan::steps).orElse(List.of()).contains(change);
    }

    private CompletableFuture<Void> changeNow(Step.ChangeMembers change) {
        LOG.info(
                "changing members group={} from={} to={}",
                change.group(),
                names(change.expected()),
                names(change.wanted()));
        return host.changeMembers(change.group(), change.expected(), change.wanted());
    }

    private static String lossOf(StreamAssignment stream) {
        List<PeerId> left = stream.peers().stream()
                .filter(peer -> !stream.replicas().isRecovering(peer))
                .toList();
        return "stream " + stream.config().name()
                + " has lost a majority of its copies; it stays down until it is recovered (tidemark recover), and what is left is kept: "
                + left;
    }

    private static List<String> names(List<Peer> peers) {
        List<String> names = new ArrayList<>();
        peers.forEach(peer -> names.add(peer.kind() == Peer.Kind.VOTER ? "" + peer.id() : peer.id() + "(listens)"));
        return names;
    }

    /**
     * The in-flight key for a group's membership changes, which run one at a time, independently of the group's other
     * steps.
     */
    private record MembersOf(GroupId group) {}

    /** The in-flight key for a stream's placement, independent of its group's other steps. */
    private record PlaceOf(StreamId stream) {}

    /** The in-flight key for the report of a stream's released subjects, independent of its group's other steps. */
    private record ReleasedBy(StreamId stream) {}

    /** Logs once per subject and text, so that the tick doesn't repeat the message. */
    private void say(Object subject, String text) {
        if (!text.equals(said.put(subject, text))) {
            LOG.warn("{}: {}", subject, text);
        }
    }
}
