package io.tidemark.gateway.api;

import io.tidemark.gateway.api.advisory.Advisories;
import io.tidemark.gateway.api.request.ApiCall;
import io.tidemark.gateway.api.request.ApiResponse;
import io.tidemark.gateway.api.request.ServerIdentity;
import io.tidemark.gateway.json.api.ClusterRequestJson;
import io.tidemark.meta.recovery.proto.RecoveryProto.Report;
import io.tidemark.meta.recovery.proto.RecoveryProto.Request;
import io.tidemark.stream.model.JetStreamApiError;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Handles {@code META.RESCUE}. nats-server lowers the meta group's quorum for a while; here the request confirms a
 * recovery in which all unreachable nodes are lost.
 */
record RescueApi(Function<Request, CompletableFuture<Report>> recovery, ServerIdentity server, Advisories advisories) {
    CompletableFuture<ApiResponse> rescue(ApiCall call) {
        if (call.isBodyEmpty()) {
            return call.refused(JetStreamApiError.BAD_REQUEST);
        }
        return call.with(
                ClusterRequestJson.readRescue(call.body()),
                quorum -> quorum < 1
                        ? call.refused(JetStreamApiError.RESCUE_NOT_APPLIED.with(
                                "raft: rescue quorum must be between 1 and current quorum"))
                        : recovery.apply(Request.newBuilder()
                                        .setConfirm(true)
                                        .setRescueQuorum(quorum)
                                        .build())
                                .thenApply(report -> response(call, report)));
    }

    private ApiResponse response(ApiCall call, Report report) {
        if (!report.getError().isEmpty()) {
            return call.failure(JetStreamApiError.RESCUE_NOT_APPLIED.with(report.getError()));
        }
        Report.Meta meta = report.getMeta();
        advisories.metaRescued(call.account(), meta.getPreviousQuorum(), meta.getQuorum());
        return call.success(json -> json.text("server", server.name())
                .text("server_id", server.id())
                .number("prev_quorum", meta.getPreviousQuorum())
                .number("new_quorum", meta.getQuorum()));
    }
}
