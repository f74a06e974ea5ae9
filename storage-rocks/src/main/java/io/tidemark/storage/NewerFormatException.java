package io.tidemark.storage;

/** What was read is of a newer build than this one. It isn't damaged, and no repair or repetition helps. */
public final class NewerFormatException extends IllegalStateException {
    public NewerFormatException(String message) {
        super(message);
    }
}
