package io.tidemark.meta.state;

import static io.tidemark.meta.Samples.consumer;
import static io.tidemark.meta.Samples.createStream;
import static io.tidemark.meta.Samples.putConsumer;
import static io.tidemark.meta.Samples.stream;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.meta.Samples;
import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.command.MetaCommand.PutConsumer.Action;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.StreamId;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import io.tidemark.stream.model.config.StreamOriginRules;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AssetRulesTest {
    private static final StreamId FIRST = new StreamId("stream-1");

    private final MetaMachineFixture meta = new MetaMachineFixture();

    @BeforeEach
    void found() {
        meta.apply(new MetaCommand.BootstrapCluster("11111111-1111-1111-1111-111111111111", Samples.node("n1")));
    }

    @Test
    void aStreamGetsTheNextNumberAndTheRevisionOfItsChange() {
        assertThat(meta.apply(createStream(1, stream("A", "a.>"), "n1"))).isEqualTo(new MetaReply.Put(2, 1, "", true));
        assertThat(meta.apply(createStream(2, stream("B", "b.>"), "n1"))).isEqualTo(new MetaReply.Put(3, 2, "", true));

        StreamAssignment second = meta.image().stream(2).orElseThrow();
        assertThat(second.config().name()).isEqualTo("B");
        assertThat(second.revision()).isEqualTo(3);
        assertThat(second.createdAtNanos()).isEqualTo(3_000_000);
    }

    @Test
    void numbersAreNeverReused() {
        meta.apply(createStream(1, stream("A", "a"), "n1"));
        meta.apply(new MetaCommand.DeleteStream(FIRST));

        assertThat(meta.apply(createStream(2, stream("A", "a"), "n1"))).isEqualTo(new MetaReply.Put(4, 2, "", true));
    }

    @Test
    void theSameStreamAgainIsNotCreatedAndAnotherIsRefused() {
        meta.apply(createStream(1, stream("A", "a"), "n1"));

        assertThat(meta.apply(createStream(2, stream("A", "a"), "n1"))).isEqualTo(new MetaReply.Put(2, 1, "", false));
        assertThat(meta.refusal(createStream(2, stream("A", "a", "b"), "n1")))
                .isEqualTo(JetStreamApiError.STREAM_NAME_IN_USE);
    }

    @Test
    void aStreamMayBeRestoredBeforeItsDeadLetterStream() {
        meta.apply(createStream(1, stream("A", StreamOriginRules.FILLING_SUBJECTS + "id"), "n1"));
        ConsumerConfig worker = consumer("w").withMetadata(Map.of("tidemark.dead-letters", "DEAD"));

        assertThat(meta.apply(putConsumer(1, "w", worker, Action.CREATE))).isInstanceOf(MetaReply.Put.class);
    }

    @Test
    void aDeadLetterStreamMustExistWhenItIsNamed() {
        meta.apply(createStream(1, stream("A", "a"), "n1"));
        ConsumerConfig worker = consumer("w").withMetadata(Map.of("tidemark.dead-letters", "DEAD"));

        assertThat(meta.refusal(putConsumer(1, "w", worker, Action.CREATE)))
                .isEqualTo(JetStreamApiError.STREAM_INVALID_CONFIG);

        meta.apply(putConsumer(1, "w", consumer("w"), Action.CREATE));
        assertThat(meta.refusal(putConsumer(1, "w", worker, Action.UPDATE)))
                .isEqualTo(JetStreamApiError.STREAM_INVALID_CONFIG);

        meta.apply(createStream(2, stream("DEAD", "dead"), "n1"));
        assertThat(meta.apply(putConsumer(1, "w", worker, Action.UPDATE))).isInstanceOf(MetaReply.Put.class);

        meta.apply(new MetaCommand.DeleteStream(new StreamId("stream-2")));
        assertThat(meta.apply(putConsumer(1, "w", worker, Action.UPDATE)))
                .as("what it was told before isn't asked again")
                .isInstanceOf(MetaReply.Put.class);
    }

    @Test
    void subjectsOfAnAccountDoNotOverlap() {
        meta.apply(createStream(1, stream("A", "a.>"), "n1"));

        assertThat(meta.refusal(createStream(2, stream("B", "*.b"), "n1")))
                .isEqualTo(JetStreamApiError.STREAM_SUBJECT_OVERLAP);
        MetaCommand.CreateStream elsewhere = new MetaCommand.CreateStream(
                new StreamId("stream-3"),
                Samples.group(3),
                createStream(3, stream("B", "b"), "n1").peers(),
                "other",
                stream("B", "*.b"),
                -1,
                null);
        assertThat(meta.apply(elsewhere)).isInstanceOf(MetaReply.Put.class);
    }

    @Test
    void anAccountsStreamLimitIsEnforced() {
        meta.apply(createStream(1, stream("A", "a"), "n1"));
        MetaCommand.CreateStream second = createStream(2, stream("B", "b"), "n1");
        MetaCommand.CreateStream limited = new MetaCommand.CreateStream(
                second.id(), second.group(), second.peers(), second.account(), second.config(), 1, null);

        assertThat(meta.refusal(limited)).isEqualTo(JetStreamApiError.MAXIMUM_STREAMS);
    }

    @Test
    void anUpdateIsCheckedAgainstTheStreamAndItsNeighbours() {
        meta.apply(createStream(1, stream("A", "a"), "n1"));
        meta.apply(createStream(2, stream("B", "b"), "n1"));
        StreamConfig described = Samples.described(stream("A", "a"), "new");

        assertThat(meta.apply(new MetaCommand.UpdateStream(FIRST, described)))
                .isEqualTo(new MetaReply.Put(4, 1, "", false));
        assertThat(meta.apply(new MetaCommand.UpdateStream(FIRST, described)))
                .isEqualTo(new MetaReply.Put(4, 1, "", false));
        assertThat(meta.refusal(new MetaCommand.UpdateStream(FIRST, stream("A", ">"))))
                .isEqualTo(JetStreamApiError.STREAM_SUBJECT_OVERLAP);
        assertThat(meta.apply(new MetaCommand.UpdateStream(FIRST, stream("A", Retention.WORK_QUEUE, -1, "a"))))
                .isInstanceOf(MetaReply.Refused.class);
        assertThat(meta.refusal(new MetaCommand.UpdateStream(new StreamId("none"), described)))
                .isEqualTo(JetStreamApiError.STREAM_NOT_FOUND);
    }

    @Test
    void consumersAreCreatedAndUpdatedAsTheActionSays() {
        meta.apply(createStream(1, stream("A", "a"), "n1"));
        ConsumerConfig described = consumer("C", "new", AckPolicy.EXPLICIT, 0);

        assertThat(meta.refusal(putConsumer(1, "x", consumer("C"), Action.UPDATE)))
                .isEqualTo(JetStreamApiError.CONSUMER_DOES_NOT_EXIST);
        assertThat(meta.apply(putConsumer(1, "x", consumer("C"), Action.CREATE)))
                .isEqualTo(new MetaReply.Put(3, 1, "x", true));
        assertThat(meta.apply(putConsumer(1, "y", consumer("C"), Action.CREATE)))
                .isEqualTo(new MetaReply.Put(3, 1, "x", false));
        assertThat(meta.refusal(putConsumer(1, "y", described, Action.CREATE)))
                .isEqualTo(JetStreamApiError.CONSUMER_EXISTS);
        assertThat(meta.apply(putConsumer(1, "y", described, Action.CREATE_OR_UPDATE)))
                .isEqualTo(new MetaReply.Put(4, 1, "x", false));
        assertThat(meta.apply(putConsumer(1, "y", consumer("C", "", AckPolicy.ALL, 0), Action.UPDATE)))
                .isInstanceOf(MetaReply.Refused.class);

        DesiredConsumer kept = Objects.requireNonNull(
                meta.image().stream(1).orElseThrow().consumers().get("C"));
        assertThat(kept.id()).isEqualTo("x");
        assertThat(kept.config()).isEqualTo(described);
        assertThat(kept.createdAtNanos()).isEqualTo(4_000_000);
        assertThat(meta.image().stream(1).orElseThrow().revision()).isEqualTo(4);
    }

    @Test
    void aStreamsConsumerLimitIsEnforced() {
        meta.apply(createStream(1, stream("A", Retention.LIMITS, 1, "a"), "n1"));
        meta.apply(putConsumer(1, "x", consumer("C"), Action.CREATE));

        assertThat(meta.refusal(putConsumer(1, "y", consumer("D"), Action.CREATE)))
                .isEqualTo(JetStreamApiError.MAXIMUM_CONSUMERS);
        assertThat(meta.apply(putConsumer(1, "y", consumer("C"), Action.CREATE)))
                .isInstanceOf(MetaReply.Put.class);
    }

    @Test
    void consumersOfAWorkQueueDoNotShareMessages() {
        meta.apply(createStream(1, stream("A", Retention.WORK_QUEUE, -1, "a.>"), "n1"));
        meta.apply(putConsumer(1, "x", consumer("C", "a.1"), Action.CREATE));

        assertThat(meta.refusal(putConsumer(1, "y", consumer("D"), Action.CREATE)))
                .isEqualTo(JetStreamApiError.WORK_QUEUE_MULTIPLE_UNFILTERED);
        assertThat(meta.refusal(putConsumer(1, "y", consumer("D", "a.*"), Action.CREATE)))
                .isEqualTo(JetStreamApiError.WORK_QUEUE_CONSUMER_NOT_UNIQUE);
        assertThat(meta.apply(putConsumer(1, "y", consumer("D", "a.2"), Action.CREATE)))
                .isInstanceOf(MetaReply.Put.class);
        assertThat(meta.refusal(putConsumer(1, "z", consumer("D", "a.1"), Action.UPDATE)))
                .isEqualTo(JetStreamApiError.WORK_QUEUE_CONSUMER_NOT_UNIQUE);
    }

    @Test
    void onlyOneOfConcurrentCreatesGetsThePushConsumer() {
        meta.apply(createStream(1, stream("A", "a"), "n1"));

        assertThat(meta.apply(pushTo("deliver.1", 0))).isEqualTo(new MetaReply.Put(3, 1, "x", true));
        assertThat(meta.refusal(pushTo("deliver.2", 0))).isEqualTo(JetStreamApiError.CONSUMER_NAME_IN_USE);
        assertThat(meta.apply(pushTo("deliver.2", 3))).isEqualTo(new MetaReply.Put(4, 1, "x", false));
    }

    private static MetaCommand.PutConsumer pushTo(String subject, long seenRevision) {
        ConsumerConfig pull = consumer("C");
        ConsumerConfig push = new ConsumerConfig(
                pull.name(),
                pull.namedBy(),
                pull.description(),
                pull.start(),
                pull.ackPolicy(),
                pull.ackWaitNanos(),
                pull.maxDeliver(),
                pull.backoffNanos(),
                pull.filterSubjects(),
                pull.filterForm(),
                pull.replayPolicy(),
                pull.rateLimitBitsPerSecond(),
                pull.sampleFrequency(),
                pull.maxAckPending(),
                pull.headersOnly(),
                new ConsumerConfig.PullLimits(0, 0, 0, 0),
                new ConsumerConfig.Push(subject, "", 0, false),
                pull.inactiveThresholdNanos(),
                pull.replicas(),
                pull.memoryStorage(),
                pull.direct(),
                pull.metadata(),
                ConsumerConfig.Priority.NONE,
                0);
        return new MetaCommand.PutConsumer(FIRST, "x", push, Action.CREATE_OR_UPDATE, -1, seenRevision);
    }

    @Test
    void aCreateThatFindsTheConsumerSavesItFromRemovalForInactivity() {
        meta.apply(createStream(1, stream("A", "a"), "n1"));
        ConsumerConfig mortal = consumer("C", "", AckPolicy.EXPLICIT, 5_000_000_000L);
        meta.apply(putConsumer(1, "x", mortal, Action.CREATE));

        assertThat(meta.apply(putConsumer(1, "y", mortal, Action.CREATE)))
                .isEqualTo(new MetaReply.Put(4, 1, "x", false));

        assertThat(meta.apply(new MetaCommand.DeleteConsumer(FIRST, "x", 3))).isInstanceOf(MetaReply.Refused.class);
        assertThat(meta.apply(new MetaCommand.DeleteConsumer(FIRST, "x", 4))).isEqualTo(new MetaReply.Done(5));
        assertThat(meta.image().stream(1).orElseThrow().consumers()).isEmpty();
    }

    @Test
    void deletingAMissingStreamOrConsumerIsRejected() {
        meta.apply(createStream(1, stream("A", "a"), "n1"));

        assertThat(meta.refusal(new MetaCommand.DeleteStream(new StreamId("none"))))
                .isEqualTo(JetStreamApiError.STREAM_NOT_FOUND);
        assertThat(meta.refusal(new MetaCommand.DeleteConsumer(FIRST, "none", 0)))
                .isEqualTo(JetStreamApiError.CONSUMER_NOT_FOUND);
    }

    @Test
    void deletingAStreamDeletesItsConsumers() {
        meta.apply(createStream(1, stream("A", "a"), "n1"));
        meta.apply(putConsumer(1, "x", consumer("C"), Action.CREATE));
        meta.apply(new MetaCommand.DeleteStream(FIRST));

        meta.apply(createStream(2, stream("A", "a"), "n1"));

        meta.reopen();
        assertThat(meta.image().stream(2).orElseThrow().consumers()).isEmpty();
    }
}
