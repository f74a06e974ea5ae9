package io.tidemark.storage;

/** The data was written by a newer build. The data isn't corrupt, so neither a repair nor a retry helps. */
public final class NewerFormatException extends IllegalStateException {
    public NewerFormatException(String message) {
        super(message);
    }
}
