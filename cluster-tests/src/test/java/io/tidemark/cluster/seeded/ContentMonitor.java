package io.tidemark.cluster.seeded;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.ratis.GroupContent;
import io.tidemark.raft.ratis.RatisHost;
import io.tidemark.raft.ratis.audit.ReplicaAudit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Compares what the members of a group have stored at equal applied indexes. Used by the schedule's thread. */
final class ContentMonitor {
    private record Place(GroupId group, long index) {}

    private record Sample(String node, GroupContent content) {}

    private final List<SeededNode> nodes;
    private final Verdict verdict;
    private final Map<Place, Sample> samples = new HashMap<>();
    private int turn;

    ContentMonitor(List<SeededNode> nodes, Verdict verdict) {
        this.nodes = nodes;
        this.verdict = verdict;
    }

    /** Samples the next group in turn; reading all of them would delay the schedule. */
    void sampleNext() {
        List<GroupId> groups = nodes.stream()
                .flatMap(node -> node.host().stream())
                .flatMap(host -> host.onDisk().stream())
                .distinct()
                .toList();
        if (!groups.isEmpty()) {
            sample(groups.get(turn++ % groups.size()), nodes);
        }
    }

    /** A recovered group uses indexes again that only the lost nodes had reached. */
    void forget() {
        samples.clear();
    }

    /** Returns whether all these members were at the same index, and so were compared with each other. */
    boolean sample(GroupId group, List<SeededNode> members) {
        Set<Long> indexes = new HashSet<>();
        for (SeededNode node : members) {
            checkAudit(group, node);
            Optional<GroupContent> content = node.host().flatMap((RatisHost host) -> host.content(group));
            indexes.add(content.map(GroupContent::index).orElse(-1L));
            content.filter(found -> found.index() >= 0)
                    .ifPresent(found -> compare(group, new Sample(node.name(), found)));
        }
        return indexes.size() == 1 && !indexes.contains(-1L);
    }

    /** The nodes' own audit rebuilds a divergent replica, which could hide the divergence from the samples. */
    private void checkAudit(GroupId group, SeededNode node) {
        node.host()
                .flatMap(host -> host.audit().of(group))
                .map(ReplicaAudit::status)
                .filter(status -> status.checksumsDiffered() > 0)
                .ifPresent(status -> verdict.violated(
                        Invariant.EQUAL_CONTENT_AT_EQUAL_INDEX,
                        "group " + group + ": the audit of " + node.name() + " has found " + status));
    }

    private void compare(GroupId group, Sample sample) {
        Sample known = samples.putIfAbsent(new Place(group, sample.content().index()), sample);
        if (known != null && !known.content().equals(sample.content())) {
            verdict.violated(Invariant.EQUAL_CONTENT_AT_EQUAL_INDEX, "group " + group + ": " + sample + ", " + known);
        }
    }
}
