package io.tidemark.gateway.backup;

/** Bounds what the reader of a backup keeps in memory: a small upload may decompress to any size. One owner at a time. */
final class KeptBytes {
    /** About what a kept thing takes beside its content. */
    private static final int OVERHEAD_BYTES = 100;

    private long left;

    KeptBytes(long max) {
        left = max;
    }

    void add(long bytes) throws BackupException {
        left -= bytes + OVERHEAD_BYTES;
        if (left < 0) {
            throw new BackupException(
                    "the backup's consumers and deleted messages need more memory than this node has");
        }
    }
}
