package io.tidemark.raft.ratis.audit;

import com.google.protobuf.ByteString;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.Cursor;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.zip.CRC32C;

/** A digest for comparing rows without transferring them: two members with the same rows compute the same digest. */
public final class RowDigest {
    private static final int SUM_BYTES = 16;

    private final MessageDigest digest;
    private final ByteBuffer sizes = ByteBuffer.allocate(8);
    private long bytes;

    public RowDigest() {
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("each JVM has SHA-256", e);
        }
    }

    /** Adds the cursor's current row. */
    public void add(Cursor row) {
        Bytes key = row.key();
        Bytes value = row.value();
        digest.update(sizes.clear().putInt(key.size()).putInt(value.size()).flip());
        digest.update(key.buffer());
        digest.update(value.buffer());
        bytes += key.size() + value.size();
    }

    /** The size of the keys and values added since the last {@code sum()}. */
    public long bytes() {
        return bytes;
    }

    /** Returns the digest of the rows added since the last call, and resets it. */
    public ByteString sum() {
        bytes = 0;
        return ByteString.copyFrom(digest.digest(), 0, SUM_BYTES);
    }

    /** The CRC-32C that protects a reply's content in transit. */
    public static int checksum(ByteString bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.asReadOnlyByteBuffer());
        return (int) checksum.getValue();
    }
}
