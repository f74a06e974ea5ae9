package io.tidemark.stream.leader;

import static io.tidemark.stream.leader.LeaderHarness.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.View;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.FrameOperation.Erase;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import io.tidemark.stream.command.StreamReply.MessageOutcome;
import io.tidemark.stream.command.StreamRequest.Ack.AckKind;
import io.tidemark.stream.command.StreamRequest.PullSpec;
import io.tidemark.stream.command.StreamResponse.ConsumerStatus;
import io.tidemark.stream.leader.ReferenceStream.Draft;
import io.tidemark.stream.model.StreamState;
import io.tidemark.stream.model.config.ChainRules;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.ConsumerConfig.Start;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfig.StreamLimits;
import io.tidemark.stream.model.message.ChainHead;
import io.tidemark.stream.model.message.ChainLink;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.read.StreamReader;
import io.tidemark.stream.state.table.ChainRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Applies the same steps to a stream and to its {@link ReferenceStream}, and compares everything observable. */
final class ModelRun {
    private static final long ACK_WAIT_NANOS = 7 * SECOND + SECOND / 100;
    private static final Long[] BACKOFF = {2 * SECOND + SECOND / 50, 4 * SECOND + SECOND / 70};

    /** The timing of consecutive steps. */
    enum Pace {
        /** Some time passes between steps. */
        SLOW,
        /**
         * All at the same instant, so that deliveries are prefetched. Delivery numbers aren't compared, because they
         * can differ if prefetched messages are removed.
         */
        QUICK
    }

    final ReferenceStream model;
    private final LeaderHarness stream;
    private final Pace pace;
    private int pulls;

    ModelRun(StreamConfig config, Pace pace) {
        this.pace = pace;
        stream = new LeaderHarness(config);
        model = new ReferenceStream(config, stream.nowNanos);
    }

    void take(ModelStep step) {
        if (pace == Pace.SLOW) {
            stream.pass(SECOND);
            model.advance(stream.nowNanos);
        }
        step.happenTo(this);
        stream.settle();
        model.advance(stream.nowNanos);
        compare();
    }

    // ---- steps

    void publish(List<Draft> drafts) {
        MessageBlock.Builder block = new MessageBlock.Builder(256);
        drafts.forEach(draft -> block.add(Bytes.utf8(draft.subject()), draft.headers(), Bytes.utf8(draft.subject())));
        FrameOutcome.Appended outcome = (FrameOutcome.Appended) outcome(new FrameOperation.Append(block.build()));
        List<String> expected = drafts.stream().map(model::publish).toList();
        assertThat(told(outcome, drafts.size())).as("what publishers are told").isEqualTo(expected);
    }

    private FrameOutcome outcome(FrameOperation operation) {
        CompletableFuture<FrameOutcome> outcome = stream.operate(operation);
        stream.settle();
        return outcome.join();
    }

    private static List<String> told(FrameOutcome.Appended outcome, int messages) {
        List<String> told = new ArrayList<>();
        long next = outcome.firstSequence();
        for (int i = 0; i < messages; i++) {
            int index = i;
            MessageOutcome exception = outcome.exceptions().stream()
                    .filter(each -> each.index() == index)
                    .findFirst()
                    .orElse(null);
            told.add(exception == null ? "stored " + next++ : told(exception));
        }
        return told;
    }

    private static String told(MessageOutcome exception) {
        if (exception instanceof MessageOutcome.Duplicate duplicate) {
            return "duplicate of " + duplicate.sequence();
        }
        if (exception instanceof MessageOutcome.NotStored refused) {
            return refused.reason().error().name();
        }
        if (exception instanceof MessageOutcome.Committed committed) {
            return "committed " + committed.count() + " up to " + committed.lastSequence();
        }
        return exception instanceof MessageOutcome.Staged ? "staged" : exception.toString();
    }

    void purge(String filter, long before, long keep) {
        long purged = 0;
        FrameOperation.Purge next = FrameOperation.Purge.inSteps(filter, before, keep);
        if (ChainRules.isChained(model.config) && !filter.isEmpty() && !filter.equals(">")) {
            assertThat(outcome(next)).isInstanceOf(FrameOutcome.Declined.class);
            return;
        }
        while (next != null) {
            FrameOutcome.Purged part = (FrameOutcome.Purged) outcome(next);
            purged += part.count();
            next = part.rest();
        }
        assertThat(purged).as("purged").isEqualTo(model.purge(filter, before, keep));
    }

