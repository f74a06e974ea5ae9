package io.tidemark.gateway.json.api;

import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.api.ClusterInfoJson.ClusterView;
import io.tidemark.stream.command.StreamResponse.OriginStatus;
import io.tidemark.stream.command.StreamResponse.StreamStatus;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.StreamState;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes the stream info of API responses. */
public final class StreamInfoJson {
    private StreamInfoJson() {}

    /**
     * Writes the stream's fields into the response.
     *
     * @param cluster null to omit the cluster info
     * @param nowNanos since the epoch
     */
    public static void write(Json json, StreamStatus status, @Nullable ClusterView cluster, long nowNanos) {
        StreamConfigJson.write(json, status.config());
        writeRest(json, status, cluster, nowNanos);
    }

    /** Writes a stream's info as a list item, whose config omits the server's version and API level. */
    public static void writeListed(Json json, StreamStatus status, @Nullable ClusterView cluster, long nowNanos) {
        StreamConfigJson.writeListed(json, status.config());
        writeRest(json, status, cluster, nowNanos);
    }

    private static void writeRest(Json json, StreamStatus status, @Nullable ClusterView cluster, long nowNanos) {
        json.time("created", status.createdAtNanos());
        writeState(json, status.state(), status.subjects(), status.deleted(), status.consumerCount());
        if (cluster != null) {
            ClusterInfoJson.write(json, cluster);
        }
        writeOrigins(json, status.origins());
        json.time("ts", nowNanos);
    }

    /** Writes the progress of the mirror or the sources, if there are any. */
    public static void writeOrigins(Json json, List<OriginStatus> origins) {
        if (origins.isEmpty()) {
            return;
        }
        if (origins.get(0).isMirror()) {
            json.object("mirror", fields -> writeOrigin(fields, origins.get(0)));
        } else {
            json.objects("sources", origins, StreamInfoJson::writeOrigin);
        }
    }

    private static void writeOrigin(Json json, OriginStatus origin) {
        json.text("name", origin.source().name())
                .textIfAny("filter_subject", origin.source().filterSubject());
        StreamSourceJson.writeTransforms(json, origin.source());
        StreamSourceJson.writeExternal(json, origin.source());
        json.number("lag", origin.lag());
        if (!origin.isMirror()) {
            json.numberIfAny("seq", origin.lastSequence());
        }
        json.number("active", origin.silentNanos());
        if (!origin.error().isEmpty()) {
            JetStreamApiError kind = origin.isMirror()
                    ? JetStreamApiError.MIRROR_CONSUMER_SETUP
                    : JetStreamApiError.SOURCE_CONSUMER_SETUP;
            Rejected missing = JetStreamApiError.STREAM_NOT_FOUND.rejected();
            boolean isMissing = origin.error().equals(missing.description());
            ApiErrorJson.write(json, isMissing ? missing : kind.with(origin.error()));
        }
    }

    /** Writes the {@code state} object. Subjects and deleted sequences are omitted if empty. */
    public static void writeState(
            Json json, StreamState state, Map<String, Long> subjects, List<Long> deleted, int consumers) {
        json.object("state", fields -> writeStateFields(fields, state, subjects, deleted, consumers));
    }

    static void writeStateFields(
            Json fields, StreamState state, Map<String, Long> subjects, List<Long> deleted, int consumers) {
        fields.number("messages", state.messages())
                .number("bytes", state.bytes())
                .number("first_seq", state.firstSequence())
                .time("first_ts", state.firstTimeNanos())
                .number("last_seq", state.lastSequence())
                .time("last_ts", state.lastTimeNanos())
                .numberIfAny("num_subjects", state.subjectCount())
                .numberMapIfAny("subjects", subjects)
                .numberIfAny("num_deleted", state.deletedCount())
                .numbersIfAny("deleted", deleted)
                .number("consumer_count", consumers);
    }
}
