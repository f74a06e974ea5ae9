package io.tidemark.stream.model.message;

import io.tidemark.storage.Bytes;

/**
 * A message as a stream holds it.
 *
 * @param headers the raw header block, empty where there is none
 * @param timeNanos when it was stored, since the epoch
 */
public record StoredMessage(long sequence, long timeNanos, String subject, Bytes headers, Bytes payload) {
    /** The message with bytes of its own where it is small: a slice keeps all of its block in memory. */
    public StoredMessage apart() {
        boolean isSmall = headers.size() + payload.size() < payload.array().length / 4;
        return isSmall
                ? new StoredMessage(
                        sequence, timeNanos, subject, Bytes.wrap(headers.toArray()), Bytes.wrap(payload.toArray()))
                : this;
    }
}
