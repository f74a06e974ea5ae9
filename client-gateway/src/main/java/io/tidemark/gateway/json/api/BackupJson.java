package io.tidemark.gateway.json.api;

import io.tidemark.gateway.json.FieldTable;
import io.tidemark.gateway.json.GoValue;
import io.tidemark.gateway.json.GoValue.Place;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.JsonBody;
import io.tidemark.gateway.json.JsonProblem;
import io.tidemark.gateway.json.JsonTree;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.StreamResponse.ConsumerStatus;
import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.StreamState;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.ConsumerConfigRequest;
import io.tidemark.stream.model.config.StreamConfigRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Requests for backups and restores, and what stands as JSON in a backup. */
public final class BackupJson {
    private static final int CHUNK = 128 << 10;
    private static final int MIN_CHUNK = 1 << 10;
    private static final int MAX_CHUNK = 1 << 20;
    private static final int WINDOW = 8 << 20;
    private static final int MAX_WINDOW = 32 << 20;

    private static final FieldTable<Draft, Void> SNAPSHOT = FieldTable.<Draft, Void>strict("JSApiStreamSnapshotRequest")
            .input("deliver_subject", (draft, value, place) -> draft.deliverSubject = GoValue.text(value, place))
            .input("no_consumers", (draft, value, place) -> draft.noConsumers = GoValue.flag(value, place))
            .input("chunk_size", (draft, value, place) -> draft.chunkSize = GoValue.integer(value, place))
            .input("window_size", (draft, value, place) -> draft.windowSize = GoValue.integer(value, place))
            .input("jsck", (draft, value, place) -> GoValue.flag(value, place));

    private static final FieldTable<RestoreDraft, Void> STATE = FieldTable.<RestoreDraft, Void>lenient("StreamState")
            .input("first_seq", (draft, value, place) -> draft.firstSequence = GoValue.unsigned(value, place))
            .input("last_seq", (draft, value, place) -> draft.lastSequence = GoValue.unsigned(value, place));

    private static final FieldTable<RestoreDraft, Void> RESTORE = FieldTable.<RestoreDraft, Void>strict(
                    "JSApiStreamRestoreRequest")
            .input("config", (draft, value, place) -> draft.config = beforeSealing(value))
            .nested("state", STATE, null);

    private static final FieldTable<ConsumerDraft, Void> FLOOR = FieldTable.<ConsumerDraft, Void>lenient("SequencePair")
            .input("stream_seq", (draft, value, place) -> draft.floorStream = GoValue.unsigned(value, place))
            .input("consumer_seq", (draft, value, place) -> draft.floorConsumer = GoValue.unsigned(value, place));
    private static final FieldTable<ConsumerDraft, Void> CONSUMER_STATE =
            FieldTable.<ConsumerDraft, Void>lenient("ConsumerState").nested("ack_floor", FLOOR, null);
    private static final FieldTable<ConsumerDraft, Void> CONSUMER = FieldTable.<ConsumerDraft, Void>lenient("Consumer")
            .input(
                    "config",
                    (draft, value, place) -> ConsumerConfigJson.readAt(without(value, "Created"), draft.config, place))
            .nested("state", CONSUMER_STATE, null);

    private BackupJson() {}

    /**
     * What a client wants a backup to be like.
     *
     * @param chunkSize bytes of a message
     * @param windowSize bytes that may be on their way
     */
    public record SnapshotRequest(String deliverSubject, boolean noConsumers, int chunkSize, int windowSize) {}

    /**
     * A stream that is to be restored.
     *
     * @param config as asked for
     * @param hidden the same, but with one subject that nobody publishes to, not sealed, and doing nothing by
     *     itself: for as long as it is filled
     * @param lastSequence 0 where the request doesn't say
     */
    public record RestoreRequest(
            StreamConfigRequest config, StreamConfigRequest hidden, long firstSequence, long lastSequence) {}

    /**
     * A consumer of a backup.
     *
     * @param floorStream the stream's sequence up to which everything was acknowledged
     * @param floorConsumer the consumer's own one
     */
    public record RestoredConsumer(ConsumerConfigRequest config, long floorStream, long floorConsumer) {}

    public static Checked<SnapshotRequest> readSnapshot(JsonBody body) {
        return SNAPSHOT.read(body, new Draft(), Draft::request);
    }

    /** The hidden config's subject is {@code holdingSubject}. */
    public static Checked<RestoreRequest> readRestore(JsonBody body, String holdingSubject) {
        return RESTORE.read(body, new RestoreDraft(), draft -> draft.request(holdingSubject, body.isStrict()));
    }

    /** Reads a consumer's entry in a backup. */
    public static Checked<RestoredConsumer> readConsumer(Bytes definition) {
        return CONSUMER.read(
                JsonBody.strict(definition),
                new ConsumerDraft(),
                draft -> new Checked.Accepted<>(
                        new RestoredConsumer(draft.config.request(false), draft.floorStream, draft.floorConsumer)));
    }

