package io.tidemark.gateway.api.request;

import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.api.ConsumerPauseJson;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The definition of one API operation.
 *
 * @param verb the subject tokens after the API prefix that name the operation
 * @param type the response type, without the prefix that all types share
 */
public record ApiOperation(
        String verb, int minArguments, int maxArguments, String type, ErrorFields errorFields, Operation operation) {
    private static final List<String> READS = List.of("INFO", "NAMES", "LIST", "GET", "SNAPSHOT");

    public int verbTokens() {
        return Tokens.of(verb).size();
    }

    public boolean takes(int arguments) {
        return arguments >= minArguments && arguments <= maxArguments;
    }

    /** True if the operation is read-only. */
    public boolean isRead() {
        return READS.stream().anyMatch(verb::endsWith);
    }

    /** Returns the operation with the response type that nats-server uses when it refuses it to the system account. */
    public ApiOperation forSystem() {
        return new ApiOperation(verb, minArguments, maxArguments, "system_response", ErrorFields.NONE, operation);
    }

    /** The operation's handler. Called on an event loop, so it must not block. */
    public interface Operation {
        CompletableFuture<ApiResponse> answer(ApiCall call);
    }

    /** The fields that nats-server includes even in an error response. */
    public enum ErrorFields {
        NONE,
        PAGE,
        STREAM_NAMES,
        STREAMS,
        CONSUMERS,
        PURGED,
        DELIVER_SUBJECT,
        PAUSE,
        RESET;

        void write(Json json) {
            switch (this) {
                case NONE -> {}
                case PAGE -> page(json);
                case STREAM_NAMES -> page(json).nullField("streams");
                case STREAMS -> page(json).texts("streams", List.of());
                case CONSUMERS -> page(json).texts("consumers", List.of());
                case PURGED -> json.number("purged", 0);
                case DELIVER_SUBJECT -> json.text("deliver_subject", "");
                case PAUSE -> ConsumerPauseJson.write(json, 0, 0);
                case RESET -> json.number("reset_seq", 0);
            }
        }

        private static Json page(Json json) {
            return json.number("total", 0).number("offset", 0).number("limit", 0);
        }
    }
}
