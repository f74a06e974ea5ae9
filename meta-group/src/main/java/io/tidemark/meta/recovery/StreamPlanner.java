package io.tidemark.meta.recovery;

import io.tidemark.meta.command.RecoveryCommand.RecoverGroup;
import io.tidemark.meta.image.GroupRecovery;
import io.tidemark.meta.image.GroupRecovery.RecoveredStream;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Replicas;
import io.tidemark.meta.image.Replicas.Phase;
import io.tidemark.meta.leader.Placement;
import io.tidemark.meta.leader.PlacementPolicy;
import io.tidemark.meta.recovery.proto.RecoveryProto.Replica;
import io.tidemark.meta.recovery.proto.RecoveryProto.Report;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.recovery.LogSummary;
import io.tidemark.stream.model.config.StreamConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Plans the recovery of stream groups from an image and a survey. Makes no changes; used for one plan. */
final class StreamPlanner {
    private final MetaImage image;
    private final ClusterSurvey survey;
    private final Options options;
    /** The replicas of groups that the image doesn't have. */
    private final List<SurveyedReplica> unknownGroups;

    private final List<RecoverGroup> commands = new ArrayList<>();
    private final List<Report.Stream> lines = new ArrayList<>();
    private final Set<PeerId> lost = new TreeSet<>();
    private final Map<GroupId, Verdict> verdicts = new HashMap<>();

    /**
     * @param lost the members of the image that the operator gives up
     * @param allowEmpty whether streams without a replica continue empty
     * @param mayLackMetadata whether the image may lack committed changes
     */
    record Options(
            Set<PeerId> lost,
            boolean allowEmpty,
            boolean mayLackMetadata,
            PlacementPolicy policy,
            RandomGenerator random) {}

    /**
     * The state from which a group continues, with or without a recovery.
     *
     * @param source null if the group doesn't continue
     * @param isBlocked whether it may continue later
     */
    private record Verdict(@Nullable SurveyedReplica source, boolean isComplete, boolean isBlocked) {}

    StreamPlanner(MetaImage image, ClusterSurvey survey, Options options) {
        this.image = image;
        this.survey = survey;
        this.options = options;
        unknownGroups = survey.groups().entrySet().stream()
                .filter(group -> !image.streams().isInUse(group.getKey()))
                .flatMap(group -> group.getValue().stream())
                .toList();
    }

    /** @param isWanted selects the groups */
    RecoveryPlan plan(Predicate<GroupId> isWanted) {
        for (Collection<StreamAssignment> streams : image.streams().groups()) {
            StreamAssignment any = streams.iterator().next();
            if (isWanted.test(any.group())) {
                verdict(any.group(), any.replicas());
            }
        }
        lines.sort(Comparator.comparing(Report.Stream::getAccount).thenComparing(Report.Stream::getName));
        return new RecoveryPlan(List.copyOf(commands), List.copyOf(lines), Set.copyOf(lost));
    }

    private Verdict verdict(GroupId group, Replicas replicas) {
        Verdict verdict = verdicts.get(group);
        if (verdict == null) {
            verdict = decide(group, replicas);
            verdicts.put(group, verdict);
        }
        return verdict;
    }

    private Verdict decide(GroupId group, Replicas replicas) {
        Verdict seed = seed(replicas);
        Survivors survivors = survivors(group, replicas, seed);
        SurveyedReplica source = survivors.source().orElse(null);
        GroupRecovery pending = image.recoveries().pending().get(group);
        if (pending != null && (survivors.hasQuorum() || canFinish(pending, survivors))) {
            list(pending, true);
            return new Verdict(source, isComplete(pending), false);
        }
        if (survivors.hasQuorum()) {
            return new Verdict(source, true, false);
        }
        Set<PeerId> involved = new TreeSet<>(survivors.knownVoters());
        involved.addAll(replicas.holders().stream()
                .filter(peer -> mayVote(replicas, peer))
                .toList());
        Optional<String> obstacle = survivors
                .unavailable()
                .or(() -> obstacle(involved))
                .or(() -> seed != null && seed.isBlocked()
                        ? Optional.of("the group that it is leaving can't be recovered yet")
                        : Optional.empty());
        if (obstacle.isPresent()) {
            list(group, Report.Outcome.BLOCKED, obstacle.get());
            return new Verdict(null, false, true);
        }
        involved.stream().filter(peer -> !survey.nodes().contains(peer)).forEach(lost::add);
        boolean isUnstarted = source != null && survey.of(group).stream().noneMatch(SurveyedReplica::isReadable);
        boolean isComplete = source != null
                && survivors.isComplete(source)
                && (pending == null || isComplete(pending))
                && (!isUnstarted || seed == null || seed.isComplete());
        if (source == null || isUnstarted && seed == null && !isComplete) {
            withoutReplica(group, replicas, survivors.loss());
            return new Verdict(null, false, false);
        }
        long term = Math.max(survivors.nextTerm(), pending == null ? 0 : pending.term() + 1);
        List<PeerId> members = survivors.voters(source).stream()
                .limit(replicas.destination().size())
                .toList();
        add(group, replicas, new GroupRecovery(group, term, members, recoveredStreams(group, source, isComplete)));
        return new Verdict(source, isComplete, false);
    }

