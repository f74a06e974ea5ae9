package io.tidemark.meta.recovery;

import io.tidemark.raft.UnavailableException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A recovery can't proceed. The message is shown to the operator. */
final class RecoveryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RecoveryException(String message) {
        super(message);
    }

    RecoveryException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Waits for a step of a recovery, and explains its failure. */
    static <T> T await(CompletableFuture<T> step, Duration timeout, String failure) {
        try {
            return step.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new RecoveryException(
                    failure + ": "
                            + UnavailableException.causeOf(Objects.requireNonNull(e.getCause()))
                                    .getMessage(),
                    e);
        } catch (TimeoutException e) {
            throw new RecoveryException(failure + " within " + timeout.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RecoveryException("the node is shutting down", e);
        }
    }
}
