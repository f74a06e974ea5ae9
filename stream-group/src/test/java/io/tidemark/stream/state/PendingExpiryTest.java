package io.tidemark.stream.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.ConsumerProgress;
import io.tidemark.stream.command.ConsumerProgress.Delivery;
import io.tidemark.stream.command.ConsumerProgress.Settlement;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.read.StreamReader;
import io.tidemark.stream.state.table.ReadBlocks;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Messages that are being removed for their age or for lack of interest are hidden from the first step on, and no
 * others are.
 */
final class PendingExpiryTest {
    private final StreamHarness stream = new StreamHarness(10);

    @Test
    void expiredMessagesAreHiddenButThoseThatNeverExpireAreNot() {
        expire();

        assertThat(stream.visible()).containsExactly(1L, 52L);
        assertThat(forClients().find(51)).isNull();
        assertThat(forClients().last(SubjectFilter.of("a.1")))
                .extracting(StoredMessage::sequence)
                .isEqualTo(1L);
        assertThat(forClients().last(SubjectFilter.of("a.0"))).isNull();
        assertThat(forClients().lastOfEach(SubjectFilter.ALL, 52, 10)).containsExactly(1L, 52L);
        assertSweepLeavesWhatIsVisible();
    }

    /** Replicas of earlier builds apply the same entries. */
    @Test
    void applyDecidesByTheStoredMessages() {
        expire();

        put("a.1", "Nats-Expected-Last-Subject-Sequence: 51");

        assertThat(stream.visible()).containsExactly(1L, 52L, 53L);
    }

    @Test
    void messagesThatOnlyADeletedConsumerNeededAreHidden() {
        stream.configure("retention=interest");
        stream.apply(stream.nextConsumer(Configs.consumer("goes", List.of())));
        stream.apply(
                stream.nextConsumer(Configs.withAcks(Configs.consumer("stays", List.of("b")), AckPolicy.EXPLICIT, 1)));
        stream.publish(300, i -> i % 2 == 0 ? "b" : "c");
        List<Long> delivered =
                LongStream.range(0, 149).map(i -> 2 * i + 1).boxed().toList();
        progress(
                List.of(),
                delivered.stream().map(each -> new Delivery(each, each, 1)).toList());
        long pending = 131;
        long exhausted = 201;
        progress(
                delivered.stream()
                        .filter(each -> each != pending)
                        .map(each -> new Settlement(
                                each == exhausted ? Settlement.Kind.SET_ASIDE : Settlement.Kind.ACK, each, -1))
                        .toList(),
                List.of());

        stream.apply(stream.nextRemoval("goes"));

        assertThat(stream.visible()).containsExactly(pending, exhausted, 299L);
        assertThat(forClients().find(300)).isNull();
        assertThat(forClients().last(SubjectFilter.of("c"))).isNull();
        assertThat(forClients().lastSequence(SubjectFilter.ALL, 298)).isEqualTo(exhausted);
        assertSweepLeavesWhatIsVisible();
    }

    @Test
    void theLastOfASubjectIsFoundWithoutScanningUnneededMessages() {
        stream.configure("retention=interest");
        stream.apply(stream.nextConsumer(Configs.consumer("goes", List.of())));
        stream.apply(stream.nextConsumer(Configs.consumer("stays", List.of("b"))));
        for (int block = 0; block < 200; block++) {
            stream.publish(2, i -> i == 0 ? "b" : "c");
        }
        stream.apply(stream.nextRemoval("goes"));
        StreamReader reader = StreamReader.forClients(stream.counted(), StreamHarness.STREAM, ReadBlocks.NONE, true);

        assertThat(reader.last(SubjectFilter.of("c"))).isNull();
        assertThat(stream.rows.take()).isLessThan(40);
    }

    private void expire() {
        stream.configure("max_age=10", "allow_msg_ttl=true");
        put("a.1", "Nats-TTL: never");
        for (int block = 0; block < 5; block++) {
            stream.publish(10, i -> "a." + i % 2);
        }
        stream.timeNanos += 11 * StreamHarness.SECOND;
        stream.publish(1, i -> "b");
        stream.apply(new StreamCommand.RemoveExpired(stream.timeNanos - 10 * StreamHarness.SECOND));
    }

    private void assertSweepLeavesWhatIsVisible() {
        List<Long> visible = stream.visible();
        assertThat(stream.reader().state().messages()).isGreaterThan(visible.size());
        assertThat(stream.reader().needsFreeing()).isTrue();

        stream.free();

        assertThat(stream.visible()).isEqualTo(visible);
        assertThat(stream.reader().state().messages()).isEqualTo(visible.size());
    }

    private void put(String subject, String header) {
        stream.append(new MessageBlock.Builder(64)
                .add(Bytes.utf8(subject), Bytes.utf8("NATS/1.0\r\n" + header + "\r\n\r\n"), Bytes.EMPTY)
                .build());
    }

    private void progress(List<Settlement> settlements, List<Delivery> deliveries) {
        stream.apply(new StreamCommand.RecordProgress(List.of(new ConsumerProgress("stays", settlements, deliveries))));
    }

    private StreamReader forClients() {
        return StreamReader.forClients(stream.store, StreamHarness.STREAM, ReadBlocks.NONE, true);
    }
}
