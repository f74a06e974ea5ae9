package io.tidemark.stream.leader;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.GroupListener;
import io.tidemark.raft.GroupSpec;
import io.tidemark.raft.Outcome;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.Position;
import io.tidemark.raft.local.LocalGroup;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.View;
import io.tidemark.storage.WriteBatch;
import io.tidemark.storage.memory.MemoryStore;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.ProposerId;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamRequest.Ack;
import io.tidemark.stream.command.StreamRequest.Ack.AckKind;
import io.tidemark.stream.command.StreamRequest.PullSpec;
import io.tidemark.stream.command.StreamResponse.ConsumerStatus;
import io.tidemark.stream.leader.context.BlockCache;
import io.tidemark.stream.leader.context.LeaderLog;
import io.tidemark.stream.leader.desired.DesiredStream;
import io.tidemark.stream.leader.sourcing.SourceReader;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.model.config.DesiredConsumers;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.state.Proposals;
import io.tidemark.stream.state.StreamStateMachine;
import io.tidemark.stream.state.consumer.ConsumerReader;
import io.tidemark.stream.state.read.StreamReader;
import io.tidemark.stream.state.table.StreamTables;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One stream in a single-member group, its leader, and a clock that the test advances. */
public final class LeaderHarness {
    public static final int STREAM = 7;
    public static final long SECOND = 1_000_000_000L;
    public static final long EPOCH = 1_700_000_000L * SECOND;
    private static final int MAX_ROUNDS = 10_000;
    private static final PullSpec ONE = new PullSpec(1, 0, false, 0, 0, StreamRequest.PriorityFields.NONE, "");

    public final RecordingOutbox outbox = new RecordingOutbox();
    public final List<String> advisories = new ArrayList<>();
    final List<String> inactive = new ArrayList<>();
    public final BlockCache blocks = new BlockCache(1 << 20);
    public LocalGroup<StreamEntry, StreamReply, StreamEffect> group;
    public long nowNanos = 1000 * SECOND;
    /** How many views of the store the leader has opened. */
    public int views;

    /** The offset of the wall clock. */
    long clockOffsetNanos;

    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private DesiredConsumers consumers = DesiredConsumers.NONE;
    private final MemoryStore store = new MemoryStore();
    private StreamConfig config;
    private SourceReader origins = SourceReader.NONE;
    /** Receives the dead letters. */
    OtherStreams others =
            (account, name, command, then) -> then.accept(null, new IllegalStateException("no other streams"));

    private @Nullable StreamLeader leader;
    private long revision;
    private long givenUpAt;
    private long frame;

    public LeaderHarness(StreamConfig config) {
        this.config = config;
        group = startGroup();
        want();
        settle();
    }

    private LocalGroup<StreamEntry, StreamReply, StreamEffect> startGroup() {
        return LocalGroup.startManual(
                new GroupSpec<>(
                        new GroupId(new UUID(1, 2)), "test", List.of(), new StreamStateMachine(), new Listener()),
                store,
                () -> EPOCH + nowNanos + clockOffsetNanos);
    }

    /** Restarts the process; only the stored state survives. */
    void restart() {
        group.stepDown();
        run();
        group.close();
        group = startGroup();
        want();
        settle();
    }

    /** Halts the stream: the subject index is lost, and a delete detects that. */
    public void failAnEntry() {
        publish("s.a");
        GroupStore content = store.open(group.id().toString());
        WriteBatch batch = content.batch();
        batch.deleteRange(StreamTables.SUBJECTS, Bytes.EMPTY, null);
        content.write(batch);
        restart();
        operate(new FrameOperation.Delete(1, FrameOperation.Erase.UNLINK));
        settle();
    }

    public void configure(StreamConfig newConfig) {
        config = newConfig;
        want();
        settle();
    }

    /** Like {@link #configure}, but the follow-up entries that the config triggers stay unapplied in the log. */
    void beginToConfigure(StreamConfig newConfig) {
        config = newConfig;
        want();
        applyOne();
    }

    /** Runs the queued tasks and applies one entry; follow-up entries stay unapplied in the log. */
    public void applyOne() {
        run();
        group.applyNext();
        run();
    }

    /** Like {@link #removeConsumer}, without applying the log. */
    void wantNoConsumer(String name) {
        consumers = consumers.without(name);
        want();
    }

    /** Like {@link #consumer}, without applying the log. */
    void wantConsumer(ConsumerConfig consumer) {
        consumers = consumers.with(new DesiredConsumer(consumer.name(), consumer, EPOCH, revision + 1));
        want();
    }

    /** Creates or updates a consumer; its id is its name. */
    public LeaderHarness consumer(ConsumerConfig consumer) {
        wantConsumer(consumer);
        settle();
        return this;
    }

