package io.tidemark.meta.recovery;

import io.tidemark.meta.recovery.proto.RecoveryProto.Replica;
import io.tidemark.meta.recovery.proto.RecoveryProto.Replica.Condition;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.recovery.LogPosition;
import io.tidemark.raft.recovery.LogSummary;
import io.tidemark.raft.recovery.RecoveryHost;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * One node's report about its replica of a group.
 *
 * @param log only meaningful if the replica {@link #isReadable}
 * @param streams by number
 */
record SurveyedReplica(
        PeerId node,
        Condition condition,
        String trouble,
        long term,
        LogSummary log,
        Map<Integer, Replica.Stream> streams,
        long metaRevision) {
    static SurveyedReplica of(PeerId node, Replica report) {
        LogSummary log = new LogSummary(
                position(report.getApplied()),
                report.getTermEndsList().stream().map(SurveyedReplica::position).toList(),
                report.getConfigurationsList().stream()
                        .map(members -> new LogSummary.Configuration(
                                peers(members.getVotersList()), peers(members.getFormerVotersList())))
                        .toList());
        Map<Integer, Replica.Stream> streams = new TreeMap<>();
        report.getStreamsList().forEach(stream -> streams.put(stream.getNumber(), stream));
        return new SurveyedReplica(
                node,
                report.getCondition(),
                report.getTrouble(),
                report.getTerm(),
                log,
                streams,
                report.getMetaRevision());
    }

    /** The report of a replica that could be replayed, without its streams. */
    static Replica.Builder report(RecoveryHost.Replayed replica) {
        Replica.Builder report = Replica.newBuilder()
                .setCondition(
                        replica.isLeader() ? Condition.LEADER : replica.isStale() ? Condition.STALE : Condition.SOUND)
                .setTerm(replica.term())
                .setApplied(message(replica.log().applied()));
        replica.log().termEnds().forEach(end -> report.addTermEnds(message(end)));
        for (LogSummary.Configuration members : replica.log().configurations()) {
            report.addConfigurationsBuilder()
                    .addAllVoters(texts(members.voters()))
                    .addAllFormerVoters(texts(members.formerVoters()));
        }
        return report;
    }

    /** Whether the replica's log and content could be read. */
    boolean isReadable() {
        return isSound() || condition == Condition.STALE || condition == Condition.UNLISTED;
    }

    /** Whether the replica has all entries that it has acknowledged. */
    boolean isSound() {
        return condition == Condition.SOUND || condition == Condition.LEADER;
    }

    /** A copy that neither votes nor counts as a proof of completeness. */
    SurveyedReplica unlisted() {
        return isReadable()
                ? new SurveyedReplica(node, Condition.UNLISTED, trouble, term, log, streams, metaRevision)
                : this;
    }

    static Set<PeerId> peers(List<String> texts) {
        return texts.stream().map(PeerId::parse).collect(Collectors.toSet());
    }

    static List<String> texts(Collection<PeerId> peers) {
        return peers.stream().map(PeerId::toString).sorted().toList();
    }

    private static LogPosition position(Replica.Position message) {
        return new LogPosition(message.getTerm(), message.getIndex());
    }

    private static Replica.Position message(LogPosition position) {
        return Replica.Position.newBuilder()
                .setTerm(position.term())
                .setIndex(position.index())
                .build();
    }
}
