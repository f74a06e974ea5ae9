package io.tidemark.gateway.backup;

import io.tidemark.storage.Bytes;
import java.util.List;

/**
 * The contents of a fully read and validated backup, apart from the messages themselves.
 *
 * @param state the stream's state when the backup began, as JSON; empty in archives of nats-server 2.14 and older
 * @param lastSequence the highest sequence in the archive, possibly of a deleted message; 0 for none
 */
public record BackupContents(Bytes state, List<ArchivedConsumer> consumers, long messages, long lastSequence) {
    public BackupContents {
        consumers = List.copyOf(consumers);
    }
}
