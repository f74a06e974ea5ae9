package io.tidemark.cluster.seeded;

import io.tidemark.meta.MetaGroup;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.raft.Group;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.GroupStatus;
import io.tidemark.raft.PeerId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.raftlog.RaftLog;

/** Checks that a cluster recovers on its own once the faults are cleared. Used by the schedule's thread. */
final class Recovery {
    private static final int POLL_MILLIS = 50;

    private final List<SeededNode> nodes;
    private final Workload workload;
    private final ContentMonitor contents;
    private final Verdict verdict;
    private final Duration timeout;

    /** A group's desired state according to the meta group. */
    private record Wanted(String name, GroupId id, List<PeerId> peers) {}

    Recovery(List<SeededNode> nodes, Workload workload, ContentMonitor contents, Verdict verdict, Duration timeout) {
        this.nodes = nodes;
        this.workload = workload;
        this.contents = contents;
        this.verdict = verdict;
        this.timeout = timeout;
    }

    /**
     * While some nodes are stopped: waits until each group with a running majority and stable membership has a leader.
     */
    void awaitMajorities() throws IOException, InterruptedException {
        await(
                Invariant.LEADER_AFTER_CALM,
                () -> groups().stream()
                        .filter(this::hasSettledMajority)
                        .flatMap(group -> leaderless(group).stream())
                        .findFirst());
    }

    /** With all nodes running: waits until the cluster has converged and holds everything that was acknowledged. */
    void awaitAll() throws IOException, InterruptedException {
        awaitClients(nodes);
        await(
                Invariant.LEADER_AFTER_CALM,
                () -> Optional.of("a request is still under way").filter(text -> workload.isBusy()));
        await(Invariant.LEADER_AFTER_CALM, () -> first(this::leaderless));
        await(Invariant.MOVES_END, () -> unsettled().or(() -> first(this::otherMembers)));
        awaitEach(
                Invariant.LEADER_AFTER_CALM,
                "takes no publish",
                workload.streams(),
                stream -> workload.publish(stream, 1, 8));
        await(Invariant.REPLICAS_CATCH_UP, () -> first(this::lagging).or(() -> first(this::uncompared)));
        awaitEach(
                Invariant.LEADER_AFTER_CALM,
                "can't be read",
                workload.streams(),
                stream -> CompletableFuture.completedFuture(workload.readBack(stream)));
    }

    void awaitClients(List<SeededNode> started) throws IOException, InterruptedException {
        await(
                Invariant.NODES_START_AND_STOP,
                () -> started.stream()
                        .filter(node -> node.client().isEmpty())
                        .map(node -> node.name() + " accepts no clients")
                        .findFirst());
    }

    /** Repeats the attempt for each stream until it has succeeded. */
    void awaitEach(
            Invariant invariant,
            String failure,
            Collection<String> streams,
            Function<String, CompletableFuture<Boolean>> attempt)
            throws IOException, InterruptedException {
        List<String> left = new ArrayList<>(streams);
        await(invariant, () -> {
            Map<String, CompletableFuture<Boolean>> attempts = new LinkedHashMap<>();
            left.forEach(stream -> attempts.put(stream, attempt.apply(stream)));
            left.removeIf(stream -> attempts.getOrDefault(stream, CompletableFuture.completedFuture(false))
                    .join());
            return left.stream()
                    .findFirst()
                    .map(stream -> "stream " + stream + " " + failure
                            + workload.assignment(stream)
                                    .map(found -> describe(found.group()))
                                    .orElse(""));
        });
    }

    /** Polls until there is no obstacle; one that outlasts the timeout violates the invariant. */
    private void await(Invariant invariant, Supplier<Optional<String>> obstacle)
            throws IOException, InterruptedException {
        Deadline deadline = Deadline.in(timeout.toMillis());
        Optional<String> found = obstacle.get();
        while (found.isPresent() && deadline.isAhead()) {
            verdict.check();
            for (SeededNode node : nodes) {
                node.restartIfAsked();
            }
            Deadline.in(POLL_MILLIS).await();
            found = obstacle.get();
        }
        found.ifPresent(text -> verdict.violated(invariant, "after " + timeout.toSeconds() + " s, " + text));
        verdict.check();
    }

    private List<Wanted> groups() {
        MetaImage image = workload.image();
        List<Wanted> groups = new ArrayList<>();
        if (!image.clusterId().isEmpty()) {
            List<PeerId> peers = image.nodes().values().stream()
                    .map(node -> node.raft().id())
                    .toList();
            groups.add(new Wanted("the meta group", MetaGroup.groupId(image.clusterId()), peers));
        }
        for (Collection<StreamAssignment> group : image.streams().groups()) {
            StreamAssignment stream = group.iterator().next();
            groups.add(new Wanted("the group of " + stream.config().name(), stream.group(), stream.peers()));
        }
        return groups;
    }

