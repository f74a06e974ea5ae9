package io.tidemark.gateway.listener;

import org.jspecify.annotations.Nullable;

/** TLS can't be set up as configured. The message is meant for operators. */
public final class TlsException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TlsException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
