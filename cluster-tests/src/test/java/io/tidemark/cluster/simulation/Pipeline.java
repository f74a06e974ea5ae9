package io.tidemark.cluster.simulation;

import static io.tidemark.cluster.simulation.Timeline.MILLISECOND;
import static io.tidemark.cluster.simulation.Timeline.SECOND;

import io.tidemark.meta.MetaClient;
import io.tidemark.meta.MetaGroup;
import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.ProposerId;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import io.tidemark.stream.command.StreamReply.MessageOutcome;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.model.config.ChainRules;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamOrigins;
import io.tidemark.stream.model.config.StreamSource;
import io.tidemark.stream.model.message.MessageBlock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Messages that pass from stream to stream while nodes fail and the streams are resized. They are published in atomic batches;
 * one stream mirrors them, one has them as a source, and one gets them as dead letters of a consumer that never acks.
 * All but the mirror are tamper-evident, so each of these paths extends a hash chain.
 */
final class Pipeline implements ClusterSimulation.Workload {
    static final Simulation.Kind KIND = new ClusterSimulation.Of("pipeline", Fault.LIKELY, Pipeline::new);

    private static final String ACCOUNT = "ACC";
    private static final String CONSUMER = "careless";
    private static final String INBOX = "inbox";
    private static final int BATCH = 3;
    private static final int WINDOW = 8;
    private static final Map<String, String> CHAINED = Map.of(ChainRules.KEY, "sha256");
    private static final StreamSource FROM = new StreamSource("ORIGIN", 0, 0, "", List.of());
    private static final StreamConfig ORIGIN = SimulatedConfigs.stream("ORIGIN", 3)
            .withMetadata(CHAINED)
            .withPermissions(new StreamConfig.StreamPermissions(false, false, false, false, false, false, false, true));
    private static final StreamConfig MIRROR =
            SimulatedConfigs.stream("MIRROR", 3, List.of()).withOrigins(new StreamOrigins(FROM, List.of()));
    private static final StreamConfig SOURCED = SimulatedConfigs.stream("SOURCED", 3)
            .withMetadata(CHAINED)
            .withOrigins(new StreamOrigins(null, List.of(FROM)));
    private static final StreamConfig DEAD = SimulatedConfigs.stream("DEAD", 3).withMetadata(CHAINED);
    static final List<StreamConfig> STREAMS = List.of(ORIGIN, MIRROR, SOURCED, DEAD);

    private final ClusterSimulation simulation;
    private final Timeline timeline;
    private final ClientLink link;
    private final Set<Integer> committed = new TreeSet<>();
    private int frames;
    private boolean hasPublished;

    private Pipeline(ClusterSimulation simulation) {
        this.simulation = simulation;
        timeline = simulation.timeline;
        link = simulation.link(SimulatedCluster.NODES);
        simulation.outbox.listen(INBOX);
        timeline.after(SECOND, this::setUp);
    }

    /** Creates the first missing stream or consumer, and repeats until all exist. */
    private void setUp() {
        MetaImage image = simulation.invariants.image();
        Optional<StreamConfig> missing = STREAMS.stream()
                .filter(config -> image.stream(ACCOUNT, config.name()).isEmpty())
                .findFirst();
        if (missing.isPresent()) {
            gateway().ifPresent(meta -> meta.createStream(ACCOUNT, missing.get(), -1));
        } else if (assigned(ORIGIN).consumers().isEmpty()) {
            ConsumerConfig careless = SimulatedConfigs.withMaxDeliver(
                            SimulatedConfigs.withAckWait(SimulatedConfigs.durable(CONSUMER), SECOND / 4), 2)
                    .withMetadata(Map.of("tidemark.dead-letters", DEAD.name()));
            gateway()
                    .ifPresent(meta -> meta.putConsumer(
                            ACCOUNT, ORIGIN.name(), careless, MetaCommand.PutConsumer.Action.CREATE, -1));
        } else {
            publish();
            pull();
            resizeLater();
            return;
        }
        timeline.after(200 * MILLISECOND, this::setUp);
    }

