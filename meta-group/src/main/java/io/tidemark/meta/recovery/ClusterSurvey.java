package io.tidemark.meta.recovery;

import io.tidemark.meta.recovery.proto.RecoveryProto.NodeReplicas;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The replicas on all reachable nodes.
 *
 * @param nodes the nodes that answered
 * @param stale those that run on an older copy of their directory
 * @param generation the highest generation in their fences
 */
record ClusterSurvey(
        Set<PeerId> nodes, Set<PeerId> stale, Map<GroupId, List<SurveyedReplica>> groups, long generation) {
    static ClusterSurvey of(Map<PeerId, NodeReplicas> answers) {
        Map<GroupId, List<SurveyedReplica>> groups = new HashMap<>();
        new TreeMap<>(answers)
                .forEach((node, answer) -> answer.getReplicasList()
                        .forEach(report -> groups.computeIfAbsent(
                                        GroupId.parse(report.getGroup()), group -> new ArrayList<>())
                                .add(SurveyedReplica.of(node, report))));
        Set<PeerId> stale = answers.entrySet().stream()
                .filter(answer -> answer.getValue().getStale())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        return new ClusterSurvey(
                Set.copyOf(answers.keySet()),
                stale,
                groups,
                answers.values().stream()
                        .mapToLong(NodeReplicas::getGeneration)
                        .max()
                        .orElse(0));
    }

    List<SurveyedReplica> of(GroupId group) {
        return groups.getOrDefault(group, List.of());
    }
}
