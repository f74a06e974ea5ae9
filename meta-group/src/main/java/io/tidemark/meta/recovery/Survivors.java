package io.tidemark.meta.recovery;

import io.tidemark.meta.recovery.proto.RecoveryProto.Replica.Condition;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.recovery.LogPosition;
import io.tidemark.raft.recovery.LogSummary;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The reachable replicas of one group, and what Raft's rules allow one to conclude from them. */
record Survivors(List<SurveyedReplica> replicas) {
    Survivors {
        replicas = List.copyOf(replicas);
    }

    /** Whether the group has a leader, or can elect one without the other nodes. */
    boolean hasQuorum() {
        return readable().anyMatch(replica -> replica.condition() == Condition.LEADER || canBeElected(replica));
    }

    /** A stale replica votes only in a group of at most two. */
    private boolean canBeElected(SurveyedReplica candidate) {
        LogSummary.Configuration members = candidate.log().latestConfiguration();
        boolean needsAll =
                members.voters().size() <= 2 && members.formerVoters().size() <= 2;
        Set<PeerId> votes = nodes(readable()
                .filter(voter -> voter.isSound() || needsAll && voter.condition() == Condition.STALE)
                .filter(voter -> voter.log().last().compareTo(candidate.log().last()) <= 0));
        return members.voters().contains(candidate.node())
                && votes.contains(candidate.node())
                && members.isQuorum(votes);
    }

    /**
     * The replica to continue from: the most up-to-date one that has every entry which any survivor has applied. A
     * minority's most up-to-date log may end in entries that a later leader has replaced.
     */
    Optional<SurveyedReplica> source() {
        LogPosition applied = readable()
                .map(replica -> replica.log().applied())
                .max(Comparator.comparingLong(LogPosition::index))
                .orElse(LogPosition.NONE);
        return readable()
                .filter(replica -> replica.log().holds(applied))
                .max(Comparator.comparing(
                                (SurveyedReplica replica) -> replica.log().last())
                        .thenComparing(SurveyedReplica::isSound)
                        .thenComparing(SurveyedReplica::node, Comparator.reverseOrder()));
    }

    /**
     * Whether the source provably has every committed entry. That is so if every majority includes a sound survivor,
     * and none of these has a more up-to-date log.
     */
    boolean isComplete(SurveyedReplica source) {
        Set<PeerId> witnesses = nodes(readable()
                .filter(SurveyedReplica::isSound)
                .filter(replica -> replica.log().last().compareTo(source.log().last()) <= 0));
        return source.log().configurations().stream().allMatch(members -> members.needsOneOf(witnesses));
    }

    /** The voters to continue with, the source first. A stale source could get no votes, and so continues alone. */
    List<PeerId> voters(SurveyedReplica source) {
        Set<PeerId> before = source.log().latestConfiguration().all();
        Stream<PeerId> others = readable()
                .filter(replica -> source.isSound()
                        && replica.isSound()
                        && replica.log().last().index() >= 0)
                .map(SurveyedReplica::node)
                .filter(node -> before.contains(node) && !node.equals(source.node()))
                .sorted();
        return Stream.concat(Stream.of(source.node()), others).toList();
    }

    /** A term that no survivor has seen. */
    long nextTerm() {
        return 1
                + readable()
                        .mapToLong(replica ->
                                Math.max(replica.term(), replica.log().last().term()))
                        .max()
                        .orElse(0);
    }

    /** All peers that a survivor may count as voters. */
    Set<PeerId> knownVoters() {
        return readable()
                .flatMap(replica -> replica.log().configurations().stream())
                .flatMap(members -> members.all().stream())
                .collect(Collectors.toSet());
    }

    /** Describes a replica whose state is unknown for now; empty if there is none. */
    Optional<String> unavailable() {
        return troubles(Condition.UNAVAILABLE).findFirst();
    }

    /** Describes why there is no source. */
    String loss() {
        return troubles(Condition.DAMAGED).findFirst().orElse("no running node has a replica");
    }

    private Stream<String> troubles(Condition condition) {
        return replicas.stream()
                .filter(replica -> replica.condition() == condition)
                .map(replica -> "the replica on " + replica.node().node() + " is "
                        + condition.name().toLowerCase(Locale.ROOT) + ": " + replica.trouble());
    }

    private Stream<SurveyedReplica> readable() {
        return replicas.stream().filter(SurveyedReplica::isReadable);
    }

    private static Set<PeerId> nodes(Stream<SurveyedReplica> replicas) {
        return replicas.map(SurveyedReplica::node).collect(Collectors.toSet());
    }
}
