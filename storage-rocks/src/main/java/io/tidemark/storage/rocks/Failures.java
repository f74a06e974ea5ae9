package io.tidemark.storage.rocks;

import io.tidemark.storage.CorruptException;
import io.tidemark.storage.NewerFormatException;
import io.tidemark.storage.NotInMemoryException;
import io.tidemark.storage.StorageException;
import java.util.regex.Pattern;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Distinguishes corruption from RocksDB's other failures. Stored bytes that are wrong, missing or unreadable are
 * corruption. A failed write, a full disk, a lack of file descriptors, memory or permissions, and a newer format are
 * not: the stored data is intact. RocksDB reports most of these as {@code IOError}, so they are classified by message
 * text.
 */
final class Failures {
    /** A read of an open file. */
    private static final Pattern READ = Pattern.compile("While (pread|reading|prefetching)|io_uring read failed");

    private static final Pattern OPEN_TO_READ = Pattern.compile(
            "While open a file for random read|While opening a file for sequentially|while stat a file");

    /** EIO, and EUCLEAN and EBADMSG, which file systems use to report their own corruption. */
    private static final Pattern BAD_INODE =
            Pattern.compile(": (Input/output error|I/O error|Structure needs cleaning|Bad message)");

    private static final Pattern SHORTAGE =
            Pattern.compile(": (Cannot allocate memory|Out of memory|Too many open files|Permission denied)");

    /**
     * Matches table formats newer than {@link Database#TABLE_FORMAT} but below the first higher value that one flipped
     * bit can produce, and unknown fields in a MANIFEST record that has passed its checksum.
     */
    private static final Pattern NEWER = Pattern.compile(
            "unsupported format_version:? ([89]|1[0-4])\\b|VersionEdit: (unknown tag|.*custom field not supported)");

    private Failures() {}

    /** The exception for a failed read. */
    static RuntimeException ofRead(String what, RocksDBException e) {
        if (NEWER.matcher(message(e)).find()) {
            return newer(describe(what, e));
        }
        if (isDamage(e)) {
            return new CorruptException(describe(what, e), e);
        }
        return code(e) == Status.Code.Incomplete ? new NotInMemoryException(what, e) : of(what, e);
    }

    static NewerFormatException newer(String evidence) {
        return new NewerFormatException(
                "A newer version of RocksDB has written the store: start the build that wrote it. " + evidence);
    }

    /**
     * Never returns a {@link CorruptException}: a write can fail because of corruption elsewhere, which says nothing
     * about its own range.
     */
    static StorageException of(String what, RocksDBException e) {
        return new StorageException(describe(what, e), e);
    }

    /**
     * Whether the failure indicates corruption. Also applies to writes: after a compaction has failed, every write
     * fails with that compaction's error.
     */
    static boolean isDamage(RocksDBException e) {
        String message = message(e);
        if (NEWER.matcher(message).find() || SHORTAGE.matcher(message).find()) {
            return false;
        }
        return switch (code(e)) {
            case Corruption -> true;
            case IOError ->
                READ.matcher(message).find()
                        || (OPEN_TO_READ.matcher(message).find()
                                && (isMissingFile(e)
                                        || BAD_INODE.matcher(message).find()));
            default -> false;
        };
    }

    /**
     * RocksDB's Java API has no constant for the subcode {@code PathNotFound}, and the text for ENOENT depends on the
     * locale.
     */
    static boolean isMissingFile(RocksDBException e) {
        return code(e) == Status.Code.IOError && e.getStatus().getSubCode() == Status.SubCode.Undefined;
    }

    private static Status.Code code(RocksDBException e) {
        return e.getStatus() == null ? Status.Code.Undefined : e.getStatus().getCode();
    }

    private static String message(RocksDBException e) {
        return String.valueOf(e.getMessage());
    }

    private static String describe(String what, RocksDBException e) {
        return "RocksDB can't " + what + ": " + e.getMessage();
    }
}
