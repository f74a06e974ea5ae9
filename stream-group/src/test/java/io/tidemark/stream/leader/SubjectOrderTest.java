package io.tidemark.stream.leader;

import static io.tidemark.stream.leader.LeaderHarness.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamRequest.Ack.AckKind;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a consumer that keeps per-subject order: only one message of each subject is outstanding at a time. */
final class SubjectOrderTest {
    private static TestConfigs.Draft ordered() {
        return TestConfigs.pull("c").asking("tidemark.order", "subject");
    }

    private static LeaderHarness stream(TestConfigs.Draft consumer, String... subjects) {
        LeaderHarness stream = new LeaderHarness(TestConfigs.stream(Retention.LIMITS)).consumer(consumer.build());
        stream.publish(subjects);
        return stream;
    }

    /** The sequences delivered since the last call. */
    private static List<Long> delivered(LeaderHarness stream) {
        stream.settle();
        return stream.outbox.take().stream()
                .filter(sent -> sent.reply().startsWith("$JS.ACK."))
                .map(sent -> Long.parseLong(sent.reply().split("\\.")[5]))
                .toList();
    }

    @Test
    void theNextOfASubjectComesWhenTheOneBeforeIsSettled() {
        LeaderHarness stream = stream(ordered(), "s.a", "s.a", "s.b", "s.a", "s.b");

        stream.pull("c", "in", 10);
        assertThat(delivered(stream)).containsExactly(1L, 3L);
        assertThat(stream.status("c").numAckPending()).isEqualTo(2);
        assertThat(stream.status("c").numPending()).isEqualTo(3);

        stream.ack("c", AckKind.ACK, 1);
        assertThat(delivered(stream)).containsExactly(2L);
        stream.ack("c", AckKind.ACK, 3);
        assertThat(delivered(stream)).containsExactly(5L);
        stream.terminate("c", 2, "");
        assertThat(delivered(stream)).containsExactly(4L);
        stream.ack("c", AckKind.ACK, 4);
        stream.ack("c", AckKind.ACK, 5);
        stream.settle();
        assertThat(stream.status("c").floorStreamSequence()).isEqualTo(5);
        assertThat(stream.status("c").numPending()).isZero();
    }

    @Test
    void aRedeliveryComesBeforeTheSubjectsNextMessage() {
        LeaderHarness stream = stream(ordered(), "s.a", "s.a", "s.b");

        stream.pull("c", "in", 10);
        assertThat(delivered(stream)).containsExactly(1L, 3L);
        stream.ack("c", AckKind.NAK, 1, 5 * SECOND, "");
        stream.pass(4 * SECOND);
        assertThat(delivered(stream)).isEmpty();
        stream.pass(2 * SECOND);
        assertThat(delivered(stream)).containsExactly(1L);
        stream.pass(31 * SECOND);
        assertThat(delivered(stream)).containsExactly(3L, 1L);
        stream.ack("c", AckKind.ACK, 1);
        assertThat(delivered(stream)).containsExactly(2L);
    }

    @Test
    void aBusySubjectLeavesRoomForOthers() {
        List<String> subjects = new ArrayList<>();
        IntStream.range(0, 3000).forEach(i -> subjects.add("s.hot"));
        IntStream.range(0, 50).forEach(i -> subjects.add("s." + i));
        LeaderHarness stream = stream(ordered().maxAckPending(100), subjects.toArray(new String[0]));

        stream.pull("c", "in", 200);

        assertThat(delivered(stream)).hasSize(51).startsWith(1L, 3001L, 3002L);
    }

    @Test
    void theNextFollowsAMessageThatWasRemoved() {
        LeaderHarness stream = stream(ordered(), "s.a", "s.a", "s.a");

        stream.pull("c", "in", 10);
        assertThat(delivered(stream)).containsExactly(1L);
        stream.operate(new FrameOperation.Delete(1, FrameOperation.Erase.UNLINK));
        assertThat(delivered(stream)).containsExactly(2L);
        stream.operate(new FrameOperation.Purge("", 3, 0));
        assertThat(delivered(stream)).containsExactly(3L);
    }

    @Test
    void subjectOrderCanBeEnabledLater() {
        LeaderHarness stream = stream(TestConfigs.pull("c"), "s.a", "s.a", "s.a");
        stream.pull("c", "in", 2);
        assertThat(delivered(stream)).containsExactly(1L, 2L);

        stream.consumer(ordered().build());
        stream.pull("c", "in", 10);
        assertThat(delivered(stream)).isEmpty();
        stream.ack("c", AckKind.NAK, 2);
        assertThat(delivered(stream)).isEmpty();
        stream.ack("c", AckKind.ACK, 1);
        assertThat(delivered(stream)).containsExactly(2L);

        stream.consumer(TestConfigs.pull("c").build());
        assertThat(delivered(stream)).containsExactly(3L);
    }

    /**
     * With acks, naks, timeouts, deletions and leader changes in any order, each subject's messages arrive one by one,
     * ascending.
     */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void eachSubjectComesInOrderWhateverHappens(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        LeaderHarness stream = stream(ordered().maxAckPending(6));
        Map<Long, String> subjects = new HashMap<>();
        Map<String, Long> settled = new HashMap<>();
        Set<Long> out = new HashSet<>();
        Set<Long> done = new HashSet<>();
        long last = 0;
        for (int step = 0; step < 400 || done.size() < last; step++) {
            boolean isOver = step >= 400;
            switch (isOver ? 4 + random.nextInt(3) : random.nextInt(9)) {
                case 0, 1, 2 -> {
                    String subject = "s." + random.nextInt(4);
                    stream.publish(subject);
                    last++;
                    subjects.put(last, subject);
                }
                case 3, 4 -> stream.pull("c", "in" + step, 1 + random.nextInt(3));
                case 5 -> stream.pass(random.nextLong(40 * SECOND));
                case 7 -> stream.changeLeader();
                default -> {
                    for (long sequence : List.copyOf(out)) {
                        boolean isAcked = random.nextInt(3) > 0;
                        stream.ack("c", isAcked ? AckKind.ACK : AckKind.NAK, sequence);
                        stream.settle();
                        out.remove(sequence);
                        if (isAcked) {
                            done.add(sequence);
                            settled.merge(String.valueOf(subjects.get(sequence)), sequence, Math::max);
                        }
                    }
                }
            }
            for (long sequence : delivered(stream)) {
                String subject = String.valueOf(subjects.get(sequence));
                assertThat(sequence)
                        .as("%s after %s", subject, settled)
                        .isGreaterThan(settled.getOrDefault(subject, 0L));
                assertThat(subjects.entrySet())
                        .as("before %s nothing of %s is open", sequence, subject)
                        .noneMatch(other -> other.getKey() < sequence
                                && other.getValue().equals(subject)
                                && !done.contains(other.getKey()));
                out.add(sequence);
            }
            assertThat(step).as("it comes to an end").isLessThan(20_000);
        }
        assertThat(stream.status("c").floorStreamSequence()).isEqualTo(last);
    }
}
