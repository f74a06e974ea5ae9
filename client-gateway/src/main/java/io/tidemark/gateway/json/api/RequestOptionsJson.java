package io.tidemark.gateway.json.api;

import io.tidemark.gateway.json.JsonObject;
import io.tidemark.gateway.json.JsonProblem;
import io.tidemark.gateway.json.JsonTree;
import io.tidemark.storage.Bytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The options of a request in the system account: one flat object. */
public final class RequestOptionsJson {
    private RequestOptionsJson() {}

    /** Returns the fields as strings (none for an empty body), or empty if the body isn't an object. */
    public static Optional<Map<String, String>> read(Bytes body) {
        if (body.isEmpty()) {
            return Optional.of(Map.of());
        }
        try {
            if (!(JsonTree.parse(body) instanceof Map<?, ?> fields)) {
                return Optional.empty();
            }
            Map<String, String> options = new LinkedHashMap<>();
            fields.forEach((name, value) ->
                    options.put((String) name, value instanceof String text ? text : JsonTree.textOf(value)));
            return Optional.of(options);
        } catch (JsonProblem notJson) {
            return Optional.empty();
        }
    }

    /** The tags that a server must have to answer the request. */
    public static List<String> tags(Bytes body) {
        return body.isEmpty()
                ? List.of()
                : JsonObject.read(body.toArray()).orElse(JsonObject.EMPTY).texts("tags");
    }
}
