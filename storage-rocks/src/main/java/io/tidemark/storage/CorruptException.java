package io.tidemark.storage;

/** Stored data is corrupt: the bytes on disk differ from those that were written, or can no longer be read. */
public final class CorruptException extends StorageException {
    private static final long serialVersionUID = 1L;

    public CorruptException(String message) {
        super(message);
    }

    public CorruptException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Whether the failure or one of its causes is a {@code CorruptException}. */
    public static boolean isCauseOf(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CorruptException) {
                return true;
            }
        }
        return false;
    }
}
