package io.tidemark.node.monitor;

import io.tidemark.gateway.json.Json;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.node.backend.Backend;
import io.tidemark.node.backend.StoreStack;
import io.tidemark.node.monitor.Monitoring.Answer;
import io.tidemark.node.monitor.Monitoring.Query;
import io.tidemark.raft.PeerId;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@code /healthz}: whether this node, or an account, a stream or a consumer on it, is well. */
public final class HealthEndpoint implements MonitoringResponse {

    private final Supplier<@Nullable Backend> backend;

    HealthEndpoint(Supplier<@Nullable Backend> backend) {

        this.backend = backend;
    }

    /** What isn't well; errors name it and what it belongs to. */
    private enum Kind {
        BAD_REQUEST,
        CONNECTION,
        JETSTREAM,
        ACCOUNT,
        STREAM,
        CONSUMER
    }

    private record Ailment(int status, Kind kind, String error) {}

    /** The stream or consumer whose health is asked for; empty names where only the node's is. */
    private record Asset(String account, String stream, String consumer) {}

    /** Over HTTP, where the status says it, too. */
    Answer answer(Query query) {
        return answer(query, examine(query));
    }

    /** Of a node that is alive, and closed for this trouble until it starts again. */
    public static Monitoring.Page ofClosedNode(String trouble) {
        return query -> answer(query, isLiveness(query) ? Optional.empty() : ailment(503, Kind.CONNECTION, trouble));
    }

    private static boolean isLiveness(Query query) {
        return query.flag("js-enabled-only") || query.flag("js-enabled");
    }

    private static Answer answer(Query query, Optional<Ailment> found) {
        return new Answer(status(found), "application/json", Json.object(json -> write(json, query, found)));
    }

    @Override
    public void write(Json json, Query query) {
        Optional<Ailment> found = examine(query);
        write(json, query, found);
        json.number("status_code", status(found));
    }

    private Optional<Ailment> examine(Query query) {
        Backend behind = backend.get();
        return behind == null ? Optional.empty() : ailment(behind, query, asset(query));
    }

    private static int status(Optional<Ailment> found) {
        return found.map(Ailment::status).orElse(200);
    }

    private static Asset asset(Query query) {
        return new Asset(query.text("account"), query.text("stream"), query.text("consumer"));
    }

    private static void write(Json json, Query query, Optional<Ailment> found) {
        boolean isDetailed = query.flag("details");
        found.ifPresentOrElse(
                ailment -> write(json, ailment, asset(query), isDetailed), () -> json.text("status", "ok"));
    }

    private static void write(Json json, Ailment ailment, Asset asset, boolean isDetailed) {
        boolean isError = isDetailed || ailment.kind.compareTo(Kind.JETSTREAM) < 0;
        json.text("status", isError ? "error" : "unavailable");
        if (!isDetailed) {
            json.text("error", ailment.error);
            return;
        }
        json.objects("errors", List.of(ailment), (fields, one) -> {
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

    private Optional<Ailment> ailment(Backend behind, Query query, Asset asset) {
        if (asset.account.isEmpty() && !asset.stream.isEmpty()) {
            return ailment(400, Kind.BAD_REQUEST, "\"account\" must not be empty when checking stream health");
        }
        if (asset.stream.isEmpty() && !asset.consumer.isEmpty()) {
            return ailment(400, Kind.BAD_REQUEST, "\"stream\" must not be empty when checking consumer health");
        }
        if (isLiveness(query)) {
            // The liveness probe of nats-server's chart: a node that starts or has lost the others is alive.
            return Optional.empty();
        }
        if (!behind.isOpen()) {
            return ailment(
                    500, Kind.CONNECTION, "server is not ready for connections: it waits for " + missing(behind));
        }
        if (query.flag("js-server-only") || behind.store().isEmpty()) {
            return Optional.empty();
        }
        if (!behind.store().get().isLed()) {
            return ailment(503, Kind.JETSTREAM, "JetStream has not established contact with a meta leader");
        }
        if (asset.account.isEmpty()) {
            return ofNode(behind.store().get());
        }
        if (behind.store().get().accounts().limits(asset.account) == null) {
            return ailment(404, Kind.ACCOUNT, "JetStream account \"" + asset.account + "\" not found");
        }
        return asset.stream.isEmpty() ? Optional.empty() : ofStream(behind, asset);
    }

    private static String missing(Backend behind) {
        String neighbours = behind.missingNeighbours();
        return neighbours.isEmpty() ? behind.missingStreams() : neighbours;
    }

    /** The disk, and the replicas. */
    private static Optional<Ailment> ofNode(StoreStack store) {
        return store.diskTrouble()
                .map(trouble -> "JetStream can't store: " + trouble)
                .or(store.health()::trouble)
                .map(error -> new Ailment(503, Kind.JETSTREAM, error));
    }

    private static Optional<Ailment> ofStream(Backend behind, Asset asset) {
        MetaImage image = behind.meta().map(meta -> meta.image()).orElse(MetaImage.EMPTY);
        StreamAssignment stream = image.stream(asset.account, asset.stream).orElse(null);
        if (stream == null) {
            return ailment(
                    404,
                    Kind.STREAM,
                    "JetStream stream \"" + asset.stream + "\" not found on account \"" + asset.account + "\"");
        }
        if (!asset.consumer.isEmpty() && !stream.consumers().containsKey(asset.consumer)) {
            return ailment(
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
                    .map(error -> new Ailment(503, Kind.STREAM, error));
        }
        return behind.running(stream).isEmpty()
                ? ailment(
                        503,
                        Kind.STREAM,
                        "JetStream stream '" + asset.account + " > " + asset.stream
                                + "' is not current: its replica isn't running here")
                : behind.store()
                        .flatMap(store -> store.health().trouble(stream))
                        .map(error -> new Ailment(503, Kind.STREAM, error));
    }

    private static Optional<Ailment> ailment(int status, Kind kind, String error) {
        return Optional.of(new Ailment(status, kind, error));
    }
}
