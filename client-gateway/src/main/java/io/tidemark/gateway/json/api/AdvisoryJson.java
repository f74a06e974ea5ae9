package io.tidemark.gateway.json.api;

import io.tidemark.gateway.json.Json;
import io.tidemark.meta.image.GroupRecovery.RecoveredStream;
import io.tidemark.raft.GroupStatus.Member;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.ShortHash;
import io.tidemark.stream.model.StreamState;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Writes the JSON of JetStream advisories and metrics. */
public final class AdvisoryJson {
    private static final String ADVISORY = "io.nats.jetstream.advisory.v1.";
    private static final String METRIC = "io.nats.jetstream.metric.v1.";

    private AdvisoryJson() {}

    /**
     * The fields that all events share.
     *
     * @param id 22 random characters, new for each event
     * @param domain empty for none
     */
    public record Event(String id, long timeNanos, String domain) {}

    /** A client as events describe it. Empty and zero fields are omitted. */
    public record ClientView(
            long startNanos,
            String host,
            long id,
            String account,
            String user,
            String name,
            String lang,
            String version,
            String server,
            String cluster) {}

    /** The action performed on a stream or consumer. */
    public enum Action {
        CREATE("create"),
        UPDATE("modify"),
        DELETE("delete");

        private final String text;

        Action(String text) {
            this.text = text;
        }
    }

    /** The delivery that an event is about. */
    public record DeliveryView(
            String stream, String consumer, long consumerSequence, long streamSequence, long deliveries) {}

    /**
     * An API request and its response, as published on {@code $JS.EVENT.ADVISORY.API}.
     *
     * @param request the request body, possibly empty
     */
    public static Bytes apiAudit(
            Event event, String server, ClientView client, String subject, String request, String response) {
        return write(
                ADVISORY + "api_audit",
                event,
                json -> json.text("server", server)
                        .object("client", fields -> writeClient(fields, client))
                        .text("subject", subject)
                        .textIfAny("request", request)
                        .text("response", response));
    }

    public static Bytes streamAction(Event event, String stream, Action action) {
        return write(
                ADVISORY + "stream_action",
                event,
                json -> json.text("stream", stream).text("action", action.text));
    }

    public static Bytes consumerAction(Event event, String stream, String consumer, Action action) {
        return write(
                ADVISORY + "consumer_action",
                event,
                json -> json.text("stream", stream).text("consumer", consumer).text("action", action.text));
    }

    /** The last allowed delivery wasn't acked. The event omits the consumer sequence. */
    public static Bytes maxDeliver(Event event, DeliveryView delivery) {
        return write(
                ADVISORY + "max_deliver",
                event,
                json -> json.text("stream", delivery.stream())
                        .text("consumer", delivery.consumer())
                        .number("stream_seq", delivery.streamSequence())
                        .number("deliveries", delivery.deliveries()));
    }

    public static Bytes nak(Event event, DeliveryView delivery) {
        return write(
                ADVISORY + "nak",
                event,
                json -> writeDelivery(json, delivery).number("deliveries", delivery.deliveries()));
    }

    /** {@code reason} is empty if none was given. */
    public static Bytes terminated(Event event, DeliveryView delivery, String reason) {
        return write(
                ADVISORY + "terminated",
                event,
                json -> writeDelivery(json, delivery)
                        .number("deliveries", delivery.deliveries())
                        .textIfAny("reason", reason));
    }

    /** A client was pinned: from now on it alone gets the priority group's messages. */
    public static Bytes pinned(Event event, String account, DeliveryGroup group, String clientId) {
        return write(
                ADVISORY + "consumer_group_pinned",
                event,
                json -> writeGroup(json, account, group).text("pinned_id", clientId));
    }

    /** The reason is {@code admin} or {@code timeout}. */
    public static Bytes unpinned(Event event, String account, DeliveryGroup group, String reason) {
        return write(
                ADVISORY + "consumer_group_unpinned",
                event,
                json -> writeGroup(json, account, group).text("reason", reason));
    }

