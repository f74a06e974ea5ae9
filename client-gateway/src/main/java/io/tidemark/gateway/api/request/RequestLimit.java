package io.tidemark.gateway.api.request;

import io.tidemark.stream.model.JetStreamApiError;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Bounds how many requests to this node's API are unanswered at once. Any thread. */
public final class RequestLimit {
    private final int max;
    private final AtomicInteger unanswered = new AtomicInteger();
    private final AtomicLong refused = new AtomicLong();

    /** There is no bound where {@code max} isn't positive. */
    public RequestLimit(int max) {
        this.max = max > 0 ? max : Integer.MAX_VALUE;
    }

    /** Has the call answered, or refuses it where too many are unanswered. */
    public CompletableFuture<ApiResponse> guard(ApiCall call, ApiOperation.Operation operation) {
        if (unanswered.get() >= max) {
            refused.incrementAndGet();
            return call.refused(JetStreamApiError.SYSTEM_UNAVAILABLE);
        }
        CompletableFuture<ApiResponse> answer = operation.answer(call);
        unanswered.incrementAndGet();
        return answer.whenComplete((answered, failure) -> unanswered.decrementAndGet());
    }

    /** How many were refused since the last call. */
    public long takeRefused() {
        return refused.getAndSet(0);
    }
}