    void delete(int pick) {
        List<Long> there = List.copyOf(model.messages.keySet());
        if (!there.isEmpty()) {
            long sequence = there.get(pick % there.size());
            if (ChainRules.isChained(model.config) && sequence != there.get(0)) {
                assertThat(outcome(new FrameOperation.Delete(sequence, Erase.UNLINK)))
                        .isInstanceOf(FrameOutcome.Declined.class);
                return;
            }
            assertThat(outcome(new FrameOperation.Delete(sequence, Erase.UNLINK)))
                    .isInstanceOf(FrameOutcome.Deleted.class);
            model.delete(sequence);
        }
    }

    void limit(int messages, int perSubject, long ageNanos) {
        StreamLimits limits = model.config.limits();
        StreamConfig changed = model.config.withLimits(new StreamLimits(
                -1, messages, -1, ageNanos, perSubject, -1, limits.discard(), limits.discardNewPerSubject()));
        configure(changed);
    }

    void configure(StreamConfig changed) {
        stream.configure(changed);
        model.configure(changed);
    }

    void putConsumer(ModelStep.PutConsumer step) {
        ReferenceConsumer known = model.consumers.get(step.name());
        TestConfigs.Draft draft = TestConfigs.pull(step.name())
                .acks(step.acks())
                .from(new Start(step.from(), 0, 0))
                .ackWait(ACK_WAIT_NANOS)
                .maxWaiting(3)
                .maxDeliver(step.maxDeliver())
                .maxAckPending(step.maxAckPending())
                .backoff(step.hasBackoff() ? BACKOFF : new Long[0]);
        if (known != null) {
            // The ack policy and the start can't be changed, and the filter isn't changed here.
            draft.acks(known.config.ackPolicy())
                    .from(known.config.start())
                    .filter(known.config.filterSubjects().toArray(new String[0]));
        } else if (!step.filter().isEmpty()) {
            draft.filter(step.filter());
        }
        put(draft.build());
    }

    private void put(ConsumerConfig config) {
        stream.consumer(config);
        model.consumer(config);
    }

    void removeConsumer(String name) {
        stream.removeConsumer(name);
        model.removeConsumer(name);
    }

    void pause(String name, long nanos) {
        ReferenceConsumer consumer = model.consumers.get(name);
        if (consumer != null) {
            put(consumer.config.paused(LeaderHarness.EPOCH + stream.nowNanos + nanos));
        }
    }

    void reset(String name, long sequence) {
        ReferenceConsumer consumer = model.consumers.get(name);
        if (consumer != null && consumer.config.start().policy() == ConsumerConfig.DeliverPolicy.ALL) {
            recordPositions();
            outcome(new FrameOperation.ResetConsumer(name, sequence));
            consumer.reset(sequence);
        }
    }

    /**
     * The position of a consumer without acks is recorded once a second; before that, its messages would be
     * redelivered. It may get more messages during that second, such as the marker of an expiring message.
     */
    private void recordPositions() {
        List<Long> before;
        do {
            before = positionsWithoutAcks();
            stream.pass(SECOND);
            model.advance(stream.nowNanos);
        } while (!before.equals(positionsWithoutAcks()));
    }

    private List<Long> positionsWithoutAcks() {
        return model.consumers.values().stream()
                .filter(consumer -> consumer.config.ackPolicy() == ConsumerConfig.AckPolicy.NONE)
                .map(consumer -> consumer.deliveredStream)
                .toList();
    }

    void pull(String name, PullSpec spec) {
        ReferenceConsumer consumer = model.consumers.get(name);
        String inbox = name + "/" + ++pulls;
        if (consumer != null) {
            stream.pull(name, inbox, spec);
            consumer.pull(inbox, spec);
        }
    }

    void ack(String name, AckKind kind, int pick, long delayNanos, String reply) {
        ReferenceConsumer consumer = model.consumers.get(name);
        ReferenceConsumer.Pending picked = consumer == null ? null : consumer.pick(pick);
        if (consumer != null && picked != null) {
            stream.ack(name, kind, picked.sequence, delayNanos, reply);
            consumer.ack(kind, picked.sequence, delayNanos, reply);
        }
    }

    void pass(long nanos) {
        stream.pass(nanos);
    }

    void loseLeader(boolean restarts) {
        recordPositions();
        if (restarts) {
            stream.restart();
        } else {
            stream.changeLeader();
            stream.settle();
        }
        model.consumers.values().forEach(consumer -> consumer.changeLeader("409 Leadership Change"));
    }

    // ---- observable state

