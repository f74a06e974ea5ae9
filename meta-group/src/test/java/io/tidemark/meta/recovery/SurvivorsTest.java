package io.tidemark.meta.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.meta.Samples;
import io.tidemark.meta.recovery.proto.RecoveryProto.Replica.Condition;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.recovery.LogPosition;
import io.tidemark.raft.recovery.LogSummary;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Peers are single letters. A configuration is written as "abc", and a joint one as "ab>abc". */
class SurvivorsTest {
    @ParameterizedTest(name = "{0} of {1}")
    @CsvSource({
        "a,   ab,          false, true",
        "a,   abc,         false, false",
        "ab,  abc,         true,  true",
        "ab,  abcd,        false, true",
        "ab,  abcde,       false, false",
        "a,   a>ab,        false, true",
        "b,   a>ab,        false, false",
        "a,   ab>abc,      false, false",
        "a,   abc>ab,      false, false",
        "a,   abc>ab ab,   false, false",
        "ab,  abc>abcd,    false, true",
    })
    void nothingIsMissingOnlyIfEveryMajorityHasASurvivor(
            String left, String configurations, boolean hasQuorum, boolean isComplete) {
        Survivors survivors = new Survivors(left.chars()
                .mapToObj(node -> replica((char) node, Condition.SOUND, configurations, at(1, 5)))
                .toList());

        assertThat(survivors.hasQuorum()).isEqualTo(hasQuorum);
        assertThat(survivors.isComplete(survivors.source().orElseThrow())).isEqualTo(isComplete);
    }

    @Test
    void aStaleReplicaIsASourceButNoProofAndNoVoter() {
        SurveyedReplica stale = replica('a', Condition.STALE, "ab", at(1, 5));
        Survivors alone = new Survivors(List.of(stale));
        Survivors two = new Survivors(List.of(
                replica('a', Condition.STALE, "abc", at(1, 5)), replica('b', Condition.SOUND, "abc", at(1, 7))));

        assertThat(alone.source()).contains(stale);
        assertThat(alone.isComplete(stale)).isFalse();
        assertThat(two.hasQuorum()).isFalse();
        assertThat(two.voters(two.source().orElseThrow())).containsExactly(Samples.peer("b"));
    }

    @Test
    void theMostUpToDateLogIsTheSource() {
        SurveyedReplica longer = replica('a', Condition.SOUND, "abcde", at(1, 5), at(1, 9));
        SurveyedReplica later = replica('b', Condition.SOUND, "abcde", at(1, 4), at(1, 5), at(2, 6));
        Survivors survivors = new Survivors(List.of(longer, later));

        assertThat(survivors.source()).contains(later);
        assertThat(survivors.voters(later)).containsExactly(Samples.peer("b"), Samples.peer("a"));
        assertThat(survivors.nextTerm()).isEqualTo(3);
    }

    /** Figure 8 of the Raft paper: a leader of term 3 has committed entry 6 of term 1, which b had replaced in term 2. */
    @Test
    void aLogThatContradictsAnAppliedEntryIsNoSource() {
        SurveyedReplica applied = replica('a', Condition.SOUND, "abcde", at(1, 6));
        SurveyedReplica deposed = replica('b', Condition.SOUND, "abcde", at(1, 5), at(2, 8));

        assertThat(new Survivors(List.of(applied, deposed)).source()).contains(applied);
    }

    @Test
    void aDamagedReplicaIsNoSource() {
        Survivors survivors = new Survivors(List.of(replica('a', Condition.DAMAGED, "a", at(1, 5))));

        assertThat(survivors.source()).isEmpty();
        assertThat(survivors.hasQuorum()).isFalse();
    }

    private static LogPosition at(long term, long index) {
        return new LogPosition(term, index);
    }

    private static SurveyedReplica replica(
            char node, Condition condition, String configurations, LogPosition applied, LogPosition... termEnds) {
        List<LogSummary.Configuration> members = Stream.of(configurations.split(" "))
                .map(text -> new LogSummary.Configuration(
                        peers(text.substring(text.indexOf('>') + 1)),
                        peers(text.substring(0, Math.max(0, text.indexOf('>'))))))
                .toList();
        return new SurveyedReplica(
                Samples.peer(String.valueOf(node)),
                condition,
                "",
                1,
                new LogSummary(applied, List.of(termEnds), members),
                Map.of(),
                0);
    }

    private static Set<PeerId> peers(String letters) {
        return letters.chars()
                .mapToObj(letter -> Samples.peer(Character.toString(letter)))
                .collect(Collectors.toSet());
    }
}
