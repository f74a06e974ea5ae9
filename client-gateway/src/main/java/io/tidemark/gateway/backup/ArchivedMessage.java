package io.tidemark.gateway.backup;

import io.tidemark.storage.Bytes;

/**
 * A message in a backup.
 *
 * @param timeNanos when it was stored, since the epoch
 * @param headers the raw header block, empty for none
 */
public record ArchivedMessage(long sequence, long timeNanos, Bytes subject, Bytes headers, Bytes payload) {}
