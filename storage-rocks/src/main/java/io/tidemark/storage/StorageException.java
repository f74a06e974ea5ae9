package io.tidemark.storage;

import org.jspecify.annotations.Nullable;

/** The disk or the store on it has failed: what was asked for hasn't happened, or isn't known to have. */
public class StorageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    StorageException(String message) {
        super(message);
    }

    public StorageException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
