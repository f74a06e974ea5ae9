package io.tidemark.storage;

import org.jspecify.annotations.Nullable;

/** A read that must not block asked for data that is only on disk: see {@link View#inMemory}. */
public final class NotInMemoryException extends StorageException {
    private static final long serialVersionUID = 1L;

    public NotInMemoryException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** No stack trace: this exception is an expected result, not a failure. */
    @Override
    public Throwable fillInStackTrace() {
        return this;
    }
}
