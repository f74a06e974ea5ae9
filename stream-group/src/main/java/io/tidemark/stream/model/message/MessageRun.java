package io.tidemark.stream.model.message;

import io.tidemark.storage.Bytes;

/**
 * Messages in a row for the same subscribers, each part of them in the bytes that a client gets: nothing has to be decoded to
 * pass them on. Owned by the thread that reads them.
 */
public interface MessageRun {
    /** Goes to the next message, which the caller has to deliver. False where the run ends. */
    boolean next();

    Bytes subject();

    /** Empty for none. */
    Bytes reply();

    /** Empty for none. */
    Bytes headers();

    Bytes payload();

    /** The size of the messages that it has gone to. */
    long takenBytes();
}