    /** The verdict on the group that the stream is being copied from; null if there is none. */
    private @Nullable Verdict seed(Replicas replicas) {
        GroupId former = replicas.former();
        return former == null
                ? null
                : verdict(
                        former,
                        image.streams().in(former).stream()
                                .findFirst()
                                .map(StreamAssignment::replicas)
                                .orElseGet(() -> Replicas.bootstrap(replicas.initialMembers(), 0)
                                        .withoutInitialMembers()));
    }

    /** Includes the initial members that have yet to create their replica, with an empty log. */
    private Survivors survivors(GroupId group, Replicas replicas, @Nullable Verdict seed) {
        boolean isPending = image.recoveries().pending().containsKey(group);
        List<SurveyedReplica> found = new ArrayList<>();
        for (SurveyedReplica replica : survey.of(group)) {
            PeerId node = replica.node();
            if (image.isMember(node) && mayVote(replicas, node)) {
                found.add(replica);
            } else if (image.isMember(node) && (isPending || !replicas.holders().contains(node))) {
                // Its node doesn't drop it: a pending recovery keeps it, or the image lacks the move that created it.
                found.add(replica.unlisted());
            }
        }
        SurveyedReplica origin = seed == null ? null : seed.source();
        for (PeerId peer : replicas.initialMembers()) {
            boolean isUnstarted = survey.nodes().contains(peer)
                    && image.isMember(peer)
                    && replicas.mayBootstrap(peer)
                    && survey.of(group).stream()
                            .noneMatch(replica -> replica.node().equals(peer));
            if (isUnstarted && (seed == null || origin != null && hasSeed(peer, origin, replicas))) {
                found.add(new SurveyedReplica(
                        peer,
                        survey.stale().contains(peer) ? Replica.Condition.STALE : Replica.Condition.SOUND,
                        "",
                        0,
                        LogSummary.empty(replicas.initialMembers()),
                        origin == null ? Map.of() : origin.streams(),
                        0));
            }
        }
        return new Survivors(found);
    }

    private boolean hasSeed(PeerId peer, SurveyedReplica origin, Replicas replicas) {
        return peer.equals(origin.node())
                || survey.of(Objects.requireNonNull(replicas.former())).stream()
                        .anyMatch(replica -> replica.node().equals(peer) && replica.isSound());
    }

    /** False for a peer that the group has certainly left behind. */
    private static boolean mayVote(Replicas replicas, PeerId peer) {
        Phase phase = replicas.recovery().get(peer);
        return replicas.holders().contains(peer)
                && phase != Phase.REMOVED
                && phase != Phase.RETIRED
                && phase != Phase.EXCLUDED;
    }

    private static boolean canFinish(GroupRecovery pending, Survivors survivors) {
        return pending.members().stream()
                .allMatch(member -> survivors.replicas().stream()
                        .anyMatch(replica -> replica.node().equals(member) && replica.isReadable()));
    }

    private static boolean isComplete(GroupRecovery recovery) {
        return recovery.streams().stream().noneMatch(RecoveredStream::mayLackMessages);
    }

