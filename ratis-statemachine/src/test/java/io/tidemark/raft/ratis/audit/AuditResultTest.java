package io.tidemark.raft.ratis.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.ratis.proto.ContentReport;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class AuditResultTest {
    private static final ContentReport FULL = report("full", 40, 40, 100);
    private static final ContentReport EMPTY = report("empty", 0, 0, 0);

    private static ContentReport report(String content, long lastSequence, long messages, long oldestTimeNanos) {
        return ContentReport.newBuilder()
                .putDigests("rows", ByteString.copyFromUtf8(content))
                .putStreams(1, stream(lastSequence, messages, oldestTimeNanos))
                .build();
    }

    private static ContentReport.Stream stream(long lastSequence, long messages, long oldestTimeNanos) {
        return ContentReport.Stream.newBuilder()
                .setLastSequence(lastSequence)
                .setMessages(messages)
                .setOldestTimeNanos(oldestTimeNanos)
                .build();
    }

    private static ContentReport onceUnanimous(ContentReport report) {
        return report.toBuilder().setWasUnanimous(true).build();
    }

    /** The reports are those of a, b, c and so on. */
    private static String winners(int voters, ContentReport... reports) {
        Map<PeerId, ContentReport> byPeer = new TreeMap<>();
        for (ContentReport report : reports) {
            byPeer.put(new PeerId(Character.toString('a' + byPeer.size()), "1"), report);
        }
        return AuditResult.of(byPeer, voters).winners().stream()
                .map(PeerId::node)
                .collect(Collectors.joining());
    }

    @Test
    void aMajorityWinsAgainstReplicasThatHoldNoMore() {
        assertThat(winners(3, FULL, FULL, EMPTY)).isEqualTo("ab");
        assertThat(winners(3, FULL, report("other", 40, 40, 100), FULL)).isEqualTo("ac");
        assertThat(winners(5, report("began empty", 5, 5, 200), FULL, FULL, FULL))
                .isEqualTo("bcd");
    }

    @Test
    void theMajorityIsCountedOverAllVoters() {
        assertThat(winners(5, FULL, FULL, EMPTY)).isEmpty();
        assertThat(winners(2, FULL, report("other", 40, 40, 100))).isEmpty();
        assertThat(winners(4, FULL, FULL, report("other", 1, 1, 200), report("other", 1, 1, 200)))
                .isEmpty();
    }

    @Test
    void emptyReplicasLoseHoweverManyTheyAre() {
        assertThat(winners(3, EMPTY, FULL, EMPTY)).isEqualTo("b");
        assertThat(winners(3, EMPTY, onceUnanimous(FULL), EMPTY)).isEqualTo("b");
        assertThat(winners(3, EMPTY, report("all consumed", 40, 0, 0), EMPTY)).isEqualTo("b");
        assertThat(winners(2, FULL, EMPTY)).isEqualTo("a");
    }

    @Test
    void aMinorityWinsOnlyIfAllOtherVotersAreKnownToBeEmpty() {
        assertThat(winners(5, EMPTY, EMPTY, EMPTY, FULL)).isEmpty();
        assertThat(winners(3, EMPTY, FULL, report("other", 1, 1, 200))).isEmpty();
    }

    @Test
    void aMajorityThatMayHaveBegunEmptyDoesNotWin() {
        ContentReport fewer = report("later", 5, 5, 200);
        ContentReport asMany = report("later", 40, 40, 200);
        ContentReport more = report("later", 90, 90, 200);

        assertThat(winners(3, FULL, fewer, fewer)).isEmpty();
        assertThat(winners(3, FULL, asMany, asMany)).isEmpty();
        assertThat(winners(3, FULL, more, more)).isEmpty();
    }

    @Test
    void afterAllHaveAgreedOnceTheMajorityWinsAgainstOneThatHoldsMore() {
        assertThat(winners(3, onceUnanimous(report("one more", 41, 41, 100)), FULL, FULL))
                .isEqualTo("bc");
    }

    @Test
    void oneStreamOfAGroupThatIsEmptyOnTheMajorityProtectsItsHolder() {
        ContentReport both = onceUnanimous(report("both", 40, 40, 100)).toBuilder()
                .putStreams(2, stream(1, 1, 300))
                .build();

        assertThat(winners(3, both, FULL, FULL)).isEmpty();
    }

    @Test
    void aMajorityThatHasRefusedAnEntryDoesNotWin() {
        ContentReport stopped = report("stopped", 40, 40, 100).toBuilder()
                .putStreams(1, stream(40, 40, 100).toBuilder().setStopped(true).build())
                .build();

        assertThat(winners(3, onceUnanimous(FULL), stopped, stopped)).isEmpty();
        assertThat(winners(3, FULL, FULL, stopped)).isEqualTo("ab");
    }

    @Test
    void theMajorityWinsInAGroupWithoutStreams() {
        ContentReport one = FULL.toBuilder().clearStreams().build();
        ContentReport other = EMPTY.toBuilder().clearStreams().build();

        assertThat(winners(3, one, other, other)).isEqualTo("bc");
        assertThat(winners(2, one, other)).isEmpty();
    }
}
