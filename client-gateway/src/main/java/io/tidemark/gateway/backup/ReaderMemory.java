package io.tidemark.gateway.backup;

/** Limits the memory that a backup reader uses, since a small upload may decompress to any size. Not thread-safe. */
final class ReaderMemory {
    /** The approximate overhead of each retained object. */
    private static final int OVERHEAD_BYTES = 100;

    /** The largest message that a stream stores, with room for its subject and for headers that the server adds. */
    private static final int MAX_MESSAGE_BYTES = 65 << 20;

    private final RestoreMemory memory;
    private long held;
    private long largestPart;

    ReaderMemory(RestoreMemory memory) {
        this.memory = memory;
    }

    /** Reserves memory for an object that is retained until the restore finishes. */
    void add(long bytes) throws BackupException {
        take(bytes + OVERHEAD_BYTES);
    }

    /**
     * Reserves memory before a block or message is read. Only one is held at a time, along with its compressed form and
     * its copies.
     */
    void passes(long bytes) throws BackupException {
        if (bytes > largestPart) {
            take(4 * (bytes - largestPart));
            largestPart = bytes;
        }
    }

    void passesMessage(long bytes) throws BackupException {
        if (bytes > MAX_MESSAGE_BYTES) {
            throw new BackupException("a message of " + bytes + " bytes exceeds the maximum of " + MAX_MESSAGE_BYTES);
        }
        passes(bytes);
    }

    private void take(long bytes) throws BackupException {
        if (!memory.take(bytes)) {
            throw new BackupException("the backups that are being restored need more memory than this node has");
        }
        held += bytes;
    }

    void release() {
        memory.giveBack(held);
        held = 0;
        largestPart = 0;
    }
}