    public void removeConsumer(String name) {
        wantNoConsumer(name);
        settle();
    }

    /** Deletes the consumer while its creation is still in flight in the log. */
    void createAndRemove(ConsumerConfig consumer) {
        wantConsumer(consumer);
        removeConsumer(consumer.name());
    }

    public int storedConsumers() {
        try (View view = group.localView()) {
            return new ConsumerReader(view, STREAM).count();
        }
    }

    /** Simulates that the stream claimed a subject and released it again before its log saw either change. */
    void giveUp() {
        givenUpAt = revision + 2;
        revision += 2;
        want();
        settle();
    }

    /** The highest revision that the log has seen. */
    long appliedRevision() {
        try (View view = group.localView()) {
            return new StreamReader(view, STREAM).metaRevision();
        }
    }

    private void want() {
        revision++;
        DesiredStream desired = new DesiredStream("stream-id", "ACC", config, EPOCH, consumers, givenUpAt, revision);
        tasks.add(() -> leader().desired(desired));
    }

    public StreamLeader leader() {
        if (leader == null) {
            throw new IllegalStateException("nobody leads");
        }
        return leader;
    }

    /** Publishes a message on each subject; its payload is the subject. */
    public void publish(String... subjects) {
        append(subjects);
        settle();
    }

    /** Like {@link #publish}, but the messages stay unapplied in the log. */
    public void append(String... subjects) {
        MessageBlock.Builder block = new MessageBlock.Builder(256);
        for (String subject : subjects) {
            block.add(Bytes.utf8(subject), Bytes.EMPTY, Bytes.utf8(subject));
        }
        operate(new FrameOperation.Append(block.build()));
    }

    /** The outcome completes once the log is applied. */
    public CompletableFuture<FrameOutcome> operate(FrameOperation operation) {
        frame++;
        return propose(new StreamCommand.Frame(new ProposerId(1, 1, 1), frame, 1024, Long.MAX_VALUE, operation))
                .thenApply(reply -> ((StreamReply.FrameApplied) reply).outcome());
    }

    private CompletableFuture<StreamReply> propose(StreamCommand command) {
        return group.propose(Proposals.entry(STREAM, command, () -> EPOCH + nowNanos + clockOffsetNanos));
    }

    public void pull(String consumer, String reply, PullSpec spec) {
        tasks.add(() -> leader().pull(consumer, reply, spec, nowNanos));
        run();
    }

    public void pull(String consumer, String reply, int batch) {
        pull(consumer, reply, pullOf(batch));
    }

    public static PullSpec pullOf(int batch) {
        return new PullSpec(batch, 0, false, 0, 0, StreamRequest.PriorityFields.NONE, "");
    }

    static PullSpec expiring(int batch, long expiresNanos, boolean noWait) {
        return new PullSpec(batch, expiresNanos, noWait, 0, 0, StreamRequest.PriorityFields.NONE, "");
    }

    public void ack(String consumer, AckKind kind, long sequence) {
        ack(consumer, kind, sequence, -1, "");
    }

    /** An ack that isn't buffered. */
    void ack(String consumer, AckKind kind, long sequence, long delayNanos, String reply) {
        tasks.add(() -> {
            leader().acks(consumer, List.of(ackOf(kind, sequence, delayNanos, reply)), nowNanos);
            if (kind == AckKind.ACK) {
                leader().recordHeld(nowNanos, () -> {});
            }
        });
        run();
    }

    /** The client terminates a message with a reason. */
    void terminate(String consumer, long sequence, String reason) {
        Ack ack = new Ack(AckKind.TERMINATE, sequence, sequence, 1, -1, reason, "", null);
        tasks.add(() -> leader().acks(consumer, List.of(ack), nowNanos));
        pass(SECOND / 10);
    }

    /** Responds to a flow control request. */
    public void answer(String consumer, String reply, long lastStream, long lastConsumer) {
        tell(it -> it.flowControl(
                new StreamRequest.FlowControl(STREAM, consumer, reply, lastStream, lastConsumer), nowNanos));
    }

    /** A batch of acks, as from one read of a socket. */
    public void acks(String consumer, long first, long last) {
        List<Ack> acks = new ArrayList<>();
        for (long sequence = first; sequence <= last; sequence++) {
            acks.add(ackOf(AckKind.ACK, sequence, -1, ""));
        }
        tasks.add(() -> leader().acks(consumer, acks, nowNanos));
        run();
    }

    private static Ack ackOf(AckKind kind, long sequence, long delayNanos, String reply) {
        return new Ack(kind, sequence, sequence, 1, delayNanos, "", reply, ONE);
    }

