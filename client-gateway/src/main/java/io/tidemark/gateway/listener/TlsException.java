package io.tidemark.gateway.listener;

import org.jspecify.annotations.Nullable;

/** TLS can't be spoken as it is configured. The message is what an operator reads. */
public final class TlsException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TlsException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
