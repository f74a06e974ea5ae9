package io.tidemark.gateway.api.request;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.message.HeaderBlock;

/**
 * The JSON response to an API request.
 *
 * @param headers the raw header block; empty for none
 * @param failed whether it is an error response
 * @param audited whether an audit advisory is published for it
 * @param isNotFound whether it reports that a stream or a consumer doesn't exist
 * @param then runs after the response has been sent
 */
public record ApiResponse(
        Bytes json, Bytes headers, boolean failed, boolean audited, boolean isNotFound, Runnable then) {
    /** No response is sent. */
    public static final ApiResponse SILENCE = new ApiResponse(Bytes.EMPTY, false, false, false);

    public ApiResponse(Bytes json, boolean failed, boolean audited, boolean isNotFound) {
        this(json, Bytes.EMPTY, failed, audited, isNotFound, () -> {});
    }

    public boolean isSilent() {
        return json.isEmpty();
    }

    public ApiResponse unaudited() {
        return new ApiResponse(json, headers, failed, false, isNotFound, then);
    }

    public ApiResponse withHeader(String name, String value) {
        return new ApiResponse(json, HeaderBlock.with(headers, name, value), failed, audited, isNotFound, then);
    }

    public ApiResponse andThen(Runnable next) {
        return new ApiResponse(json, headers, failed, audited, isNotFound, next);
    }
}
