package io.tidemark.gateway.access.jwt;

import io.tidemark.storage.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Asks whoever serves a subject in an account. Any thread. */
public interface AccountRequests {
    /**
     * The first answer's payload. Fails with a {@link java.util.concurrent.TimeoutException} where none comes in time.
     *
     * @param headers the raw block, empty for none
     */
    CompletableFuture<Bytes> ask(String account, String subject, Bytes headers, Bytes payload, Duration timeout);
}
