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
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfigRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The JSON of snapshot and restore requests, and of the entries inside a backup. */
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
     * A client's options for a backup.
     *
     * @param chunkSize bytes per chunk message
     * @param windowSize the maximum number of unacked bytes
     */
    public record SnapshotRequest(String deliverSubject, boolean noConsumers, int chunkSize, int windowSize) {}

    /**
     * A request to restore a stream.
     *
     * @param config as requested
     * @param hidden the config used while the stream is being filled: it has a single placeholder subject, isn't
     *     sealed, and doesn't expire, republish or source messages
     * @param lastSequence 0 if the request doesn't specify it
     */
    public record RestoreRequest(
            StreamConfigRequest config, StreamConfigRequest hidden, long firstSequence, long lastSequence) {}

    /**
     * A consumer read from a backup.
     *
     * @param floorStream the ack floor's stream sequence
     * @param floorConsumer the ack floor's consumer sequence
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

    /** Reads the last sequence from a backup's first entry, the stream state. */
    public static Checked<Long> readLastSequence(Bytes state) {
        return STATE.read(
                JsonBody.strict(state), new RestoreDraft(), draft -> new Checked.Accepted<>(draft.lastSequence));
    }

    /** Writes the stream state, which is a backup's first entry. */
    public static Bytes state(StreamState state, int consumers) {
        return Json.object(json -> StreamInfoJson.writeStateFields(json, state, Map.of(), List.of(), consumers));
    }

    /**
     * Writes a consumer's entry. Only the ack floor is kept, so messages delivered after it are redelivered after a
     * restore.
     */
    public static Bytes consumer(ConsumerStatus status, long lastSequence) {
        return consumer(status.config(), status.floorStreamSequence(), status.floorConsumerSequence(), lastSequence);
    }

    /** The same for a consumer with this ack floor. */
    public static Bytes consumer(ConsumerConfig config, long floorStream, long floorConsumer, long lastSequence) {
        Consumer<Json> floor = pair -> pair.number("consumer_seq", floorConsumer)
                .number("stream_seq", floorWithin(lastSequence, config, floorStream));
        return Json.object(json -> {
            ConsumerConfigJson.writeListed(json, config);
            json.object("state", state -> state.object("delivered", floor).object("ack_floor", floor));
        });
    }

    /** Writes the file that the {@code nats} CLI keeps beside an archive, and sends as the restore request. */
    public static Bytes description(StreamConfig config, StreamState state, int consumers) {
        return Json.pretty(json -> {
            StreamConfigJson.write(json, config);
            StreamInfoJson.writeState(json, state, Map.of(), List.of(), consumers);
        });
    }

    /**
     * Caps a consumer's ack floor for a backup that ends at {@code lastSequence}. The consumer may have advanced while
     * the backup was made, and the restored stream assigns those sequences to other messages.
     */
    public static long floorWithin(long lastSequence, ConsumerConfig config, long floor) {
        return Math.min(floor, Math.max(lastSequence, config.start().sequence() - 1));
    }

    /** Sealing sets the discard policy to "new", which a request may not combine with counters or schedules. */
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

    /** The fields of a snapshot request parsed so far. */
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

    /** The fields of a restore request parsed so far. */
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
            // An expired message may leave a delete marker, which would take the sequence of a message not yet
            // restored.
            hidden.remove("max_age");
            hidden.remove("republish");
            // Mirroring and sourcing must also wait until the stream is filled.
            hidden.remove("mirror");
            hidden.remove("mirror_direct");
            hidden.remove("sources");
            return hidden;
        }
    }

    /** The fields of a consumer parsed so far. */
    private static final class ConsumerDraft {
        private final ConsumerConfigJson.Draft config = new ConsumerConfigJson.Draft();
        private long floorStream;
        private long floorConsumer;
    }
}
