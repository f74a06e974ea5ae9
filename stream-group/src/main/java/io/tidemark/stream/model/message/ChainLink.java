package io.tidemark.stream.model.message;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The two hashes of a message in a tamper-evident stream, which are the last two lines of its header block. The hash is
 * SHA-256 over these fields, with big-endian numbers:
 *
 * <pre>
 *   previous hash (32), sequence (8), time in epoch nanoseconds (8),
 *   length (4) and subject, length (4) and {@code covered}, length (4) and body
 * </pre>
 *
 * @param covered the header block up to the two lines
 * @param previous in lower-case hex, like {@code hash}; {@link #NO_HASH} for the stream's first message
 */
public record ChainLink(Bytes covered, String previous, String hash) {
    public static final String NO_HASH = "0000000000000000000000000000000000000000000000000000000000000000";

    private static final String PREVIOUS_HEADER = "Tidemark-Previous-Hash";
    private static final String HASH_HEADER = "Tidemark-Hash";
    private static final String END = "\r\n";
    private static final Bytes NO_HEADERS = Bytes.utf8("NATS/1.0" + END);
    private static final int PREVIOUS_AT = PREVIOUS_HEADER.length() + 2;
    private static final int HASH_AT = PREVIOUS_AT + NO_HASH.length() + END.length() + HASH_HEADER.length() + 2;

    /** The bytes that the link adds to {@link #covered}. */
    public static final int SIZE = HASH_AT + NO_HASH.length() + 2 * END.length();

    /** Links a new message to the previous one. Hashes that the message brings along are dropped. */
    public static ChainLink after(
            String previous, long sequence, long timeNanos, Bytes subject, Bytes headers, Bytes body) {
        // Without the version line, a restore or a mirror would take a part of the link for a status, and remove it.
        boolean hasVersion =
                headers.slice(0, Math.min(headers.size(), NO_HEADERS.size())).equals(NO_HEADERS);
        Bytes block = headers.isEmpty() || hasVersion ? headers : NO_HEADERS.concat(headers);
        Bytes own = HeaderBlock.remove(HeaderBlock.remove(block, PREVIOUS_HEADER), HASH_HEADER);
        Bytes covered = own.isEmpty()
                ? NO_HEADERS
                : HeaderBlock.isTerminated(own) ? own.slice(0, own.size() - END.length()) : own.concat(Bytes.utf8(END));
        return new ChainLink(
                covered, previous, new ChainLink(covered, previous, "").compute(sequence, timeNanos, subject, body));
    }

    /** The size of a well-formed or empty header block after it has got its link. */
    public static int sizeWith(int headerSize) {
        return Math.max(NO_HEADERS.size(), headerSize - END.length()) + SIZE;
    }

    /**
     * False if the subject had invalid UTF-8. Such bytes are stored as private-use characters and delivered as they came,
     * so a reader would compute another hash.
     */
    public static boolean canCover(Bytes subject) {
        return subject.utf8().chars().allMatch(c -> c < 0xf780 || c > 0xf7ff);
    }

    /** The link in a stored message's headers; null if there is none. */
    public static @Nullable ChainLink of(Bytes headers) {
        int at = headers.size() - SIZE;
        if (at < 0) {
            return null;
        }
        String lines = new String(headers.array(), headers.offset() + at, SIZE, StandardCharsets.ISO_8859_1);
        ChainLink link = new ChainLink(
                headers.slice(0, at),
                lines.substring(PREVIOUS_AT, PREVIOUS_AT + NO_HASH.length()),
                lines.substring(HASH_AT, HASH_AT + NO_HASH.length()));
        return isHash(link.previous) && isHash(link.hash) && link.lines().equals(lines) ? link : null;
    }

    public static boolean isHash(String text) {
        return text.length() == NO_HASH.length()
                && text.chars().allMatch(c -> c >= '0' && c <= '9' || c >= 'a' && c <= 'f');
    }

    /** The header block to store. */
    public Bytes headers() {
        return covered.concat(Bytes.utf8(lines()));
    }

    private String lines() {
        return PREVIOUS_HEADER + ": " + previous + END + HASH_HEADER + ": " + hash + END + END;
    }

    /** The hash that a message with these fields must have. */
    public String compute(long sequence, long timeNanos, Bytes subject, Bytes body) {
        MessageDigest digest = sha256();
        digest.update(HexFormat.of().parseHex(previous));
        digest.update(new BytesWriter(16).i64(sequence).i64(timeNanos).toBytes().buffer());
        for (Bytes field : List.of(subject, covered, body)) {
            digest.update(new BytesWriter(4).i32(field.size()).toBytes().buffer());
            digest.update(field.array(), field.offset(), field.size());
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java platform has SHA-256", impossible);
        }
    }
}