    /** A node that is neither surveyed nor lost may hold newer entries, or help the lost nodes to a majority. */
    private Optional<String> obstacle(Set<PeerId> involved) {
        for (PeerId peer : involved) {
            boolean isRunning = survey.nodes().contains(peer);
            if (!isRunning && image.isMember(peer) && !options.lost().contains(peer)) {
                return Optional.of("node " + peer.node() + " is unreachable: start it, or declare it lost");
            }
            if (isRunning && !image.isMember(peer)) {
                return Optional.of("node " + peer.node() + " was removed but is still running: stop it");
            }
        }
        return Optional.empty();
    }

    private List<RecoveredStream> recoveredStreams(GroupId group, SurveyedReplica source, boolean isComplete) {
        return image.streams().in(group).stream()
                .map(stream -> {
                    Replica.Stream held = source.streams().get(stream.number());
                    // A stream that the replica lacks may have been moved by a change that the image lacks.
                    return held == null
                            ? new RecoveredStream(stream.number(), 0, 0, !isComplete || options.mayLackMetadata())
                            : new RecoveredStream(
                                    stream.number(), held.getLastSequence(), held.getLastTimeNanos(), !isComplete);
                })
                .toList();
    }

    private void withoutReplica(GroupId group, Replicas replicas, String loss) {
        Collection<StreamAssignment> streams = image.streams().in(group);
        List<PeerId> members = options.allowEmpty() && !streams.isEmpty()
                ? place(streams.iterator().next().config())
                : List.of();
        if (members.isEmpty()) {
            list(
                    group,
                    Report.Outcome.NO_REPLICA,
                    options.allowEmpty() ? loss + ", and no running node is suitable for it" : loss);
            return;
        }
        List<RecoveredStream> empty = streams.stream()
                .map(stream -> new RecoveredStream(stream.number(), 0, 0, true))
                .toList();
        add(group, replicas, new GroupRecovery(GroupId.drawn(options.random()), 0, members, empty));
    }

    /** As many running nodes as possible, up to the replica count. */
    private List<PeerId> place(StreamConfig config) {
        Set<String> running = survey.nodes().stream()
                .filter(image::isMember)
                .map(PeerId::node)
                .collect(Collectors.toSet());
        for (int count = config.replicas(); count > 0; count--) {
            Optional<List<PeerId>> peers =
                    Placement.choose(image, running, config.withReplicas(count), "", options.policy());
            if (peers.isPresent() && survey.nodes().containsAll(peers.get())) {
                return peers.get();
            }
        }
        return List.of();
    }

    private void add(GroupId group, Replicas replicas, GroupRecovery recovery) {
        commands.add(new RecoverGroup(group, replicas.revision(), recovery));
        list(recovery, false);
    }

    private void list(GroupRecovery recovery, boolean isInProgress) {
        List<String> damaged = survey.of(recovery.group()).stream()
                .filter(replica -> replica.condition() == Replica.Condition.DAMAGED)
                .map(replica -> replica.node().node())
                .toList();
        for (RecoveredStream recovered : recovery.streams()) {
            image.stream(recovered.number())
                    .ifPresent(stream -> lines.add(line(stream, recovered.lastSequence())
                            .setOutcome(recovery.isEmpty() ? Report.Outcome.EMPTY : Report.Outcome.CONTINUES)
                            .setSource(recovery.source().node())
                            .setLastSequence(recovered.lastSequence())
                            .setLastTimeNanos(recovered.lastTimeNanos())
                            .setMayLackMessages(recovered.mayLackMessages())
                            .setInProgress(isInProgress)
                            .addAllDamaged(recovered.mayLackMessages() ? damaged : List.of())
                            .build()));
        }
    }

    private void list(GroupId group, Report.Outcome outcome, String reason) {
        image.streams()
                .in(group)
                .forEach(stream -> lines.add(line(stream, 0)
                        .setOutcome(outcome)
                        .setReason(reason)
                        .setMayLackMessages(true)
                        .build()));
    }

    private Report.Stream.Builder line(StreamAssignment stream, long lastSequence) {
        List<PeerId> unusedCopies = unknownGroups.stream()
                .filter(replica -> replica.streams()
                                .getOrDefault(stream.number(), Replica.Stream.getDefaultInstance())
                                .getLastSequence()
                        > lastSequence)
                .map(SurveyedReplica::node)
                .toList();
        return Report.Stream.newBuilder()
                .setAccount(stream.account())
                .setName(stream.config().name())
                .addAllUnusedCopies(LostNodes.names(unusedCopies));
    }
}
