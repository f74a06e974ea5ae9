package io.tidemark.stream.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.model.message.HeaderBlock;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.state.append.PublishValidator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Messages that could make apply throw, take long, or store more than there is room for. */
final class ExtremeMessagesTest {
    private static final String AT_THE_EPOCH = "Nats-Schedule: @at 1970-01-01T00:00:00Z\r\nNats-Schedule-Target: c\r\n";

    private final StreamHarness stream = new StreamHarness();

    @ParameterizedTest
    @CsvSource({"1970-01-01T00:00:00Z, 2", "0001-01-01T00:00:00Z, 2", "9999-12-31T23:59:59Z, 1"})
    void aScheduleForAnyTimeFiresOnlyIfThatTimeHasPassed(String time, long lastSequence) {
        stream.configure("allow_msg_schedules=true");

        publish("b", "Nats-Schedule: @at " + time + "\r\nNats-Schedule-Target: c\r\n", "x");
        stream.timeNanos += StreamHarness.SECOND;
        stream.runDue();

        assertThat(stream.reader().lastSequence()).isEqualTo(lastSequence);
    }

    @Test
    void aScheduleWaitsForRoom() {
        stream.configure("allow_msg_schedules=true");
        publish("b", AT_THE_EPOCH, "x".repeat(1000));

        stream.apply(new StreamCommand.Maintain(100, List.of(), 999));
        assertThat(stream.reader().lastSequence()).isEqualTo(1);

        stream.timeNanos += 2 * StreamHarness.SECOND;
        stream.apply(new StreamCommand.Maintain(100, List.of(), 2000));
        assertThat(stream.reader().lastSequence()).isEqualTo(2);
    }

    /** The header that the stream adds would become a part of the target. */
    @Test
    void aScheduleWhoseHeadersAreCutOffIsRefused() {
        stream.configure("allow_msg_schedules=true");
        Bytes headers = Bytes.utf8("NATS/1.0\r\nNats-Schedule: @every 1s\r\nNats-Schedule-Target: a.bcd\r\n");

        assertThat(stream.append(new MessageBlock.Builder(0)
                                .add(Bytes.utf8("b"), headers, Bytes.EMPTY)
                                .build())
                        .accepted())
                .isZero();
    }

    @Test
    void aCounterTakesAThousandDigits() {
        stream.configure("allow_msg_counter=true");

        assertThat(publish("b", "Nats-Incr: +" + "9".repeat(1000) + "\r\n", "").accepted())
                .isEqualTo(1);
        assertThat(publish("b", "Nats-Incr: +" + "9".repeat(1001) + "\r\n", "").accepted())
                .isZero();
    }

    @Test
    void anExpectationSearchesABoundedNumberOfSubjects() {
        stream.configure();
        int last = PublishValidator.MAX_SEARCHED_SUBJECTS + 2;
        stream.publish(last - 1, i -> "a.many." + i);
        publish("a.one.1", "", "x");
        String expecting =
                "Nats-Expected-Last-Subject-Sequence: " + last + "\r\nNats-Expected-Last-Subject-Sequence-Subject: ";

        assertThat(publish("b", expecting + "a.*.none\r\n", "x").exceptions())
                .singleElement()
                .asString()
                .contains("more than 50000 subjects");
        assertThat(publish("b", expecting + "a.one.*\r\n", "x").accepted()).isEqualTo(1);
    }

    @Test
    void stagedMessagesAreCountedUntilTheirBatchIsCommitted() {
        stream.configure("allow_atomic=true");

        publish("b", "Nats-Batch-Id: x\r\nNats-Batch-Sequence: 1\r\n", "x".repeat(1000));
        assertThat(stream.reader().stagedBytes()).isBetween(1000L, 1200L);

        publish("b", "Nats-Batch-Id: x\r\nNats-Batch-Sequence: 2\r\nNats-Batch-Commit: 1\r\n", "x");
        assertThat(stream.reader().stagedBytes()).isZero();
    }

    @Test
    void aDeadLetterObeysTheSizeLimitOfItsTarget() {
        stream.configure("max_msg_size=10");

        StreamReply reply = stream.apply(new StreamCommand.ReceiveDeadLetters(
                "other", List.of(new SequenceRange(1, 1)), message("b", "", "x".repeat(11))));

        assertThat(reply).asString().contains("MESSAGE_TOO_LARGE");
        assertThat(stream.reader().lastSequence()).isZero();
    }

    private StreamReply.FrameOutcome.Appended publish(String subject, String headers, String payload) {
        return stream.append(message(subject, headers, payload));
    }

    private static MessageBlock message(String subject, String headers, String payload) {
        Bytes block = headers.isEmpty() ? Bytes.EMPTY : HeaderBlock.withLines(Bytes.EMPTY, headers);
        return new MessageBlock.Builder(0)
                .add(Bytes.utf8(subject), block, Bytes.utf8(payload))
                .build();
    }
}