    /** Identifies a consumer's priority group by name. */
    public record DeliveryGroup(String stream, String consumer, String group) {}

    private static Json writeGroup(Json json, String account, DeliveryGroup group) {
        return json.text("account", account)
                .text("stream", group.stream())
                .text("consumer", group.consumer())
                .text("group", group.group());
    }

    /** A consumer was paused or resumed. {@code untilNanos} is 0 if a request cancelled the pause. */
    public static Bytes paused(Event event, String stream, String consumer, boolean isPaused, long untilNanos) {
        return write(
                ADVISORY + "consumer_pause",
                event,
                json -> ConsumerPauseJson.writeUntil(
                        json.text("stream", stream).text("consumer", consumer).flag("paused", isPaused), untilNanos));
    }

    /** A sampled ack; the time is from delivery to ack. */
    public static Bytes consumerAck(Event event, DeliveryView delivery, long ackTimeNanos) {
        return write(
                METRIC + "consumer_ack",
                event,
                json -> writeDelivery(json, delivery)
                        .number("ack_time", ackTimeNanos)
                        .number("deliveries", delivery.deliveries()));
    }

    /** An atomic batch was abandoned. */
    public static Bytes batchAbandoned(Event event, String stream, String batch, String reason) {
        return write(
                ADVISORY + "stream_batch_abandoned",
                event,
                json -> json.text("stream", stream).text("batch", batch).text("reason", reason));
    }

    /** A backup has started. */
    public static Bytes snapshotCreated(Event event, String stream, StreamState state, ClientView client) {
        return write(ADVISORY + "snapshot_create", event, json -> {
            json.text("stream", stream);
            StreamInfoJson.writeState(json, state, Map.of(), List.of(), 0);
            json.object("client", fields -> writeClient(fields, client));
        });
    }

    /** A backup has finished. {@code error} is empty if it succeeded. */
    public static Bytes snapshotCompleted(
            Event event, String stream, long startNanos, long endNanos, ClientView client, String error) {
        return write(
                ADVISORY + "snapshot_complete",
                event,
                json -> json.text("stream", stream)
                        .time("start", startNanos)
                        .time("end", endNanos)
                        .object("client", fields -> writeClient(fields, client))
                        .textIfAny("error", error));
    }

    /** A restore has started. */
    public static Bytes restoreCreated(Event event, String stream, ClientView client) {
        return write(
                ADVISORY + "restore_create",
                event,
                json -> json.text("stream", stream).object("client", fields -> writeClient(fields, client)));
    }

    /** A backup of the given size was restored. */
    public static Bytes restoreCompleted(
            Event event, String stream, long startNanos, long endNanos, long bytes, ClientView client) {
        return write(
                ADVISORY + "restore_complete",
                event,
                json -> json.text("stream", stream)
                        .time("start", startNanos)
                        .time("end", endNanos)
                        .number("bytes", bytes)
                        .object("client", fields -> writeClient(fields, client)));
    }

    private static Bytes write(String type, Event event, Consumer<Json> fields) {
        return Json.object(json -> {
            json.text("type", type).text("id", event.id()).time("timestamp", event.timeNanos());
            fields.accept(json);
            json.textIfAny("domain", event.domain());
        });
    }

    /**
     * The stream or consumer that a leadership advisory is about.
     *
     * @param account set only in the system account's copy; empty in the account's own
     * @param consumer empty for the stream itself
     * @param members all replicas, including the leader
     */
    public record ReplicatedAsset(String account, String stream, String consumer, List<Member> members) {}

    /** A replica was elected leader. */
    public static Bytes leaderElected(Event event, ReplicatedAsset carried, String leader) {
        return writeCarried("leader_elected", event, carried, json -> json.text("leader", leader));
    }

