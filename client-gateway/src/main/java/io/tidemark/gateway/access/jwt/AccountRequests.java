package io.tidemark.gateway.access.jwt;

import io.tidemark.storage.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Sends a NATS request to a subject in an account. Thread-safe. */
public interface AccountRequests {
    /**
     * Returns the payload of the first response. Fails with a {@link java.util.concurrent.TimeoutException} if none
     * arrives in time.
     *
     * @param headers the raw header block, empty for none
     */
    CompletableFuture<Bytes> ask(String account, String subject, Bytes headers, Bytes payload, Duration timeout);
}
