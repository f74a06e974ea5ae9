package io.tidemark.meta.recovery;

import io.tidemark.meta.MetaGroup;
import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.command.RecoveryCommand.DeclareLost;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.recovery.proto.RecoveryProto.Report;
import io.tidemark.meta.recovery.proto.RecoveryProto.Request;
import io.tidemark.meta.recovery.proto.RecoveryProto.Survey;
import io.tidemark.meta.state.MetaStateMachine;
import io.tidemark.meta.state.MetaTables;
import io.tidemark.raft.AppliedEntry;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.Position;
import io.tidemark.raft.recovery.RecoveryHost;
import io.tidemark.storage.GroupStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Plans one recovery and, if it is confirmed, starts it. Blocks.
 *
 * <p>The lost nodes are fenced first, and the plan is made from a survey after that, when no group without a majority
 * can commit anything any more. The plan then goes into the meta group's log, and {@link PendingRecoveries} carries it
 * out. An interrupted run has therefore either recorded its decision about a group, or changed nothing in that group.
 */
final class RecoveryRun {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryRun.class);
    private static final Duration META_TIMEOUT = Duration.ofSeconds(30);

    /** Recovery commands don't depend on their position. */
    private static final Position UNUSED = new Position(0, 0, 0, 0);

    private final MetaGroup meta;
    private final Surveyor surveyor;
    private final GroupId metaGroup;
    private final RandomGenerator random;

    /** The plan for a meta group without a majority, and the commands that its log gets. */
    private record MetaPlan(
            MetaImage before,
            RecoveryPlan streams,
            List<String> unknownStreams,
            List<MetaCommand> commands,
            long revision) {}

    RecoveryRun(MetaGroup meta, Surveyor surveyor, GroupId metaGroup, RandomGenerator random) {
        this.meta = meta;
        this.surveyor = surveyor;
        this.metaGroup = metaGroup;
        this.random = random;
    }

    /** Surveys only the meta group. */
    ClusterSurvey surveyMeta() {
        return surveyor.ask(survey().addGroups(metaGroup.toString()).build());
    }

    /** Recovers the streams of a cluster whose meta group has a majority. */
    Report recoverStreams(Request request) {
        RecoveryException.await(
                meta.caughtUp(), META_TIMEOUT, "the meta group has a majority, but no leader yet. Try again");
        ClusterSurvey survey = surveyor.ask(survey().build());
        MetaImage image = meta.image();
        LostNodes nodes = LostNodes.of(image, survey.nodes(), request);
        Function<ClusterSurvey, RecoveryPlan> planner = replicas ->
                plan(meta.image(), replicas, nodes.lost(), request, false).plan(group -> true);
        RecoveryPlan plan = planner.apply(survey);
        if (request.getConfirm()) {
            checkFeatureLevel(image, nodes.absent());
            plan = fenceAndPlan(union(nodes.lost(), plan.lost()), survey(), planner);
            plan.commands().forEach(this::submit);
        }
        return report(image, survey, nodes, plan).build();
    }

    /** Recovers the stream's group without the nodes that were removed from the cluster, if that provably loses nothing. */
    void recoverIfComplete(StreamAssignment stream) {
        Survey.Builder survey = survey().addGroups(stream.group().toString());
        GroupId former = stream.replicas().former();
        if (former != null) {
            survey.addGroups(former.toString());
        }
        Function<ClusterSurvey, RecoveryPlan> planner =
                replicas -> plan(meta.image(), replicas, Set.of(), Request.getDefaultInstance(), false)
                        .plan(stream.group()::equals);
        RecoveryPlan plan = planner.apply(surveyor.ask(survey.build()));
        if (losesNothing(plan)) {
            plan = fenceAndPlan(plan.lost(), survey, planner);
            if (losesNothing(plan)) {
                plan.commands().forEach(this::submit);
            }
        }
    }

    private static boolean losesNothing(RecoveryPlan plan) {
        return !plan.commands().isEmpty() && plan.streams().stream().noneMatch(Report.Stream::getMayLackMessages);
    }

    /** Repeats until the plan depends on no further lost node. */
    private RecoveryPlan fenceAndPlan(
            Set<PeerId> known, Survey.Builder survey, Function<ClusterSurvey, RecoveryPlan> planner) {
        for (Set<PeerId> lost = known; ; ) {
            if (!meta.image().recoveries().lost().containsAll(lost)) {
                submit(new DeclareLost(List.copyOf(lost)));
                LOG.warn("nodes declared lost: {}", lost);
            }
            RecoveryPlan plan = planner.apply(surveyor.ask(
                    survey.clearLost().addAllLost(SurveyedReplica.texts(lost)).build()));
            if (lost.containsAll(plan.lost())) {
                return plan;
            }
            lost = union(lost, plan.lost());
        }
    }

    /** Recovers the meta group from this node's replica, together with the streams. */
    Report recoverMeta(Request request, ClusterSurvey first) {
        new Survivors(first.of(metaGroup)).unavailable().ifPresent(trouble -> {
            throw new RecoveryException("the metadata can't be recovered yet, because " + trouble);
        });
        MetaImage image = inspectMeta(replica -> MetaTables.image(replica.content()));
        LostNodes nodes = LostNodes.of(image, first.nodes(), request);
        if (!nodes.absent().isEmpty()) {
            throw new RecoveryException(
                    "the meta group can't be recovered while " + String.join(", ", LostNodes.names(nodes.absent()))
                            + " may return: start it, or add it to --lost");
        }
        Survey.Builder question = survey().setKnownRevision(image.revision());
        long generation = Math.max(first.generation(), image.recoveries().generation()) + 1;
        Set<PeerId> lost = nodes.lost();
        if (request.getConfirm()) {
            question.setGeneration(generation)
                    .addAllSurvivors(SurveyedReplica.texts(first.nodes()))
                    .addAllLost(SurveyedReplica.texts(lost));
        }
        ClusterSurvey survey = surveyor.ask(question.build());
        Survivors survivors = new Survivors(survey.of(metaGroup));
        SurveyedReplica source = survivors
                .source()
                .filter(replica -> replica.node().equals(meta.self()))
                .orElse(null);
        if (source == null
                || survivors.hasQuorum()
                || survivors.unavailable().isPresent()
                || !survey.nodes().equals(first.nodes())) {
            throw new RecoveryException("the cluster has changed meanwhile: run the command again");
        }
        boolean isComplete = survivors.isComplete(source);
        MetaPlan plan =
                inspectMeta(replica -> planWithMeta(replica.content(), survey, lost, generation, request, isComplete));
        List<PeerId> voters = survivors.voters(source);
        if (request.getConfirm()) {
            forceMeta(survivors.nextTerm(), members(plan.before(), survey, voters), plan.commands());
            LOG.warn(
                    "the meta group was recovered from this node's replica without {}; {}",
                    LostNodes.names(lost),
                    isComplete ? "no change is missing" : "recent changes to streams and consumers may be missing");
        }
        return report(plan.before(), survey, nodes, plan.streams())
                .addAllUnknownStreams(plan.unknownStreams())
                .setMeta(Report.Meta.newBuilder()
                        .setSource(source.node().node())
                        .setRevision(plan.revision())
                        .setMayLackChanges(!isComplete)
                        .setPreviousQuorum(
                                source.log().latestConfiguration().voters().size() / 2 + 1)
                        .setQuorum(voters.size() / 2 + 1))
                .build();
    }

    /** Streams are planned for the image that the first commands will produce. All unreachable stores are fenced by the new generation. */
    private MetaPlan planWithMeta(
            GroupStore content,
            ClusterSurvey survey,
            Set<PeerId> lost,
            long generation,
            Request request,
            boolean isComplete) {
        MetaImage before = MetaTables.image(content);
        MetadataGap gap = MetadataGap.of(before, survey, generation, random);
        List<MetaCommand> commands =
                new ArrayList<>(List.of(gap.command(), new DeclareLost(List.copyOf(new TreeSet<>(lost)))));
        MetaStateMachine machine = new MetaStateMachine();
        machine.open(content);
        content.write(AppliedEntry.of(machine, content, UNUSED, commands).batch());
        RecoveryPlan streams = plan(MetaTables.image(content), survey, lost, request, !isComplete)
                .plan(group -> true);
        commands.addAll(streams.commands());
        content.write(AppliedEntry.of(machine, content, UNUSED, List.<MetaCommand>copyOf(streams.commands()))
                .batch());
        return new MetaPlan(before, streams, gap.unknownStreams(), commands, MetaTables.revision(content));
    }

    /** Survivors that don't vote become listeners, and are promoted like any other. */
    private List<Peer> members(MetaImage image, ClusterSurvey survey, List<PeerId> voters) {
        List<Peer> members = new ArrayList<>();
        for (SurveyedReplica replica : survey.of(metaGroup)) {
            PeerId peer = replica.node();
            if (voters.contains(peer) || replica.isReadable() && image.isMember(peer)) {
                NodeEntry node = image.nodes().get(peer.node());
                if (node == null) {
                    throw new RecoveryException("node " + peer.node() + " was removed but is still running: stop it");
                }
                members.add(new Peer(
                        peer, node.raft().address(), voters.contains(peer) ? Peer.Kind.VOTER : Peer.Kind.LISTENER));
            }
        }
        return members;
    }

    private void forceMeta(long term, List<Peer> members, List<MetaCommand> commands) {
        RecoveryException.await(
                surveyor.host().force(metaGroup, term, members, commands),
                Surveyor.TIMEOUT,
                "the meta group's log wasn't extended");
    }

    private <T> T inspectMeta(Function<RecoveryHost.Replayed, T> reader) {
        return RecoveryException.await(
                        surveyor.host().inspect(metaGroup, new MetaStateMachine(), reader),
                        Surveyor.TIMEOUT,
                        "the metadata wasn't read")
                .orElseThrow(() -> new RecoveryException("this node has no metadata"));
    }

    private StreamPlanner plan(
            MetaImage image, ClusterSurvey survey, Set<PeerId> lost, Request request, boolean mayLackMetadata) {
        return new StreamPlanner(
                image,
                survey,
                new StreamPlanner.Options(lost, request.getAllowEmpty(), mayLackMetadata, meta.policy(), random));
    }

    /** The nodes that answered the survey run this release. An absent node may not. */
    private static void checkFeatureLevel(MetaImage image, Set<PeerId> absent) {
        if (image.featureLevel() < 7 && !absent.isEmpty()) {
            throw new RecoveryException("the cluster is being upgraded: upgrade and start "
                    + String.join(", ", LostNodes.names(absent)) + ", or add it to --lost");
        }
    }

    private void submit(MetaCommand command) {
        MetaReply reply = RecoveryException.await(
                meta.submit(command),
                META_TIMEOUT,
                "the recovery was interrupted; run the command again. The meta group didn't answer");
        if (reply instanceof MetaReply.Refused) {
            throw new RecoveryException("the cluster has changed meanwhile: run the command again");
        }
    }

    private Survey.Builder survey() {
        return Survey.newBuilder().setMetaGroup(metaGroup.toString()).setKnownRevision(Long.MAX_VALUE);
    }

    private static Report.Builder report(MetaImage image, ClusterSurvey survey, LostNodes nodes, RecoveryPlan plan) {
        return Report.newBuilder()
                .addAllRunning(LostNodes.names(
                        survey.nodes().stream().filter(image::isMember).toList()))
                .addAllLost(LostNodes.names(nodes.lost()))
                .addAllAbsent(LostNodes.names(nodes.absent()))
                .addAllStreams(plan.streams())
                .setUnaffectedStreams(image.streams().size() - plan.streams().size());
    }

    private static Set<PeerId> union(Set<PeerId> one, Set<PeerId> other) {
        Set<PeerId> all = new TreeSet<>(one);
        all.addAll(other);
        return all;
    }
}