    /** The last sequence in the state that a backup begins with. */
    public static Checked<Long> readLastSequence(Bytes state) {
        return STATE.read(
                JsonBody.strict(state), new RestoreDraft(), draft -> new Checked.Accepted<>(draft.lastSequence));
    }

    /** The state that a backup begins with. */
    public static Bytes state(StreamState state, int consumers) {
        return Json.object(json -> StreamInfoJson.writeStateFields(json, state, Map.of(), List.of(), consumers));
    }

    /** A consumer's entry. What it has delivered and nobody has acknowledged will be delivered again. */
    public static Bytes consumer(ConsumerStatus status, long lastSequence) {
        long floor = floorWithin(lastSequence, status.config(), status.floorStreamSequence());
        return Json.object(json -> {
            ConsumerConfigJson.writeListed(json, status.config());
            json.object("state", state -> {
                writeFloor(state, "delivered", status, floor);
                writeFloor(state, "ack_floor", status, floor);
            });
        });
    }

    /**
     * A consumer's floor in a backup that ends at {@code lastSequence}. The consumer may have got further while the backup was
     * made; the restored stream gives those sequences to other messages.
     */
    public static long floorWithin(long lastSequence, ConsumerConfig config, long floor) {
        return Math.min(floor, Math.max(lastSequence, config.start().sequence() - 1));
    }

    private static void writeFloor(Json json, String name, ConsumerStatus status, long floor) {
        json.object(
                name,
                pair -> pair.number("consumer_seq", status.floorConsumerSequence())
                        .number("stream_seq", floor));
    }

    /** Sealing makes a stream discard new messages, which nobody may ask for beside counters or schedules. */
    private static Object beforeSealing(Object config) {
        boolean isForced =
                isSet(config, "sealed") && (isSet(config, "allow_msg_counter") || isSet(config, "allow_msg_schedules"));
        return isForced ? without(config, "discard") : config;
    }

    private static boolean isSet(Object tree, String field) {
        return tree instanceof Map<?, ?> map && map.get(field) instanceof Boolean flag && flag;
    }

    private static Object without(Object tree, String field) {
        if (!(tree instanceof Map<?, ?> map)) {
            return tree;
        }
        Map<Object, Object> rest = new LinkedHashMap<>(map);
        rest.remove(field);
        return rest;
    }

    /** What was read so far of a request for a backup. */
    private static final class Draft {
        private String deliverSubject = "";
        private boolean noConsumers;
        private int chunkSize;
        private int windowSize;

        private Checked<SnapshotRequest> request() {
            int chunk = chunkSize == 0 ? CHUNK : Math.min(MAX_CHUNK, Math.max(MIN_CHUNK, chunkSize));
            int window = windowSize == 0 ? WINDOW : Math.min(MAX_WINDOW, Math.max(chunk, windowSize));
            return deliverSubject.isEmpty()
                    ? new Checked.Refused<>(JetStreamApiError.BAD_REQUEST.rejected())
                    : new Checked.Accepted<>(new SnapshotRequest(deliverSubject, noConsumers, chunk, window));
        }
    }

    /** What was read so far of a request for a restore. */
    private static final class RestoreDraft {
        private Object config = JsonTree.NULL;
        private long firstSequence;
        private long lastSequence;

        private Checked<RestoreRequest> request(String holdingSubject, boolean isStrict) {
            Place place = new Place("", "", isStrict).field("JSApiStreamRestoreRequest", "config");
            try {
                StreamConfigRequest asked = StreamConfigJson.readAt(config, place);
                StreamConfigRequest hidden = config instanceof Map<?, ?> map
                        ? StreamConfigJson.readAt(hide(map, holdingSubject), place)
                        : asked;
                return new Checked.Accepted<>(new RestoreRequest(asked, hidden, firstSequence, lastSequence));
            } catch (JsonProblem problem) {
                return new Checked.Refused<>(JetStreamApiError.INVALID_JSON.with(problem.text()));
            }
        }

        private static Object hide(Map<?, ?> config, String subject) {
            Map<Object, Object> hidden = new LinkedHashMap<>(config);
            hidden.put("subjects", List.of(subject));
            hidden.remove("sealed");
            // What goes by age may leave a marker, which would take the sequence of a message that is still to come.
            hidden.remove("max_age");
            hidden.remove("republish");
            // Whatever comes from other streams has to wait, too.
            hidden.remove("mirror");
            hidden.remove("mirror_direct");
            hidden.remove("sources");
            return hidden;
        }
    }

    /** What was read so far of a consumer. */
    private static final class ConsumerDraft {
        private final ConsumerConfigJson.Draft config = new ConsumerConfigJson.Draft();
        private long floorStream;
        private long floorConsumer;
    }
}
