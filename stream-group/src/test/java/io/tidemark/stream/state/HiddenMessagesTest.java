package io.tidemark.stream.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.command.FrameOperation.Purge;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamReply.FrameOutcome.Purged;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.state.consumer.ConsumerReader;
import io.tidemark.stream.state.consumer.ConsumerSnapshot;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands treat the messages that an unfinished removal hides as already removed. */
final class HiddenMessagesTest {
    private static final String EXPECTS = "Nats-Expected-Last-Subject-Sequence: ";

    private final StreamHarness stream = new StreamHarness(10);

    @ParameterizedTest
    @CsvSource({"'', 1", "a.>, 1", "'', 200", "a.>, 200"})
    void aPurgeKeepsVisibleMessages(String filter, int hiddenSubjects) {
        stream.configure();
        stream.publish(5, i -> "a.stays");
        stream.publish(200, i -> "a.goes." + i % hiddenSubjects);
        Purge rest = begin("a.goes.*");

        stream.purge(Purge.inSteps(filter, 0, 3));
        stream.purge(rest);

        assertThat(stream.visible()).containsExactly(3L, 4L, 5L);
    }

    @Test
    void aPurgeKeepsVisibleMessagesOfBlocksThatAwaitRepair() {
        stream.applyVersion = ApplyVersion.UP_TO_FORMAT_5;
        stream.configure();
        for (int i = 0; i < 3; i++) {
            put("a.stays", "Any: thing", 1);
        }
        stream.apply(new StreamCommand.Maintain(10));
        stream.publish(100, i -> "a.goes");
        stream.applyVersion = ApplyVersion.CURRENT;
        begin("a.goes");
        assertThat(stream.reader().awaitsRepair()).isTrue();

        stream.frame(new Purge("a.>", 0, 2));
        stream.free();

        assertThat(stream.visible()).containsExactly(2L, 3L);
    }

