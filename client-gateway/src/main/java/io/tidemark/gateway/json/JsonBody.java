package io.tidemark.gateway.json;

import io.tidemark.storage.Bytes;

/**
 * The body of an API request, and how strictly to parse it.
 *
 * @param isStrict whether an unknown field is an error; otherwise it is ignored
 */
public record JsonBody(Bytes bytes, boolean isStrict) {
    public static JsonBody strict(Bytes bytes) {
        return new JsonBody(bytes, true);
    }
}
