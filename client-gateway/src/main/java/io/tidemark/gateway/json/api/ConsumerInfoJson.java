package io.tidemark.gateway.json.api;

import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.api.ClusterInfoJson.ClusterView;
import io.tidemark.stream.command.StreamResponse.ConsumerStatus;
import io.tidemark.stream.model.config.ConsumerConfig;
import org.jspecify.annotations.Nullable;

/** Writes the consumer info of API responses. */
public final class ConsumerInfoJson {
    private ConsumerInfoJson() {}

    /**
     * Writes the consumer's fields into the response.
     *
     * @param cluster null to omit the cluster info
     * @param nowNanos since the epoch
     */
    public static void write(
            Json json, String stream, ConsumerStatus status, @Nullable ClusterView cluster, long nowNanos) {
        writeName(json, stream, status);
        ConsumerConfigJson.write(json, status.config());
        writeRest(json, status, cluster, nowNanos);
    }

    /** Writes a consumer's info as a list item, whose config omits the server's version and API level. */
    public static void writeListed(
            Json json, String stream, ConsumerStatus status, @Nullable ClusterView cluster, long nowNanos) {
        writeName(json, stream, status);
        ConsumerConfigJson.writeListed(json, status.config());
        writeRest(json, status, cluster, nowNanos);
    }

    /** A consumer's info without its config. */
    public static void writeUnconfigured(
            Json json, String stream, ConsumerStatus status, @Nullable ClusterView cluster, long nowNanos) {
        writeName(json, stream, status);
        writeRest(json, status, cluster, nowNanos);
    }

    private static void writeName(Json json, String stream, ConsumerStatus status) {
        json.text("stream_name", stream).text("name", status.config().name()).time("created", status.createdAtNanos());
    }

    private static void writeRest(Json json, ConsumerStatus status, @Nullable ClusterView cluster, long nowNanos) {
        json.object(
                        "delivered",
                        it -> it.number("consumer_seq", status.deliveredConsumerSequence())
                                .number("stream_seq", status.deliveredStreamSequence())
                                .timeIfAny("last_active", status.lastDeliveredAtNanos()))
                .object(
                        "ack_floor",
                        it -> it.number("consumer_seq", status.floorConsumerSequence())
                                .number("stream_seq", status.floorStreamSequence())
                                .timeIfAny("last_active", status.lastAckedAtNanos()))
                .number("num_ack_pending", status.numAckPending())
                .number("num_redelivered", status.numRedelivered())
                .number("num_waiting", status.numWaiting())
                .number("num_pending", status.numPending());
        if (cluster != null) {
            ClusterInfoJson.write(json, cluster);
        }
        json.flagIfAny("push_bound", status.pushBound());
        long pauseNanos = status.config().pauseUntilNanos() - nowNanos;
        if (pauseNanos > 0) {
            json.flag("paused", true).number("pause_remaining", pauseNanos);
        }
        json.time("ts", nowNanos);
        writeGroups(json, status);
    }

    /** nats-server shows only the first group. */
    private static void writeGroups(Json json, ConsumerStatus status) {
        ConsumerConfig.Priority priority = status.config().priority();
        if (priority.policy() != ConsumerConfig.PriorityPolicy.NONE) {
            json.objects("priority_groups", priority.groups().subList(0, 1), (item, group) -> {
                item.text("group", group)
                        .textIfAny("pinned_client_id", status.pin().clientId());
                ConsumerPauseJson.writeTime(item, "pinned_ts", status.pin().sinceNanos());
            });
        }
    }
}
