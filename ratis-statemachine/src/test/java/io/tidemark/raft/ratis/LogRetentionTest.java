package io.tidemark.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.ratis.LogPurger.Limits;
import io.tidemark.raft.ratis.LogPurger.Size;
import io.tidemark.raft.ratis.LogRetention.Segment;
import io.tidemark.raft.ratis.LogRetention.State;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LogRetentionTest {
    private static final long NOBODY = Long.MAX_VALUE;

    /** Segments of ten entries and a thousand bytes. */
    private static LogRetention log(long start, long durable, Map<String, Long> held, long filling) {
        LogRetention log = new LogRetention(() -> LongStream.iterate(start, first -> first < 200, first -> first + 10)
                .mapToObj(first -> new Segment(first, first + 9, 1000))
                .toList());
        log.check(new State(start, durable, held, filling));
        return log;
    }

    @Test
    void allButTheLastEntryIsPurgedIfNoMemberLags() {
        LogRetention log = log(0, 100, Map.of("b", 120L, "c", 100L), NOBODY);

        assertThat(log.purgeIndex()).isEqualTo(99);
        assertThat(log.kept()).isEqualTo(Size.NOTHING);
    }

    @Test
    void entriesThatAMemberLacksAreRetained() {
        LogRetention log = log(0, 100, Map.of("b", 120L, "c", 35L), NOBODY);

        assertThat(log.purgeIndex()).isEqualTo(34);
        assertThat(log.kept()).isEqualTo(new Size(7000, 70));
    }

    @Test
    void nothingIsPurgedWhileAMembersProgressIsUnknown() {
        assertThat(log(40, 100, Map.of("b", 120L, "c", -1L), NOBODY).purgeIndex())
                .isNegative();
    }

    @Test
    void nothingIsKeptForAMemberThatTheLogDoesNotReach() {
        assertThat(log(40, 100, Map.of("b", 120L, "c", 38L), NOBODY).purgeIndex())
                .isEqualTo(99);
        assertThat(log(40, 100, Map.of("b", 120L, "c", 39L), NOBODY).purgeIndex())
                .isEqualTo(38);
    }

    @Test
    void givenUpMembersCountAgainOnceTheLogReachesThem() {
        LogRetention log = log(0, 100, Map.of("b", 60L, "c", 35L), NOBODY);

        assertThat(log.giveUpFarthest()).isTrue();
        assertThat(log.purgeIndex()).isEqualTo(59);
        assertThat(log.giveUpFarthest()).isTrue();
        assertThat(log.purgeIndex()).isEqualTo(99);
        assertThat(log.giveUpFarthest()).isFalse();

        log.check(new State(100, 150, Map.of("b", 60L, "c", 120L), NOBODY));
        assertThat(log.purgeIndex()).isEqualTo(119);
    }

    @Test
    void theLogIsRetainedForAMemberThatIsReceivingASnapshot() {
        LogRetention log = log(40, 100, Map.of("b", 120L, "c", 5L), 62);

        assertThat(log.purgeIndex()).isEqualTo(61);
        assertThat(log.giveUpFilling()).isTrue();
        assertThat(log.purgeIndex()).isEqualTo(99);

        log.check(new State(40, 150, Map.of("b", 160L, "c", 5L), 62));
        assertThat(log.purgeIndex()).isEqualTo(149);
        log.check(new State(40, 150, Map.of("b", 160L, "c", 5L), 130));
        assertThat(log.purgeIndex()).isEqualTo(129);
    }

    @Test
    void theLargestLogIsGivenUpFirstIfTheTotalExceedsTheLimit() {
        LogRetention small = log(0, 100, Map.of("b", 85L), NOBODY);
        LogRetention large = log(0, 150, Map.of("b", 20L), NOBODY);
        LogRetention filling = log(0, 100, Map.of("b", 100L), 50);
        List<LogRetention> logs = List.of(small, large, filling);
        Consumer<Limits> bound = limits -> LogPurger.bound(logs, limits, LogRetention::giveUpFarthest);

        bound.accept(new Limits(20_000, 1000));
        assertThat(logs).extracting(LogRetention::purgeIndex).containsExactly(84L, 19L, 49L);

        bound.accept(new Limits(20_000, 100));
        assertThat(logs).extracting(LogRetention::purgeIndex).containsExactly(84L, 149L, 49L);

        bound.accept(new Limits(0, 0));
        assertThat(logs).extracting(LogRetention::purgeIndex).containsExactly(99L, 149L, 49L);

        LogPurger.bound(logs, new Limits(0, 0), LogRetention::giveUpFilling);
        assertThat(logs).extracting(LogRetention::purgeIndex).containsExactly(99L, 149L, 99L);
    }
}
