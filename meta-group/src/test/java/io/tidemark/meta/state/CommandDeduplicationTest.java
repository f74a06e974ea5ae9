package io.tidemark.meta.state;

import static io.tidemark.meta.Samples.consumer;
import static io.tidemark.meta.Samples.createStream;
import static io.tidemark.meta.Samples.described;
import static io.tidemark.meta.Samples.peer;
import static io.tidemark.meta.Samples.putConsumer;
import static io.tidemark.meta.Samples.stream;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.meta.Samples;
import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.command.MetaCommand.Deduplicated;
import io.tidemark.meta.command.MetaCommand.DeleteConsumer;
import io.tidemark.meta.command.MetaCommand.DeleteStream;
import io.tidemark.meta.command.MetaCommand.PutConsumer.Action;
import io.tidemark.meta.command.MetaCommand.ReportDestroyed;
import io.tidemark.meta.command.MetaCommand.UpdateStream;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.image.StreamId;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.config.StreamConfig;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests duplicate commands that arrive after other commands. The cluster is bootstrapped at revision 1. */
class CommandDeduplicationTest {
    private static final StreamId FIRST = new StreamId("stream-1");
    private static final StreamConfig CONFIG = stream("A", "a");
    private static final Deduplicated CREATE = new Deduplicated("create", 1, createStream(1, CONFIG, "n1"));
    private static final MetaReply CREATED = new MetaReply.Put(2, 1, "", true);

    private final MetaMachineFixture meta = new MetaMachineFixture();

    @BeforeEach
    void found() {
        meta.apply(new MetaCommand.BootstrapCluster("11111111-1111-1111-1111-111111111111", Samples.node("n1")));
    }

    @Test
    void aRepeatedCreateIsToldThatItCreated() {
        assertThat(meta.apply(CREATE)).isEqualTo(CREATED);

        changesNothing(meta, CREATE, CREATED);
    }

    @Test
    void aRepeatedCreateDoesNotBringBackADeletedStream() {
        meta.apply(CREATE);
        meta.apply(new DeleteStream(FIRST));
        changesNothing(meta, CREATE, CREATED);

        meta.apply(new ReportDestroyed(FIRST, peer("n1")));
        assertThat(meta.image().tombstones()).isEmpty();

        changesNothing(meta, CREATE, CREATED);
        changesNothing(meta, CREATE, CREATED);
        changesNothing(meta.snapshot(), CREATE, CREATED);
        meta.reopen();
        changesNothing(meta, CREATE, CREATED);
    }

    @Test
    void aRepeatedCreateLeavesALaterStreamOfTheSameNameAlone() {
        meta.apply(CREATE);
        meta.apply(new DeleteStream(FIRST));
        meta.apply(new ReportDestroyed(FIRST, peer("n1")));
        meta.apply(createStream(2, stream("A", "other"), "n1"));

        changesNothing(meta, CREATE, CREATED);
    }

    @Test
    void aRepeatedUpdateDoesNotUndoALaterOne() {
        meta.apply(CREATE);
        Deduplicated update = new Deduplicated("update", 2, new UpdateStream(FIRST, described(CONFIG, "one")));
        MetaReply updated = meta.apply(update);
        meta.apply(new Deduplicated("later", 3, new UpdateStream(FIRST, described(CONFIG, "two"))));

        changesNothing(meta, update, updated);
    }

    @Test
    void aRepeatedCreateDoesNotBringBackADeletedConsumer() {
        meta.apply(CREATE);
        Deduplicated put = new Deduplicated("x", 2, putConsumer(1, "x", consumer("C"), Action.CREATE));
        MetaReply created = meta.apply(put);
        assertThat(created).isEqualTo(new MetaReply.Put(3, 1, "x", true));
        changesNothing(meta, put, created);
        meta.apply(new DeleteConsumer(FIRST, "x", 0));

        changesNothing(meta, put, created);
    }

    @Test
    void aRepeatedUpdateOfAConsumerDoesNotUndoALaterOne() {
        ConsumerConfig one = consumer("C", "one", AckPolicy.EXPLICIT, 0);
        ConsumerConfig two = consumer("C", "two", AckPolicy.EXPLICIT, 0);
        meta.apply(CREATE);
        meta.apply(putConsumer(1, "x", consumer("C"), Action.CREATE));
        Deduplicated update = new Deduplicated("y", 3, putConsumer(1, "y", one, Action.UPDATE));
        MetaReply updated = meta.apply(update);
        meta.apply(new Deduplicated("z", 4, putConsumer(1, "z", two, Action.CREATE_OR_UPDATE)));

        changesNothing(meta, update, updated);
    }

    @Test
    void aRejectedCommandMayBeAppliedWhenItIsRepeated() {
        meta.apply(createStream(2, stream("A", "other"), "n1"));
        assertThat(meta.refusal(CREATE)).isEqualTo(JetStreamApiError.STREAM_NAME_IN_USE);
        meta.apply(new DeleteStream(new StreamId("stream-2")));

        assertThat(meta.apply(CREATE)).isEqualTo(new MetaReply.Put(4, 2, "", true));
    }

    @Test
    void aDifferentCommandIsApplied() {
        meta.apply(CREATE);

        assertThat(meta.apply(new Deduplicated("other", 1, createStream(2, stream("B", "b"), "n1"))))
                .isEqualTo(new MetaReply.Put(3, 2, "", true));
    }

    /** Exactly the revisions that are needed to detect a duplicate are kept. */
    @Test
    void aDuplicateIsDetectedWithinTheWindowAndRejectedAfterIt() {
        meta.apply(CREATE);
        meta.apply(new DeleteStream(FIRST));
        meta.apply(new ReportDestroyed(FIRST, peer("n1")));
        meta.apply(createStream(2, stream("B", "b"), "n1"));
        changeUntil(1 + CommandDeduplication.REMEMBERED_REVISIONS);
        changesNothing(meta, CREATE, CREATED);

        changeUntil(2 + CommandDeduplication.REMEMBERED_REVISIONS);

        changesNothing(meta, CREATE, refused());
        assertThat(meta.content()).doesNotContainKey(MetaTables.once(2));
        assertThat(meta.apply(new Deduplicated("new", 2, createStream(3, stream("C", "c"), "n1"))))
                .isInstanceOf(MetaReply.Put.class);
    }

    /** The command comes from a node that has just switched clusters. */
    @Test
    void aCommandThatSawAFutureRevisionIsRejected() {
        changesNothing(meta, new Deduplicated("create", 2, createStream(1, CONFIG, "n1")), refused());
    }

    private void changeUntil(long revision) {
        while (meta.revision() < revision) {
            StreamConfig next = described(stream("B", "b"), "at " + meta.revision());
            meta.apply(new UpdateStream(new StreamId("stream-2"), next));
        }
    }

    private static MetaReply refused() {
        return new MetaReply.Refused(JetStreamApiError.SYSTEM_UNAVAILABLE.rejected());
    }

    private static void changesNothing(MetaMachineFixture meta, MetaCommand repeated, MetaReply answer) {
        var before = meta.content();

        var outcome = meta.outcome(repeated);

        assertThat(outcome.reply()).isEqualTo(answer);
        assertThat(outcome.effects()).isEmpty();
        assertThat(meta.content()).isEqualTo(before);
    }
}
