package io.tidemark.gateway.api;

import io.tidemark.gateway.api.advisory.Advisories;
import io.tidemark.gateway.api.request.ApiCall;
import io.tidemark.gateway.api.request.ApiResponse;
import io.tidemark.gateway.api.request.ApiServices;
import io.tidemark.gateway.api.request.StreamIndex;
import io.tidemark.gateway.json.api.ClusterRequestJson;
import io.tidemark.gateway.json.api.ClusterRequestJson.ClusterRequest;
import io.tidemark.gateway.json.api.ClusterRequestJson.MoveRequest;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Move;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.UnavailableException.Reason;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.command.StreamResponse.StreamStatus;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.ShortHash;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Handles the API's cluster operations: leader step-down, stream moves, and peer and server removal. */
final class ClusterApi {
    private final ApiServices services;
    private final StreamIndex index;
    private final StatusFetcher descriptions;
    private final StreamApi streams;
    private final Advisories advisories;

    ClusterApi(
            ApiServices services,
            StreamIndex index,
            StatusFetcher descriptions,
            StreamApi streams,
            Advisories advisories) {
        this.services = services;
        this.index = index;
        this.descriptions = descriptions;
        this.streams = streams;
        this.advisories = advisories;
    }

    /**
     * A stream and its consumers share one leader, so stepping down a consumer's leader also steps down the stream's.
     */
    CompletableFuture<ApiResponse> stepDown(ApiCall call) {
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

    /** True if the request wants the next leader in another cluster. No other cluster exists. */
    private boolean isElsewhere(ClusterRequest request) {
        return request.successor().preferred().isEmpty() && !services.server().isIn(request.cluster());
    }

    private static CompletableFuture<MetaReply> noSuccessor() {
        return CompletableFuture.completedFuture(
                new MetaReply.Refused(JetStreamApiError.NO_SUITABLE_PEERS.with("no replacement peer connected")));
    }

    /** Moves the stream's replica from the named peer to another node. */
    CompletableFuture<ApiResponse> removePeer(ApiCall call) {
        return ofStream(call, request -> stream -> {
            if (request.peer().isEmpty()) {
                return refused(JetStreamApiError.BAD_REQUEST);
            }
            return stream.peers().stream()
                    .map(PeerId::node)
                    .filter(node -> isNamed(node, request.peer()))
                    .findFirst()
                    .map(node -> services.meta().move(stream.id(), new Move.MoveTarget(Move.Cause.PEER_REMOVAL, node)))
                    .orElseGet(() -> refused(JetStreamApiError.PEER_NOT_MEMBER));
        });
    }

    /** Moves the stream's replica from the named server, or from its first peer if none is named, to another node. */
    CompletableFuture<ApiResponse> move(ApiCall call) {
        return call.with(ClusterRequestJson.readMove(call.body()), request -> {
            StreamAssignment stream = index.find(call.account(), call.streamName());
            if (stream == null) {
                return call.refused(JetStreamApiError.STREAM_NOT_FOUND);
            }
            if (!request.server().isEmpty() && !namesMember(request)) {
                return call.refused(JetStreamApiError.SERVER_NOT_MEMBER);
            }
            return stream.replicas().destination().stream()
                    .map(PeerId::node)
                    .filter(node -> request.server().isEmpty() || node.equals(request.server()))
                    .findFirst()
                    .map(node -> new Move.MoveTarget(Move.Cause.RELOCATION, node, request.tags()))
                    .map(wish -> services.meta().move(stream.id(), wish))
                    .orElseGet(() -> refused(JetStreamApiError.PEER_NOT_MEMBER))
                    .thenCompose(reply -> streams.updated(call, reply));
        });
    }

    private boolean namesMember(MoveRequest request) {
        return services.meta().image().nodes().containsKey(request.server())
                && services.server().isIn(request.cluster())
                && (request.domain().isEmpty()
                        || request.domain().equals(services.server().domain()));
    }

    CompletableFuture<ApiResponse> cancelMove(ApiCall call) {
        if (!services.server().isClustered()) {
            return call.refused(JetStreamApiError.CLUSTERING_REQUIRED);
        }
        return services.meta()
                .cancelMove(call.account(), call.streamName())
                .thenCompose(reply -> streams.updated(call, reply));
    }

    /** System account only. */
    CompletableFuture<ApiResponse> stepDownMeta(ApiCall call) {
        return call.with(
                ClusterRequestJson.read(call.body()),
                request -> (isElsewhere(request)
                                ? noSuccessor()
                                : services.meta().stepDown(request.successor()))
                        .thenCompose(reply -> answered(call, reply)));
    }

    /** System account only. Removes the node permanently; other nodes take over its replicas. */
    CompletableFuture<ApiResponse> removeServer(ApiCall call) {
        return call.with(
                ClusterRequestJson.read(call.body()),
                request -> wasDeclaredLost(request) ? answered(call, new MetaReply.Done(0)) : removeMember(call));
    }

    /** A script for nats-server removes the lost servers after a rescue, which has already removed them here. */
    private boolean wasDeclaredLost(ClusterRequest request) {
        MetaImage image = services.meta().image();
        String wanted = request.peerId().isEmpty() ? request.peer() : request.peerId();
        return image.recoveries().lost().stream()
                .anyMatch(peer -> isNamed(peer.node(), wanted) && !image.nodes().containsKey(peer.node()));
    }

    private CompletableFuture<ApiResponse> removeMember(ApiCall call) {
        return ofServer(
                call,
                node -> services.meta().removeNode(node).thenApply(reply -> {
                    if (!(reply instanceof MetaReply.Refused)) {
                        advisories.serverRemoved(call.account(), node.node());
                    }
                    return reply;
                }));
    }

    /**
     * System account only. Moves the node's replicas to other nodes, and keeps the node in the cluster. A group with no
     * replacement node stays in place, and the response is the error for that group.
     */
    CompletableFuture<ApiResponse> evacuateServer(ApiCall call) {
        return ofServer(call, node -> {
            Move.MoveTarget wish = new Move.MoveTarget(Move.Cause.WHOLE_GROUP, node.node());
            return services.meta().image().streams().groups().stream()
                    .map(group -> group.iterator().next())
                    .filter(stream -> stream.replicas().destination().contains(node))
                    .map(stream -> services.meta().move(stream.id(), wish))
                    .reduce(
                            CompletableFuture.completedFuture(new MetaReply.Done(0)),
                            (all, next) -> all.thenCombine(
                                    next, (one, other) -> one instanceof MetaReply.Refused ? one : other));
        });
    }

    /** A consumer has no peers of its own. */
    CompletableFuture<ApiResponse> removeConsumerPeer(ApiCall call) {
        return ofStream(
                call,
                request -> stream -> CompletableFuture.completedFuture(
                        new MetaReply.Refused(
                                request.peer().isEmpty()
                                        ? JetStreamApiError.BAD_REQUEST.rejected()
                                        : JetStreamApiError.PEER_REMAP.with(
                                                "CONSUMER.PEER.REMOVE and CONSUMER.PEER.EVACUATE are not supported, because a consumer runs on its stream's peers: remove the peer from the stream"))));
    }

    private CompletableFuture<ApiResponse> ofServer(
            ApiCall call, Function<PeerId, CompletableFuture<MetaReply>> action) {
        return call.with(ClusterRequestJson.read(call.body()), request -> {
            String wanted = request.peerId().isEmpty() ? request.peer() : request.peerId();
            return services.meta().image().nodes().values().stream()
                    .filter(node -> isNamed(node.name(), wanted))
                    .findFirst()
                    .map(node -> action.apply(node.raft().id()))
                    .orElseGet(() -> refused(
                            call.isBodyEmpty() ? JetStreamApiError.BAD_REQUEST : JetStreamApiError.SERVER_NOT_MEMBER))
                    .thenCompose(reply -> answered(call, reply));
        });
    }

    private CompletableFuture<ApiResponse> ofStream(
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

    /** A request may identify a node by its name or by the peer id that responses show. */
    private static boolean isNamed(String node, String wanted) {
        return node.equals(wanted) || ShortHash.of(node).equals(wanted);
    }

    private static CompletableFuture<MetaReply> refused(JetStreamApiError error) {
        return CompletableFuture.completedFuture(new MetaReply.Refused(error.rejected()));
    }

    private static CompletableFuture<ApiResponse> answered(ApiCall call, MetaReply reply) {
        return reply instanceof MetaReply.Refused
                ? call.refused(reply)
                : CompletableFuture.completedFuture(call.success());
    }
}
