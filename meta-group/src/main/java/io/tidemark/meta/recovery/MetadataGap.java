package io.tidemark.meta.recovery;

import io.tidemark.meta.command.RecoveryCodec;
import io.tidemark.meta.command.RecoveryCommand.AppliedConfig;
import io.tidemark.meta.command.RecoveryCommand.RestoreMetadata;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.recovery.proto.RecoveryProto.Replica;
import io.tidemark.raft.GroupId;
import io.tidemark.storage.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.random.RandomGenerator;

/**
 * The changes that streams have applied, but that the surviving replica of the meta group lacks.
 *
 * @param unknownStreams the names of the streams whose creation is missing. Their account is unknown, so they aren't
 *     restored; their data stays in their group
 */
record MetadataGap(RestoreMetadata command, List<String> unknownStreams) {
    /** @param survey made with the image's revision as the known one */
    static MetadataGap of(MetaImage image, ClusterSurvey survey, long generation, RandomGenerator random) {
        long revision = 0;
        Map<Integer, Replica.Stream> newest = new TreeMap<>();
        SortedMap<Integer, GroupId> splits = new TreeMap<>();
        for (Map.Entry<GroupId, List<SurveyedReplica>> group : survey.groups().entrySet()) {
            for (SurveyedReplica replica : group.getValue()) {
                revision = Math.max(revision, replica.metaRevision());
                for (Replica.Stream held : replica.streams().values()) {
                    newest.merge(
                            held.getNumber(),
                            held,
                            BinaryOperator.maxBy(Comparator.comparingLong(Replica.Stream::getMetaRevision)));
                    if (held.getHasLeft()
                            && image.stream(held.getNumber())
                                    .filter(stream -> stream.group().equals(group.getKey()))
                                    .isPresent()) {
                        splits.put(held.getNumber(), GroupId.drawn(random));
                    }
                }
            }
        }
        List<AppliedConfig> configs = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        for (Replica.Stream held : newest.values()) {
            if (!held.getNewerConfig().isEmpty()) {
                AppliedConfig applied = RecoveryCodec.decodeConfig(
                        Bytes.wrap(held.getNewerConfig().toByteArray()));
                if (image.stream(applied.id()).isPresent()) {
                    configs.add(applied);
                } else {
                    unknown.add(applied.config().name());
                }
            }
        }
        int lastStreamNumber =
                newest.keySet().stream().mapToInt(Integer::intValue).max().orElse(0);
        return new MetadataGap(new RestoreMetadata(generation, revision, lastStreamNumber, configs, splits), unknown);
    }
}
