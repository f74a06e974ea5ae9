package io.tidemark.gateway.backup;

/** Bounds what the reader of a backup keeps in memory: a small upload may decompress to any size. One owner at a time. */
final class KeptBytes {
    /** About what a kept thing takes beside its content. */
    private static final int OVERHEAD_BYTES = 100;

    /** A Raft entry holds a message whole. */
    private static final int MAX_MESSAGE_BYTES = 2 << 20;

    private final RestoreMemory memory;
    private long held;
    private long largestPart;

    KeptBytes(RestoreMemory memory) {
        this.memory = memory;
    }

    /** For what is kept until the restore ends. */
    void add(long bytes) throws BackupException {
        take(bytes + OVERHEAD_BYTES);
    }

    /** Before a block or a message is read, of which one is held at a time: with its compressed form, and its copies. */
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