    /** Runs the queued tasks without applying the log. */
    public void run() {
        for (int round = 0; round < MAX_ROUNDS; round++) {
            Runnable task = tasks.poll();
            if (task != null) {
                task.run();
            } else if (leader == null) {
                return;
            } else {
                leader.advance(nowNanos);
                if (leader.nextDeadlineNanos() > nowNanos && tasks.isEmpty()) {
                    return;
                }
            }
        }
        throw new IllegalStateException("never comes to rest");
    }

    /** Runs tasks and applies the log until both are idle. */
    public void settle() {
        for (int round = 0; round < MAX_ROUNDS; round++) {
            run();
            if (!group.applyNext()) {
                return;
            }
        }
        throw new IllegalStateException("never comes to rest");
    }

    /** Advances the clock and fires the timers that fall due. */
    public void pass(long nanos) {
        long end = nowNanos + nanos;
        settle();
        while (leader != null && leader.nextDeadlineNanos() <= end) {
            nowNanos = Math.max(nowNanos, leader.nextDeadlineNanos());
            settle();
        }
        nowNanos = end;
        settle();
    }

    public void tell(Consumer<StreamLeader> what) {
        tasks.add(() -> what.accept(leader()));
        settle();
    }

    /** Prepares the leader for a leadership transfer. */
    void prepareStepDown() {
        tell(retiring -> retiring.prepareStepDown(StepDownReason.SHUTDOWN, nowNanos, () -> {}));
    }

    /** Starts a new term; the new leader knows only the replicated state. */
    public void changeLeader() {
        changeLeader(() -> {});
    }

    /** Starts a new term whose leader receives the desired state only after {@code meanwhile} has run. */
    void changeLeader(Runnable meanwhile) {
        group.stepDown();
        run();
        group.lead();
        meanwhile.run();
        want();
    }

    /** The messages sent since the last call, one per line. */
    public List<String> taken() {
        return outbox.take().stream().map(RecordingOutbox.Sent::toString).collect(Collectors.toList());
    }

    public ConsumerStatus status(String consumer) {
        try (View view = group.localView()) {
            return leader().describe(view, List.of(consumer)).get(0);
        }
    }

    public List<Long> stored() {
        List<Long> stored = new ArrayList<>();
        try (View view = group.localView()) {
            StreamReader reader = new StreamReader(view, STREAM);
            for (long sequence = 1; sequence <= reader.state().lastSequence(); sequence++) {
                if (reader.find(sequence) != null) {
                    stored.add(sequence);
                }
            }
        }
        return stored;
    }

    private final class Listener implements GroupListener<StreamReply, StreamEffect> {
        @Override
        public void applied(Position position, List<Outcome<StreamReply, StreamEffect>> outcomes) {
            tasks.add(() -> outcomes.forEach(outcome -> outcome.effects().forEach(effect -> {
                if (leader != null) {
                    leader.applied(effect, nowNanos);
                }
            })));
        }

        @Override
        public void leading(long term) {
            tasks.add(() -> leader = new StreamLeader(STREAM, new HarnessLog(), ports(), term, nowNanos));
        }

        @Override
        public void following(long term, @Nullable PeerId ignored) {
            tasks.add(() -> {
                leader().stepDown();
                leader = null;
            });
        }

        @Override
        public void replaced() {}

        @Override
        public void failed(Throwable cause) {
            throw new IllegalStateException(cause);
        }
    }

    /** Sets the reader of origin streams; its responses arrive on the leader's thread, a moment later. */
    public void reads(SourceReader reader) {
        origins = (account, copy, source) -> {
            SourceReader.Origin origin = reader.open(account, copy, source);
            return (selector, then) -> tasks.add(() -> origin.read(selector, then));
        };
        changeLeader();
    }

    private StreamLeader.Ports ports() {
        return new StreamLeader.Ports(
                outbox,
                new RecordingAdvisories(advisories),
                () -> nowNanos,
                () -> EPOCH + nowNanos + clockOffsetNanos,
                (account, subject, consumerId) -> () -> {},
                inactive::add,
                blocks,
                origins,
                (account, name, command, then) -> tasks.add(() -> others.propose(account, name, command, then)));
    }

    private final class HarnessLog implements LeaderLog {
        @Override
        public void propose(StreamCommand command, BiConsumer<@Nullable StreamReply, @Nullable Throwable> then) {
            LeaderHarness.this
                    .propose(command)
                    .whenComplete((reply, failure) -> tasks.add(() -> then.accept(reply, failure)));
        }

        @Override
        public View localView() {
            views++;
            return group.localView();
        }
    }
}
