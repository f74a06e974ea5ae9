package io.tidemark.node.monitor;

import io.tidemark.gateway.json.Json;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.node.backend.Backend;
import io.tidemark.node.backend.StoreStack;
import io.tidemark.node.monitor.Monitoring.Query;
import io.tidemark.node.monitor.Monitoring.Result;
import io.tidemark.raft.PeerId;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@code /healthz}: the health of this node, or of an account, a stream or a consumer on it. */
public final class HealthEndpoint implements MonitoringResponse {

    private final Supplier<@Nullable Backend> backend;

    HealthEndpoint(Supplier<@Nullable Backend> backend) {

        this.backend = backend;
    }

    /** The type of an error. From {@code ACCOUNT} on, a detailed error names the asset and its parents. */
    private enum Kind {
        BAD_REQUEST,
        CONNECTION,
        JETSTREAM,
        ACCOUNT,
        STREAM,
        CONSUMER
    }

    private record HealthError(int status, Kind kind, String error) {}

    /** The stream or consumer to check; the names are empty for a check of the whole node. */
    private record Asset(String account, String stream, String consumer) {}

    /** The HTTP response, whose status code also carries the result. */
    Result answer(Query query) {
        return answer(query, examine(query));
    }

    /** The endpoint of a node that is alive, but closed because of {@code trouble} until it restarts. */
    public static Monitoring.Endpoint ofClosedNode(String trouble) {
        return query ->
                answer(query, isLiveness(query) ? Optional.empty() : healthError(503, Kind.CONNECTION, trouble));
    }

    private static boolean isLiveness(Query query) {
        return query.flag("js-enabled-only") || query.flag("js-enabled");
    }

    private static Result answer(Query query, Optional<HealthError> found) {
        return new Result(status(found), "application/json", Json.object(json -> write(json, query, found)));
    }

    @Override
    public void write(Json json, Query query) {
        Optional<HealthError> found = examine(query);
        write(json, query, found);
        json.number("status_code", status(found));
    }

    private Optional<HealthError> examine(Query query) {
        Backend behind = backend.get();
        return behind == null ? Optional.empty() : healthError(behind, query, asset(query));
    }

    private static int status(Optional<HealthError> found) {
        return found.map(HealthError::status).orElse(200);
    }

    private static Asset asset(Query query) {
        return new Asset(query.text("account"), query.text("stream"), query.text("consumer"));
    }

    private static void write(Json json, Query query, Optional<HealthError> found) {
        boolean isDetailed = query.flag("details");
        found.ifPresentOrElse(
                healthError -> write(json, healthError, asset(query), isDetailed), () -> json.text("status", "ok"));
    }

    private static void write(Json json, HealthError healthError, Asset asset, boolean isDetailed) {
        boolean isError = isDetailed || healthError.kind.compareTo(Kind.JETSTREAM) < 0;
        json.text("status", isError ? "error" : "unavailable");
        if (!isDetailed) {
            json.text("error", healthError.error);
            return;
        }
        json.objects("errors", List.of(healthError), (fields, one) -> {
            fields.text("type", one.kind.name());
            if (one.kind.compareTo(Kind.ACCOUNT) >= 0) {
                fields.text("account", asset.account);
            }
            if (one.kind.compareTo(Kind.STREAM) >= 0) {
                fields.text("stream", asset.stream);
            }
            if (one.kind == Kind.CONSUMER) {
                fields.text("consumer", asset.consumer);
            }
            fields.text("error", one.error);
        });
    }

    private Optional<HealthError> healthError(Backend behind, Query query, Asset asset) {
        if (asset.account.isEmpty() && !asset.stream.isEmpty()) {
            return healthError(400, Kind.BAD_REQUEST, "\"account\" must not be empty when checking stream health");
        }
        if (asset.stream.isEmpty() && !asset.consumer.isEmpty()) {
            return healthError(400, Kind.BAD_REQUEST, "\"stream\" must not be empty when checking consumer health");
        }
        if (isLiveness(query)) {
            // The liveness probe of the NATS Helm chart: a node that is starting or cut off from its cluster is alive.
            return Optional.empty();
        }
        if (!behind.isOpen()) {
            return healthError(
                    500, Kind.CONNECTION, "server is not ready for connections: it waits for " + missing(behind));
        }
        if (query.flag("js-server-only") || behind.store().isEmpty()) {
            return Optional.empty();
        }
        if (!behind.store().get().isLed()) {
            return healthError(503, Kind.JETSTREAM, "JetStream has not established contact with a meta leader");
        }
        if (asset.account.isEmpty()) {
            return ofNode(behind.store().get());
        }
        if (behind.store().get().accounts().limits(asset.account) == null) {
            return healthError(404, Kind.ACCOUNT, "JetStream account \"" + asset.account + "\" not found");
        }
        return asset.stream.isEmpty() ? Optional.empty() : ofStream(behind, asset);
    }

    private static String missing(Backend behind) {
        String neighbours = behind.missingNeighbours();
        return neighbours.isEmpty() ? behind.missingStreams() : neighbours;
    }

    /** Checks the disk and the replicas. */
    private static Optional<HealthError> ofNode(StoreStack store) {
        return store.diskTrouble()
                .map(trouble -> "JetStream can't store: " + trouble)
                .or(store.health()::trouble)
                .map(error -> new HealthError(503, Kind.JETSTREAM, error));
    }

    private static Optional<HealthError> ofStream(Backend behind, Asset asset) {
        MetaImage image = behind.meta().map(meta -> meta.image()).orElse(MetaImage.EMPTY);
        StreamAssignment stream = image.stream(asset.account, asset.stream).orElse(null);
        if (stream == null) {
            return healthError(
                    404,
                    Kind.STREAM,
                    "JetStream stream \"" + asset.stream + "\" not found on account \"" + asset.account + "\"");
        }
        if (!asset.consumer.isEmpty() && !stream.consumers().containsKey(asset.consumer)) {
            return healthError(
                    404,
                    Kind.CONSUMER,
                    "JetStream consumer \"" + asset.consumer + "\" not found for stream \"" + asset.stream
                            + "\" on account \"" + asset.account + "\"");
        }
        PeerId self = behind.host().map(host -> host.self()).orElse(null);
        if (!stream.peers().contains(self)) {
            return behind.store()
                    .map(StoreStack::health)
                    .filter(health -> health.isRetiring(stream))
                    .flatMap(health -> health.trouble(stream))
                    .map(error -> new HealthError(503, Kind.STREAM, error));
        }
        return behind.running(stream).isEmpty()
                ? healthError(
                        503,
                        Kind.STREAM,
                        "JetStream stream '" + asset.account + " > " + asset.stream
                                + "' is not current: its replica isn't running here")
                : behind.store()
                        .flatMap(store -> store.health().trouble(stream))
                        .map(error -> new HealthError(503, Kind.STREAM, error));
    }

    private static Optional<HealthError> healthError(int status, Kind kind, String error) {
        return Optional.of(new HealthError(status, kind, error));
    }
}