    private Optional<String> first(Function<Wanted, Optional<String>> obstacle) {
        return groups().stream()
                .flatMap(group -> obstacle.apply(group).stream())
                .findFirst();
    }

    /**
     * A node restored from an older copy can't vote until it has caught up, nor a wiped node until the group has added
     * it.
     */
    private boolean hasSettledMajority(Wanted group) {
        long voters = members(group).stream()
                .flatMap(node -> node.host().stream())
                .filter(host -> !host.isOlderCopy() || host.hasCaughtUp(group.id()))
                .filter(host -> isKnownToAll(host.self(), group))
                .count();
        return 2 * voters > group.peers().size()
                && workload.image().streams().in(group.id()).stream()
                        .allMatch(stream -> stream.replicas().recovery().isEmpty());
    }

    private boolean isKnownToAll(PeerId peer, Wanted group) {
        return members(group).stream()
                .flatMap(node -> status(node, group.id()).stream())
                .allMatch(status -> status.members().stream()
                        .anyMatch(member -> member.peer().id().equals(peer)));
    }

    private Optional<String> leaderless(Wanted group) {
        return leader(group).isPresent() ? Optional.empty() : obstacle(group, "has no leader");
    }

    private Optional<String> unsettled() {
        MetaImage image = workload.image();
        for (SeededNode node : nodes) {
            if (node.host().filter(host -> image.isMember(host.self())).isEmpty()) {
                return Optional.of(node.name() + " isn't a member of the cluster");
            }
        }
        return image.streams().values().stream()
                .filter(stream -> stream.replicas().isMoving()
                        || !stream.replicas().recovery().isEmpty())
                .findFirst()
                .map(stream -> stream.config().name() + " has " + stream.replicas() + describe(stream.group()));
    }

    private Optional<String> otherMembers(Wanted group) {
        List<PeerId> members = leader(group).stream()
                .flatMap(status -> status.members().stream())
                .map(member -> member.peer().id())
                .toList();
        return members.size() == group.peers().size() && members.containsAll(group.peers())
                ? Optional.empty()
                : obstacle(group, "has other members than " + group.peers());
    }

    private Optional<String> lagging(Wanted group) {
        long commitIndex = leader(group).map(GroupStatus::commitIndex).orElse(Long.MAX_VALUE);
        long caughtUp = members(group).stream()
                .flatMap(node -> status(node, group.id()).stream())
                .filter(status -> status.appliedIndex() >= commitIndex)
                .count();
        return caughtUp == group.peers().size() ? Optional.empty() : obstacle(group, "has a member that lags");
    }

    private Optional<String> uncompared(Wanted group) {
        return contents.sample(group.id(), members(group))
                ? Optional.empty()
                : obstacle(group, "never has all members at one index");
    }

    /** The running nodes among the group's peers. */
    private List<SeededNode> members(Wanted group) {
        return nodes.stream()
                .filter(node -> node.host()
                        .filter(host -> group.peers().contains(host.self()))
                        .isPresent())
                .toList();
    }

    private Optional<GroupStatus> leader(Wanted group) {
        return nodes.stream()
                .flatMap(node -> status(node, group.id()).stream())
                .filter(status -> status.leadership().isLeader())
                .findFirst();
    }

    private static Optional<GroupStatus> status(SeededNode node, GroupId group) {
        return node.host().flatMap(host -> host.find(group)).map(Group::status);
    }

    private Optional<String> obstacle(Wanted group, String text) {
        return Optional.of(group.name() + " (" + group.id() + ") " + text + describe(group.id()));
    }

    private String describe(GroupId group) {
        return nodes.stream()
                .map(node -> "\n    " + node.name() + ": " + describe(node, group))
                .collect(Collectors.joining());
    }

    private static String describe(SeededNode node, GroupId group) {
        Division division = node.divisions().get(group);
        if (division == null) {
            return node.host()
                    .map(host -> host.damaged().getOrDefault(group, "no member"))
                    .orElse("stopped");
        }
        RaftLog log = division.getRaftLog();
        return "%s %s, term %d, leader %s, log from %d, flushed %d, committed %d, applied %d, %s"
                .formatted(
                        division.getInfo().getLifeCycleState(),
                        division.getInfo().getCurrentRole(),
                        division.getInfo().getCurrentTerm(),
                        division.getInfo().getLeaderId(),
                        log.getStartIndex(),
                        log.getFlushIndex(),
                        log.getLastCommittedIndex(),
                        status(node, group).map(GroupStatus::appliedIndex).orElse(-1L),
                        division.getRaftConf());
    }
}
