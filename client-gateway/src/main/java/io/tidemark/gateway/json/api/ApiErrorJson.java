package io.tidemark.gateway.json.api;

import io.tidemark.gateway.json.Json;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.Rejected;
import java.util.function.Consumer;

/** The envelope of API responses: the type, followed by the error or the result fields. */
public final class ApiErrorJson {
    private static final String PREFIX = "io.nats.jetstream.api.v1.";

    private ApiErrorJson() {}

    /** An error response. {@code type} is the last part of the response type, such as {@code stream_info_response}. */
    public static Bytes response(String type, Rejected reason) {
        return response(type, reason, json -> {});
    }

    /** An error response with the fields that nats-server writes after the error. */
    public static Bytes response(String type, Rejected reason, Consumer<Json> fields) {
        return Json.object(json -> {
            json.text("type", PREFIX + type);
            write(json, reason);
            fields.accept(json);
        });
    }

    /** A successful response with these fields. */
    public static Bytes success(String type, Consumer<Json> fields) {
        return Json.object(json -> {
            json.text("type", PREFIX + type);
            fields.accept(json);
        });
    }

    static void write(Json json, Rejected reason) {
        json.object(
                "error",
                error -> error.number("code", reason.error().code())
                        .number("err_code", reason.error().errorCode())
                        .text("description", reason.description()));
    }
}
