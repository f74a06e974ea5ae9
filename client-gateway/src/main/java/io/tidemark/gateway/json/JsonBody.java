package io.tidemark.gateway.json;

import io.tidemark.storage.Bytes;

/**
 * The body of a request to the API, and how it is to be read.
 *
 * @param isStrict whether a field that the request's type doesn't have is an error; otherwise it is passed over
 */
public record JsonBody(Bytes bytes, boolean isStrict) {
    public static JsonBody strict(Bytes bytes) {
        return new JsonBody(bytes, true);
    }
}