    private Optional<MetaClient> gateway() {
        return Optional.ofNullable(simulation
                        .members
                        .get(timeline.below(SimulatedCluster.NODES))
                        .meta())
                .map(MetaGroup::client);
    }

    private StreamAssignment assigned(StreamConfig config) {
        return simulation.invariants.image().stream(ACCOUNT, config.name()).orElseThrow();
    }

    private void resizeLater() {
        timeline.after(timeline.between(SECOND, 5 * SECOND), () -> {
            if (!simulation.isCalm()) {
                StreamConfig resized =
                        STREAMS.get(timeline.below(STREAMS.size())).withReplicas(timeline.chance(50) ? 1 : 3);
                gateway().ifPresent(meta -> meta.updateStream(ACCOUNT, resized));
                resizeLater();
            }
        });
    }

    private void pull() {
        StreamRequest.PullSpec spec =
                new StreamRequest.PullSpec(100, SECOND, false, 0, 0, StreamRequest.PriorityFields.NONE, "");
        link.ask(
                new StreamRequest.Pull(assigned(ORIGIN).number(), CONSUMER, INBOX, spec),
                response -> timeline.after(SECOND / 2, this::pull));
    }

    /**
     * Sends the next message of a batch in its own frame, and retries until the frame is applied. The last batch may
     * stay open.
     */
    private void publish() {
        int batch = frames / BATCH;
        int place = frames % BATCH + 1;
        String headers = "NATS/1.0\r\nNats-Batch-Id: b" + batch + "\r\nNats-Batch-Sequence: " + place
                + (place == BATCH ? "\r\nNats-Batch-Commit: 1" : "") + "\r\n\r\n";
        String payload = payload(batch, place);
        STREAMS.forEach(
                stream -> simulation.invariants.publishSent(assigned(stream).number(), payload));
        MessageBlock block = new MessageBlock.Builder(128)
                .add(Bytes.utf8("origin.x"), Bytes.utf8(headers), Bytes.utf8(payload))
                .build();
        StreamCommand.Frame frame = new StreamCommand.Frame(
                new ProposerId(link.address(), 0, 1),
                frames + 1,
                WINDOW,
                Long.MAX_VALUE,
                new FrameOperation.Append(block));
        link.ask(new StreamRequest.Submit(assigned(ORIGIN).number(), frame), response -> {
            if (response instanceof StreamResponse.Replied replied
                    && replied.reply() instanceof StreamReply.FrameApplied applied) {
                frames++;
                if (place == BATCH && isAccepted(applied.outcome())) {
                    committed.add(batch);
                }
                hasPublished = simulation.isCalm() && !committed.isEmpty();
            }
            if (!hasPublished) {
                timeline.after(timeline.between(5 * MILLISECOND, 150 * MILLISECOND), this::publish);
            }
        });
    }

    private static boolean isAccepted(FrameOutcome outcome) {
        return outcome instanceof FrameOutcome.Appended appended
                && appended.exceptions().stream().noneMatch(MessageOutcome.NotStored.class::isInstance);
    }

    private static String payload(int batch, int place) {
        return String.format("%04d.%d", batch, place);
    }

    @Override
    public @Nullable String unsettled() {
        if (!hasPublished) {
            return "PublishersAreAnswered: frame " + (frames + 1);
        }
        List<String> expected = committed.stream()
                .flatMap(batch -> IntStream.rangeClosed(1, BATCH).mapToObj(place -> payload(batch, place)))
                .toList();
        return Stream.of(
                        Map.entry("BatchesAreStoredWholeOrNot", held(ORIGIN)),
                        Map.entry("AMirrorEqualsItsOrigin", held(MIRROR)),
                        Map.entry("ASourceIsCopiedOnce", held(SOURCED)),
                        Map.entry(
                                "DeadLettersArriveOnce",
                                held(DEAD).stream().sorted().toList()))
                .filter(stream -> !stream.getValue().equals(expected))
                .map(stream -> stream.getKey() + ": " + stream.getValue() + " for " + expected)
                .findFirst()
                .orElse(null);
    }

    private List<String> held(StreamConfig config) {
        return simulation.invariants.messages(assigned(config)).stream()
                .map(message -> message.payload().utf8())
                .toList();
    }
}
