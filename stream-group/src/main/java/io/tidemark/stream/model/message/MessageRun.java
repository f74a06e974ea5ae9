package io.tidemark.stream.model.message;

import io.tidemark.storage.Bytes;

/**
 * Iterates over consecutive messages for the same subscribers. Each field is in the bytes that a client receives, so
 * forwarding needs no decoding. Owned by the thread that reads the messages.
 */
public interface MessageRun {
    /** Advances to the next message, which the caller must then deliver. Returns false at the end of the run. */
    boolean next();

    Bytes subject();

    /** Empty for none. */
    Bytes reply();

    /** Empty for none. */
    Bytes headers();

    Bytes payload();

    /** The total size of the messages consumed so far. */
    long takenBytes();
}
