package io.tidemark.gateway.api;

import io.tidemark.gateway.json.ClusterRequestJson;
import io.tidemark.gateway.json.ClusterRequestJson.ClusterRequest;
import io.tidemark.meta.MetaImage.StreamAssignment;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.UnavailableException.Reason;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.command.StreamResponse.StreamStatus;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.ShortHash;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The API's operations on who leads and who carries what. */
final class ClusterApi {
    private final ApiServices services;
    private final StreamIndex index;
    private final Descriptions descriptions;

    ClusterApi(ApiServices services, StreamIndex index, Descriptions descriptions) {
        this.services = services;
        this.index = index;
        this.descriptions = descriptions;
    }

    /** A stream and its consumers have one leader: a consumer's steps down with it. */
    CompletableFuture<ApiAnswer> stepDown(ApiCall call) {
        return ofStream(
                call,
                request -> stream -> isElsewhere(request)
                        ? noSuccessor()
                        : descriptions.stream(stream.number(), 0)
                                .thenCompose(response -> services.meta()
                                        .stepDown(stream.group(), leader(stream, response), request.successor())));
    }

    private static PeerId leader(StreamAssignment stream, StreamResponse response) {
        PeerId leader = response instanceof StreamStatus status
                ? status.group().leadership().leader()
                : null;
        if (leader == null) {
            throw new UnavailableException(
                    Reason.NOT_LEADER, "stream " + stream.config().name() + " has no leader");
        }
        return leader;
    }

    /** Whether the next leader is wanted in another cluster than this one, which is the only one. */
    private boolean isElsewhere(ClusterRequest request) {
        return request.successor().preferred().isEmpty() && !services.server().isIn(request.cluster());
    }

    private static CompletableFuture<MetaReply> noSuccessor() {
        return CompletableFuture.completedFuture(
                new MetaReply.Refused(JetStreamApiError.NO_SUITABLE_PEERS.with("no replacement peer connected")));
    }

    /** Has another node carry the stream in the place of the one that is named. */
    CompletableFuture<ApiAnswer> removePeer(ApiCall call) {
        return ofStream(call, request -> stream -> {
            if (request.peer().isEmpty()) {
                return refused(JetStreamApiError.BAD_REQUEST);
            }
            return stream.peers().stream()
                    .map(PeerId::node)
                    .filter(node -> isNamed(node, request.peer()))
                    .findFirst()
                    .map(node -> services.meta().movePeer(call.account(), call.streamName(), node))
                    .orElseGet(() -> refused(JetStreamApiError.PEER_NOT_MEMBER));
        });
    }

    /** For the system account. */
    CompletableFuture<ApiAnswer> stepDownMeta(ApiCall call) {
        return call.with(
                ClusterRequestJson.read(call.body()),
                request -> (isElsewhere(request)
                                ? noSuccessor()
                                : services.meta().stepDown(request.successor()))
                        .thenCompose(reply -> answered(call, reply)));
    }

    /** For the system account: the node is gone for good, and others take over what it carried. */
    CompletableFuture<ApiAnswer> removeServer(ApiCall call) {
        return call.with(ClusterRequestJson.read(call.body()), request -> {
            String wanted = request.peerId().isEmpty() ? request.peer() : request.peerId();
            return services.meta().image().nodes().values().stream()
                    .filter(node -> isNamed(node.name(), wanted))
                    .findFirst()
                    .map(node ->
                            services.meta().removeNode(node.raft().id()).thenCompose(reply -> answered(call, reply)))
                    .orElseGet(() -> call.refused(JetStreamApiError.SERVER_NOT_MEMBER));
        });
    }

    private CompletableFuture<ApiAnswer> ofStream(
            ApiCall call, Function<ClusterRequest, Function<StreamAssignment, CompletableFuture<MetaReply>>> action) {
        if (!services.server().isClustered()) {
            return call.refused(JetStreamApiError.CLUSTERING_REQUIRED);
        }
        return call.with(ClusterRequestJson.read(call.body()), request -> {
            StreamAssignment stream = index.find(call.account(), call.streamName());
            if (stream == null) {
                return call.refused(JetStreamApiError.STREAM_NOT_FOUND);
            }
            if (call.arguments().size() > 1 && !stream.consumers().containsKey(call.consumerName())) {
                return call.refused(JetStreamApiError.CONSUMER_NOT_FOUND);
            }
            return action.apply(request).apply(stream).thenCompose(reply -> answered(call, reply));
        });
    }

    /** Nodes are called by their names, or by the ids that responses show beside them. */
    private static boolean isNamed(String node, String wanted) {
        return node.equals(wanted) || ShortHash.of(node).equals(wanted);
    }

    private static CompletableFuture<MetaReply> refused(JetStreamApiError error) {
        return CompletableFuture.completedFuture(new MetaReply.Refused(error.rejected()));
    }

    private static CompletableFuture<ApiAnswer> answered(ApiCall call, MetaReply reply) {
        return reply instanceof MetaReply.Refused
                ? call.refused(reply)
                : CompletableFuture.completedFuture(call.success());
    }
}
