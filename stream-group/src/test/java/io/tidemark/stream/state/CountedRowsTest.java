package io.tidemark.stream.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.command.ConsumerProgress;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.consumer.AckPendingCounts;
import io.tidemark.stream.state.consumer.ConsumerPosition;
import io.tidemark.stream.state.consumer.ConsumerReader;
import io.tidemark.stream.state.read.StreamReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Frequent operations touch only the rows that they need. */
final class CountedRowsTest {
    private final StreamHarness stream = new StreamHarness(50);

    @Test
    void theFirstEvictionAfterATruncationCountsNoSubject() {
        stream.configure();
        fill(400);
        stream.configure("max_msgs=2000");

        stream.publish(10, i -> "a." + i);

        assertThat(stream.rows.take()).isLessThan(80);
        assertThat(stream.reader().count(SubjectFilter.of("a.1"), 1)).isEqualTo(200);
        stream.free();
        assertThat(stream.reader().count(SubjectFilter.of("a.1"), 1)).isEqualTo(200);
    }

    @Test
    void aNewSubjectCostsNoMoreOnceATruncationIsSwept() {
        stream.configure();
        fill(40);
        stream.publish(10, i -> "a.early." + i);
        long before = stream.rows.take();
        stream.purge(FrameOperation.Purge.inSteps("", 201, 0));
        stream.free();

        stream.publish(10, i -> "a.late." + i);

        assertThat(stream.rows.take()).isEqualTo(before);
    }

    @Test
    void unackedMessagesAreCountedByOneRow() {
        stream.configure();
        stream.apply(stream.nextConsumer(Configs.consumer("c", List.of())));
        fill(300);
        List<ConsumerProgress.Delivery> all = LongStream.rangeClosed(1, 3000)
                .mapToObj(i -> new ConsumerProgress.Delivery(i, i, 1))
                .toList();
        stream.apply(new StreamCommand.RecordProgress(List.of(new ConsumerProgress("c", List.of(), all))));
        ConsumerReader reader = new ConsumerReader(stream.counted(), StreamHarness.STREAM);
        ConsumerPosition position = Objects.requireNonNull(reader.outline("c")).position();
        stream.rows.take();

        assertThat(reader.unsettled("c", position)).isEqualTo(new AckPendingCounts(3000, 0));
        assertThat(stream.rows.take()).isEqualTo(1);
    }

    @Test
    void rareSubjectsAreFoundByTheirSummariesAlone() {
        stream.configure();
        fill(1000);
        stream.publish(2, i -> "a.rare." + i);
        fill(1000);
        StreamReader reader = new StreamReader(stream.counted(), StreamHarness.STREAM);
        SubjectFilter rare = SubjectFilter.of(List.of("a.rare.0", "a.rare.1"));

        List<Long> found = new ArrayList<>();
        stream.rows.take();

        assertThat(reader.positions(rare, 1, 20_002, 100, (first, last) -> found.add(first)))
                .isEqualTo(20_002);

        assertThat(found).containsExactly(10_001L, 10_002L);
        assertThat(stream.rows.take()).isEqualTo(3);
    }

    @Test
    void messageIdsExpireWithoutBeingRead() {
        stream.configure("duplicate_window=10");
        publishIds(0, 1);
        stream.timeNanos += StreamHarness.SECOND;
        publishIds(1, 200);
        stream.timeNanos += 10 * StreamHarness.SECOND;

        stream.publish(1, i -> "b");

        assertThat(stream.rows.take()).isLessThan(230);
        assertThat(stream.dump()).doesNotContain("dedup");
    }

    @Test
    void aReusedMessageIdOutlivesItsFirstRow() {
        stream.configure("duplicate_window=10");
        for (int id = 0; id < 5; id++) {
            publishIds(id, 1);
            stream.timeNanos++;
        }
        stream.timeNanos += 10 * StreamHarness.SECOND;
        assertThat(publishIds(4, 1)).isEqualTo(1);

        stream.apply(new StreamCommand.Maintain(50));

        assertThat(publishIds(4, 1)).isZero();
    }

    @Test
    void putsWriteOneRowPerKeyAndLeaveTheSameStateAsOlderVersions() {
        StreamHarness older = new StreamHarness(50);
        older.applyVersion = ApplyVersion.UP_TO_FORMAT_5;
        for (StreamHarness each : List.of(stream, older)) {
            each.configure("max_msgs_per_subject=1");
            each.publish(120, i -> "a." + i);
            each.publish(150, i -> "a." + i % 100);
        }

        assertThat(stream.rows.take()).isLessThan(115);
        assertThat(older.rows.take()).isGreaterThan(500);
        // The first append under the current apply version sets a flag in the totals.
        older.applyVersion = ApplyVersion.CURRENT;
        List.of(stream, older).forEach(each -> each.publish(1, i -> "b"));
        assertThat(stream.dump()).isEqualTo(older.dump());
    }

    private void fill(int blocks) {
        for (int block = 0; block < blocks; block++) {
            stream.publish(10, i -> "a." + i);
        }
    }

    /** Returns how many were stored. */
    private long publishIds(int first, int count) {
        MessageBlock.Builder block = new MessageBlock.Builder(64);
        for (int id = first; id < first + count; id++) {
            block.add(Bytes.utf8("b"), Bytes.utf8("NATS/1.0\r\nNats-Msg-Id: " + id + "\r\n\r\n"), Bytes.EMPTY);
        }
        return stream.append(block.build()).accepted();
    }
}
