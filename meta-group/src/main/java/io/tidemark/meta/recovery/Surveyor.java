package io.tidemark.meta.recovery;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.tidemark.meta.recovery.proto.RecoveryProto.Call;
import io.tidemark.meta.recovery.proto.RecoveryProto.NodeReplicas;
import io.tidemark.meta.recovery.proto.RecoveryProto.Replica;
import io.tidemark.meta.recovery.proto.RecoveryProto.Survey;
import io.tidemark.meta.state.MetaStateMachine;
import io.tidemark.raft.DamagedGroupException;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.recovery.Fence;
import io.tidemark.raft.recovery.RecoveryHost;
import io.tidemark.storage.Bytes;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Asks all reachable nodes about their replicas, and answers that question for this node. Methods block. */
record Surveyor(PeerId self, RecoveryHost host, StreamContents contents, Fence fence, RecoveryLink link) {
    /** Long enough to replay the logs of a node that has just started. */
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    ClusterSurvey ask(Survey survey) {
        Bytes call = Bytes.wrap(Call.newBuilder().setSurvey(survey).build().toByteArray());
        Map<PeerId, CompletableFuture<Bytes>> asked = new TreeMap<>();
        link.reachable().forEach(node -> asked.put(node, link.call(node, call)));
        Map<PeerId, NodeReplicas> answers = new TreeMap<>(Map.of(self, answer(survey)));
        asked.forEach((node, answer) -> answers.put(
                node,
                parse(
                        NodeReplicas.parser(),
                        RecoveryException.await(
                                answer,
                                TIMEOUT,
                                "node " + node.node() + ", which must run this release, didn't report its replicas"))));
        return ClusterSurvey.of(answers);
    }

    /** The fence is extended first, so that no group can commit anything with the lost nodes after its report. */
    NodeReplicas answer(Survey survey) {
        fence.extend(new Fence.State(
                survey.getGeneration(),
                SurveyedReplica.peers(survey.getSurvivorsList()),
                SurveyedReplica.peers(survey.getLostList())));
        link.closeFenced();
        NodeReplicas.Builder answer = NodeReplicas.newBuilder()
                .setGeneration(fence.state().generation())
                .setStale(host.isStale());
        for (GroupId group : host.onDisk()) {
            if (survey.getGroupsCount() == 0 || survey.getGroupsList().contains(group.toString())) {
                report(group, survey).ifPresent(report -> answer.addReplicas(report.setGroup(group.toString())));
            }
        }
        return answer.build();
    }

    private Optional<Replica.Builder> report(GroupId group, Survey survey) {
        CompletableFuture<Optional<Replica.Builder>> report = group.toString().equals(survey.getMetaGroup())
                ? host.inspect(group, new MetaStateMachine(), SurveyedReplica::report)
                : host.inspect(group, contents.machine(), replica -> {
                    Replica.Builder fields = SurveyedReplica.report(replica);
                    contents.describe(replica.content(), survey.getKnownRevision(), fields);
                    return fields;
                });
        return RecoveryException.await(
                report.exceptionally(Surveyor::trouble), TIMEOUT, "group " + group + " wasn't read");
    }

    private static Optional<Replica.Builder> trouble(Throwable failure) {
        Throwable cause = UnavailableException.causeOf(failure);
        return Optional.of(Replica.newBuilder()
                .setCondition(
                        cause instanceof DamagedGroupException
                                ? Replica.Condition.DAMAGED
                                : Replica.Condition.UNAVAILABLE)
                .setTrouble(String.valueOf(cause.getMessage())));
    }

    static <T> T parse(Parser<T> parser, Bytes bytes) {
        try {
            return parser.parseFrom(bytes.array(), bytes.offset(), bytes.size());
        } catch (InvalidProtocolBufferException e) {
            throw new RecoveryException("a node sent a malformed recovery message", e);
        }
    }
}