    @Test
    void theLimitsDiscardNothingForHiddenMessages() {
        Purge rest = hideAllButTheFirst("max_msgs=100");

        stream.publish(50, i -> "b");
        stream.free();
        assertThat(stream.visible()).hasSize(51);

        stream.publish(60, i -> "b");
        stream.purge(rest);
        stream.free();
        assertThat(stream.visible()).hasSize(100);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSubjectIsFullByItsVisibleMessages(boolean inSteps) {
        stream.configure("max_msgs_per_subject=1", "discard=new", "discard_new_per_subject=true");
        stream.publish(100, i -> i == 0 ? "b" : "a." + i);
        stream.frame(new Purge("a.>", 0, 0, inSteps, ""));

        stream.publish(3, i -> i == 0 ? "b" : "a.99");

        assertThat(stream.visible()).containsExactly(1L, 101L);
    }

    @Test
    void aTruncatedKeyIsCreatedOnceUnderALoweredLimit() {
        stream.configure();
        stream.publish(30, i -> "c");
        stream.publish(100, i -> "b");
        stream.purge(Purge.inSteps("", 31, 0));
        stream.configure("max_msgs_per_subject=2");

        put("c", EXPECTS + 0, 2);

        assertThat(stream.visible()).containsExactly(129L, 130L, 131L);
    }

    @Test
    void aCounterWhoseValueIsHiddenRestarts() {
        stream.configure("allow_msg_counter=true");
        put("c", "Nats-Incr: +1", 50);
        begin("c");

        put("c", "Nats-Incr: +1", 2);

        assertThat(payload(52)).isEqualTo("{\"val\":\"2\"}");
    }

    @ParameterizedTest
    @CsvSource({"c, 0", "*, 1", ">, 1"})
    void anExpectationOnOtherSubjectsUsesTheLastVisibleMessage(String filter, int last) {
        hideAllButTheFirst();

        put("a.1", EXPECTS + last + "\r\nNats-Expected-Last-Subject-Sequence-Subject: " + filter, 1);

        assertThat(stream.visible()).containsExactly(1L, 101L);
    }

    @Test
    void aConsumerStartsAtTheLastVisibleMessage() {
        hideAllButTheFirst();

        stream.apply(stream.nextConsumer(
                Configs.startingAt(Configs.consumer("last", List.of()), ConsumerConfig.DeliverPolicy.LAST)));

        ConsumerSnapshot made =
                Objects.requireNonNull(new ConsumerReader(stream.store, StreamHarness.STREAM).find("last"));
        assertThat(made.position().deliveredStream()).isZero();
    }

    @Test
    void aHiddenSchedulePublishesNothing() {
        stream.configure("allow_msg_schedules=true", "allow_rollup_hdrs=true");
        stream.publish(50, i -> "a.1");
        put("a.2", "Nats-Schedule: @every 1s\r\nNats-Schedule-Target: b", 1);
        begin("a.>");

        passTwoSeconds();

        assertThat(stream.visible()).isEmpty();
    }

    @Test
    void aScheduleSamplesNothingHidden() {
        hideAllButTheFirst("allow_msg_schedules=true", "allow_rollup_hdrs=true");
        put("a.1", "Nats-Schedule: @every 1s\r\nNats-Schedule-Target: b\r\nNats-Schedule-Source: c", 1);

        passTwoSeconds();

        assertThat(payload(102)).isEmpty();
    }

    @Test
    void onlyAVisibleMessageLeavesAMarker() {
        stream.configure("allow_msg_ttl=true", "allow_rollup_hdrs=true", "subject_delete_marker_ttl=1");
        stream.publish(50, i -> "a.1");
        put("a.2", "Nats-TTL: 1s", 1);
        begin("a.>");
        put("a.1", "Nats-TTL: 1s", 1);

        passTwoSeconds();

        assertThat(stream.visible()).containsExactly(53L);
        assertThat(stream.reader().find(53)).extracting(StoredMessage::subject).isEqualTo("a.1");
    }

    @Test
    void aRollUpThatFormat5LeftUnfinishedIsHidden() {
        stream.applyVersion = ApplyVersion.UP_TO_FORMAT_5;
        stream.configure("allow_rollup_hdrs=true");
        stream.publish(50, i -> "c");
        put("c", "Nats-Rollup: sub", 1);
        stream.reopen();
        assertThat(stream.visible()).containsExactly(51L);

        stream.applyVersion = ApplyVersion.CURRENT;
        stream.publish(1, i -> "b");
        assertThat(stream.visible()).containsExactly(51L, 52L);
    }

    @Test
    void anEntryOfFormat5DecidesAsItsBuildDid() {
        stream.applyVersion = ApplyVersion.UP_TO_FORMAT_5;
        stream.configure();
        stream.publish(50, i -> "c");
        stream.frame(new Purge("c", 0, 0));

        put("c", EXPECTS + 50, 1);

        assertThat(stream.reader().lastSequence()).isEqualTo(51);
    }

    private Purge hideAllButTheFirst(String... options) {
        stream.configure(options);
        stream.publish(100, i -> i == 0 ? "b" : "c");
        return begin("c");
    }

    /** Does the first step of a purge, and returns the next. */
    private Purge begin(String filter) {
        return Objects.requireNonNull(((Purged) stream.frame(Purge.inSteps(filter, 0, 0))).rest());
    }

    private void put(String subject, String headers, int times) {
        MessageBlock.Builder block = new MessageBlock.Builder(64);
        for (int i = 0; i < times; i++) {
            block.add(Bytes.utf8(subject), Bytes.utf8("NATS/1.0\r\n" + headers + "\r\n\r\n"), Bytes.EMPTY);
        }
        stream.append(block.build());
    }

    private void passTwoSeconds() {
        stream.timeNanos += 2 * StreamHarness.SECOND;
        stream.apply(new StreamCommand.Maintain(10));
    }

    private String payload(long sequence) {
        return Objects.requireNonNull(stream.reader().find(sequence)).payload().utf8();
    }
}
