package io.tidemark.storage;

import org.jspecify.annotations.Nullable;

/** The disk or the store has failed. The operation did not take effect, or its outcome is unknown. */
public class StorageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    StorageException(String message) {
        super(message);
    }

    public StorageException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
