package io.tidemark.gateway.backup;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.message.StoredMessage;

/**
 * A message in a backup.
 *
 * @param timeNanos when it was stored, since the epoch
 * @param headers the raw header block, empty for none
 */
public record ArchivedMessage(long sequence, long timeNanos, Bytes subject, Bytes headers, Bytes payload) {
    public static ArchivedMessage of(StoredMessage message) {
        return new ArchivedMessage(
                message.sequence(),
                message.timeNanos(),
                Bytes.utf8(message.subject()),
                message.headers(),
                message.payload());
    }
}
