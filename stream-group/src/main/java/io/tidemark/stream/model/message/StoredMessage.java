package io.tidemark.stream.model.message;

import io.tidemark.storage.Bytes;

/**
 * A message stored in a stream.
 *
 * @param headers the raw header block; empty if there is none
 * @param timeNanos when the message was stored, since the epoch
 */
public record StoredMessage(long sequence, long timeNanos, String subject, Bytes headers, Bytes payload) {
    /** Copies a small message out of its block, because a slice would keep the whole block in memory. */
    public StoredMessage apart() {
        boolean isSmall = headers.size() + payload.size() < payload.array().length / 4;
        return isSmall
                ? new StoredMessage(
                        sequence, timeNanos, subject, Bytes.wrap(headers.toArray()), Bytes.wrap(payload.toArray()))
                : this;
    }
}
