package io.tidemark.gateway.api.request;

import io.tidemark.stream.model.JetStreamApiError;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the number of API requests in flight on this node. Thread-safe. */
public final class RequestLimit {
    private final int max;
    private final AtomicInteger unanswered = new AtomicInteger();
    private final AtomicLong refused = new AtomicLong();

    /** There is no limit if {@code max} isn't positive. */
    public RequestLimit(int max) {
        this.max = max > 0 ? max : Integer.MAX_VALUE;
    }

    /** Runs the operation, or refuses the call if too many requests are in flight. */
    public CompletableFuture<ApiResponse> guard(ApiCall call, ApiOperation.Operation operation) {
        if (unanswered.get() >= max) {
            refused.incrementAndGet();
            return call.refused(JetStreamApiError.SYSTEM_UNAVAILABLE);
        }
        CompletableFuture<ApiResponse> answer = operation.answer(call);
        unanswered.incrementAndGet();
        return answer.whenComplete((answered, failure) -> unanswered.decrementAndGet());
    }

    /** Returns the number of requests refused since the last call. */
    public long takeRefused() {
        return refused.getAndSet(0);
    }
}
