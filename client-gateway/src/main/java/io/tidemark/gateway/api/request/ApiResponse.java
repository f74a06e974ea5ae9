package io.tidemark.gateway.api.request;

import io.tidemark.storage.Bytes;

/**
 * A response's JSON.
 *
 * @param failed whether it holds an error
 * @param audited whether the audit tells of it
 * @param denies whether it says that a stream or a consumer doesn't exist
 * @param then what begins once the response has left
 */
public record ApiResponse(Bytes json, boolean failed, boolean audited, boolean denies, Runnable then) {
    /** No answer at all. */
    public static final ApiResponse SILENCE = new ApiResponse(Bytes.EMPTY, false, false, false);

    public ApiResponse(Bytes json, boolean failed, boolean audited, boolean denies) {
        this(json, failed, audited, denies, () -> {});
    }

    public boolean isSilent() {
        return json.isEmpty();
    }

    public ApiResponse unaudited() {
        return new ApiResponse(json, failed, false, denies, then);
    }

    public ApiResponse andThen(Runnable next) {
        return new ApiResponse(json, failed, audited, denies, next);
    }
}