    private void compare() {
        assertThat(seen(sent())).as("what clients get").isEqualTo(seen(model.sent));
        model.sent.clear();
        assertThat(take(stream.advisories)).as("advisories").isEqualTo(take(model.advisories));
        try (View view = stream.group.localView()) {
            StreamReader reader = new StreamReader(view, LeaderHarness.STREAM);
            StreamState state = reader.state();
            if (ChainRules.isChained(model.config)) {
                compareChain(view);
            }
            assertThat(stream.stored()).as("messages").isEqualTo(List.copyOf(model.messages.keySet()));
            assertThat(state.messages()).as("count").isEqualTo(model.messages.size());
            assertThat(state.firstSequence()).as("first sequence").isEqualTo(model.firstSequence());
            assertThat(state.lastSequence()).as("last sequence").isEqualTo(model.lastSequence);
            TreeMap<String, Long> counts = new TreeMap<>();
            model.messages.values().forEach(each -> counts.merge(each.subject(), 1L, Long::sum));
            assertThat(reader.subjectCounts(SubjectFilter.ALL, 0, Integer.MAX_VALUE)
                            .counts())
                    .as("subjects")
                    .isEqualTo(counts);
        }
        model.consumers.forEach((name, consumer) -> assertThat(seen(shown(stream.status(name))))
                .as("state of " + name)
                .isEqualTo(seen(shown(consumer))));
    }

    /** Omits the numbers if the pace is quick. */
    private String seen(Object what) {
        String text = what.toString();
        return pace == Pace.SLOW
                ? text
                : text.replaceAll(", number [0-9]+", "").replaceAll("delivered [0-9/]+, floor [0-9/]+, ", "");
    }

    private TreeMap<String, List<String>> sent() {
        TreeMap<String, List<String>> sent = new TreeMap<>();
        for (RecordingOutbox.Sent each : stream.outbox.take()) {
            sent.computeIfAbsent(each.to(), inbox -> new ArrayList<>()).add(line(each));
            if (each.reply().startsWith("$JS.ACK")) {
                sent.computeIfAbsent(each.token(3), consumer -> new ArrayList<>())
                        .add(line(each));
            }
        }
        return sent;
    }

    private static String line(RecordingOutbox.Sent sent) {
        if (sent.isStatus()) {
            int left = sent.headers().indexOf("Nats-Pending-Messages: ");
            return sent + (left < 0 ? "" : ", " + sent.headers().substring(left).split("[ \r]")[1] + " left");
        }
        return sent.reply().startsWith("$JS.ACK")
                ? sent + ", number " + sent.token(6) + ", " + sent.token(8) + " left"
                : sent.toString();
    }

    private static List<String> take(List<String> lines) {
        List<String> taken = lines.stream().sorted().toList();
        lines.clear();
        return taken;
    }

    private static String shown(ConsumerStatus status) {
        return shown(
                status.deliveredConsumerSequence(),
                status.deliveredStreamSequence(),
                status.floorConsumerSequence(),
                status.floorStreamSequence(),
                status.numAckPending(),
                status.numRedelivered(),
                status.numWaiting(),
                status.numPending());
    }

    private static String shown(ReferenceConsumer consumer) {
        return shown(
                consumer.deliveredConsumer,
                consumer.deliveredStream,
                consumer.floorConsumer,
                consumer.floorStream,
                consumer.pending.size(),
                consumer.numRedelivered(),
                consumer.numWaiting(),
                consumer.numPending());
    }

    private static String shown(long... numbers) {
        return String.format(
                "delivered %d/%d, floor %d/%d, ack pending %d, redelivered %d, waiting %d, pending %d",
                java.util.Arrays.stream(numbers).boxed().toArray());
    }

    private void compareChain(View view) {
        ChainHead last = null;
        for (long sequence : model.messages.keySet()) {
            StoredMessage message = Objects.requireNonNull(new StreamReader(view, LeaderHarness.STREAM).find(sequence));
            ChainLink link = Objects.requireNonNull(ChainLink.of(message.headers()));
            assertThat(link.compute(sequence, message.timeNanos(), Bytes.utf8(message.subject()), message.payload()))
                    .isEqualTo(link.hash());
            if (last != null && last.sequence() == sequence - 1) {
                assertThat(link.previous()).as("link of " + sequence).isEqualTo(last.hash());
            }
            last = new ChainHead(sequence, link.hash());
        }
        if (last != null && last.sequence() == model.lastSequence) {
            assertThat(ChainRow.read(view, LeaderHarness.STREAM)).isEqualTo(last);
        }
    }
}