    /** Too few replicas are reachable for a quorum. */
    public static Bytes quorumLost(Event event, ReplicatedAsset carried) {
        return writeCarried("quorum_lost", event, carried, json -> {});
    }

    private static Bytes writeCarried(String what, Event event, ReplicatedAsset carried, Consumer<Json> leader) {
        String kind = carried.consumer().isEmpty() ? "stream_" : "consumer_";
        return write(ADVISORY + kind + what, event, json -> {
            json.textIfAny("account", carried.account())
                    .text("stream", carried.stream())
                    .textIfAny("consumer", carried.consumer());
            leader.accept(json);
            ClusterInfoJson.writePeers(json, carried.members());
        });
    }

    /** A node was elected meta leader. The event identifies it by its peer id. */
    public static Bytes domainLeaderElected(Event event, String leader, List<Member> members, String cluster) {
        return write(ADVISORY + "domain_leader_elected", event, json -> {
            json.text("leader", ShortHash.of(leader));
            ClusterInfoJson.writePeers(json, members);
            json.text("cluster", cluster);
        });
    }

    /**
     * A stream that had lost its majority has a leader again. nats-server has no such advisory.
     *
     * @param source the node whose replica the stream continues from; empty if it continues without messages
     */
    public static Bytes streamRecovered(Event event, ReplicatedAsset stream, String source, RecoveredStream state) {
        return write(
                "io.tidemark.advisory.v1.stream_recovered",
                event,
                json -> json.textIfAny("account", stream.account())
                        .text("stream", stream.stream())
                        .textIfAny("source", source)
                        .number("last_seq", state.lastSequence())
                        .timeIfAny("last_ts", state.lastTimeNanos())
                        .flag("messages_may_be_missing", state.mayLackMessages()));
    }

    /** The meta group was recovered at a {@code META.RESCUE} request. */
    public static Bytes metaRescue(
            Event event, String server, String id, String cluster, int previousQuorum, int quorum) {
        return write(
                ADVISORY + "meta_rescue",
                event,
                json -> json.text("server", server)
                        .text("server_id", id)
                        .number("prev_quorum", previousQuorum)
                        .number("new_quorum", quorum)
                        .text("cluster", cluster));
    }

    /** A node's disk has no room for messages. */
    public static Bytes outOfStorage(Event event, String server, String id, String cluster) {
        return writeServer("server_out_of_space", event, server, id, cluster);
    }

    /** A node was removed from its cluster. The event's server id is its peer id. */
    public static Bytes serverRemoved(Event event, String server, String cluster) {
        return writeServer("server_removed", event, server, ShortHash.of(server), cluster);
    }

    private static Bytes writeServer(String type, Event event, String server, String id, String cluster) {
        return write(
                ADVISORY + type,
                event,
                json -> json.text("server", server).text("server_id", id).text("cluster", cluster));
    }

    /** A node has rejected API requests because too many were in flight. */
    public static Bytes apiLimitReached(Event event, String server, long dropped) {
        return write(
                ADVISORY + "api_limit_reached",
                event,
                json -> json.text("server", server).number("dropped", dropped));
    }

    private static Json writeDelivery(Json json, DeliveryView delivery) {
        return json.text("stream", delivery.stream())
                .text("consumer", delivery.consumer())
                .number("consumer_seq", delivery.consumerSequence())
                .number("stream_seq", delivery.streamSequence());
    }

    private static void writeClient(Json json, ClientView client) {
        json.timeIfAny("start", client.startNanos())
                .textIfAny("host", client.host())
                .numberIfAny("id", client.id())
                .textIfAny("acc", client.account())
                .textIfAny("user", client.user())
                .textIfAny("name", client.name())
                .textIfAny("lang", client.lang())
                .textIfAny("ver", client.version())
                .textIfAny("server", client.server())
                .textIfAny("cluster", client.cluster())
                .text("kind", "Client")
                .text("client_type", "nats");
    }
}
