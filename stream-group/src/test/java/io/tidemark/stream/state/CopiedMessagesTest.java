package io.tidemark.stream.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.config.StreamOriginRules;
import io.tidemark.stream.model.message.HeaderBlock;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.message.SourceHeader;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.read.MessageCursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests how messages from sources, mirrors and backups affect the receiving stream. */
final class CopiedMessagesTest {
    private static final String RESTORING = "subjects=" + StreamOriginRules.FILLING_SUBJECTS + "id";

    private final StreamHarness stream = new StreamHarness();
    private ApplyVersion applyVersion = ApplyVersion.CURRENT;
    private long index;
    private long taken;

    @Test
    void aSourcedRollUpIsIgnoredByAStreamThatForbidsRollUps() {
        configure();
        take("b", "1");
        take("c", "2", "Nats-Rollup: all");
        assertThat(stored()).containsExactly("1 b 1", "2 c 2");

        configure("allow_rollup_hdrs=true");
        take("c", "3", "Nats-Rollup: all");
        assertThat(stored()).containsExactly("3 c 3");
    }

    @Test
    void anEntryOfAnOlderVersionStillRollsUpAndKeepsItsSubject() {
        applyVersion = ApplyVersion.UP_TO_FORMAT_5;
        configure("subject_transform=c=>d");
        take("b", "1");
        take("c", "2", "Nats-Rollup: all");

        assertThat(stored()).containsExactly("2 c 2");
    }

    @Test
    void aMirrorRollsUpIfThatIsPermitted() {
        configure();
        place(1, "b");
        place(2, "b", "Nats-Rollup: sub");
        assertThat(stored()).hasSize(2);

        configure("allow_rollup_hdrs=true");
        place(5, "b", "Nats-Rollup: sub");
        assertThat(stored()).containsExactly("5 b x");
    }

    @Test
    void theStreamsTransformHoldsForCopiesButNotForABackup() {
        configure("subject_transform=b=>c", RESTORING);
        place(1, "b");
        configure("subject_transform=b=>c");
        place(2, "b");
        take("b", "y");

        assertThat(stored()).containsExactly("1 b x", "2 c x", "3 c y");
    }

    @Test
    void aCounterAddsTheIncrementsOfItsSources() {
        configure("allow_msg_counter=true", "subject_transform=a\"<=>c");
        count("c", 5);
        count("a\"<", 2);
        count("a\"<", 3);
        apply(stream.nextFrame(
                new FrameOperation.Append(block("c", "", "Nats-Incr: 10").build())));
        count("c", 9);

        assertThat(stored())
                .containsExactly("1 c " + sum(5), "2 c " + sum(7), "3 c " + sum(8), "4 c " + sum(18), "5 c " + sum(22));
        assertThat(Objects.requireNonNull(stream.reader().find(5)).headers().utf8())
                .contains("Nats-Incr: 4", "Nats-Counter-Sources: {\"O\":{\"a\\\"\\u003c\":\"3\",\"c\":\"9\"}}");
    }

    @Test
    void incrementsCountedByAnOlderBuildAreNotCountedAgain() {
        applyVersion = ApplyVersion.UP_TO_FORMAT_5;
        configure("allow_msg_counter=true");
        count("c", 1);
        applyVersion = ApplyVersion.CURRENT;
        count("c", 2);

        assertThat(stored()).endsWith("2 c " + sum(2));
    }

    @Test
    void aCounterRejectsMessagesThatAreNotCounterValues() {
        configure("allow_msg_counter=true");

        assertThat(take("c", "text", "Nats-Incr: 1"))
                .isEqualTo(new StreamReply.Refused(JetStreamApiError.COUNTER_BROKEN.rejected()));
    }

    @Test
    void nothingIsDueBeforeARestoreIsComplete() {
        configure("allow_msg_schedules=true", "allow_msg_ttl=true", "subject_delete_marker_ttl=1", RESTORING);
        place(1, "a.1", "Nats-TTL: 1");
        place(2, "b", "Nats-Schedule: @every 1s", "Nats-Schedule-Target: c");
        freeLater();
        place(3, "a.2");
        assertThat(stored()).containsExactly("1 a.1 x", "2 b x", "3 a.2 x");

        configure("allow_msg_schedules=true", "allow_msg_ttl=true", "subject_delete_marker_ttl=1");
        freeLater();
        assertThat(stored()).containsExactly("2 b x", "3 a.2 x", "4 c x", "5 a.1 ");
    }

    @Test
    void theIdsOfCopiesAreForgotten() {
        configure("duplicate_window=1");
        for (int i = 1; i <= 10; i++) {
            stream.timeNanos += 2 * StreamHarness.SECOND;
            if (i <= 5) {
                take("b", "x", "Nats-Msg-Id: " + i);
            } else {
                place(i, "b", "Nats-Msg-Id: " + i);
            }
            assertThat(stream.dump().lines().filter(row -> row.startsWith("dedup ")))
                    .hasSize(1);
        }
    }

    private void configure(String... options) {
        apply(stream.nextConfigure(
                Configs.parse(Stream.concat(Stream.of("S"), Stream.of(options)).toList())));
    }

    private void freeLater() {
        stream.timeNanos += 5 * StreamHarness.SECOND;
        apply(new StreamCommand.Maintain(100));
    }

    private void count(String subject, int sum) {
        take(subject, sum(sum), "Nats-Incr: 1");
    }

    private static String sum(int value) {
        return "{\"val\":\"" + value + "\"}";
    }

    private StreamReply take(String subject, String payload, String... headers) {
        taken++;
        String[] marked = Arrays.copyOf(headers, headers.length + 1);
        marked[headers.length] = SourceHeader.HEADER + ": O " + taken + " > > " + subject;
        return apply(new StreamCommand.AppendSourced(
                "O", taken - 1, block(subject, payload, marked).build(), taken, "", true));
    }

    private void place(long sequence, String subject, String... headers) {
        apply(new StreamCommand.AppendAtSequences(
                block(subject, "x", headers).at(stream.timeNanos).build(),
                List.of(new SequenceRange(sequence, sequence)),
                0));
    }

    private static MessageBlock.Builder block(String subject, String payload, String... headers) {
        Bytes lines = headers.length == 0
                ? Bytes.EMPTY
                : HeaderBlock.withLines(Bytes.EMPTY, String.join("\r\n", headers) + "\r\n");
        return new MessageBlock.Builder(64).add(Bytes.utf8(subject), lines, Bytes.utf8(payload));
    }

    private StreamReply apply(StreamCommand command) {
        return stream.apply(
                new Position(++index, 1, 1, stream.timeNanos),
                new StreamEntry(StreamHarness.STREAM, command, applyVersion));
    }

    private List<String> stored() {
        List<String> stored = new ArrayList<>();
        try (MessageCursor cursor = stream.reader().scan(SubjectFilter.ALL, 1)) {
            while (cursor.next()) {
                StoredMessage message = cursor.message();
                stored.add(message.sequence() + " " + message.subject() + " "
                        + message.payload().utf8());
            }
        }
        return stored;
    }
}
