package io.tidemark.gateway.access.key;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Pattern;
import org.apache.commons.codec.binary.Base32;

/**
 * Encodes and decodes NKeys and verifies their signatures. A public NKey is a prefix for its kind, the Ed25519 key and
 * a checksum, in base 32.
 */
public final class Nkeys {
    /** The role of a key, which determines the first letter of its encoding. */
    public enum Kind {
        OPERATOR(14),
        ACCOUNT(0),
        USER(20),
        SERVER(13),
        /** An xkey: for encryption, not for signatures. */
        CURVE(23);

        private final int prefix;

        /** {@code letter} is the position in the alphabet, with A as 0. */
        Kind(int letter) {
            prefix = letter << 3;
        }
    }

    private static final Base32 BASE_32 = new Base32();
    /** The decoder would skip other characters and accept lower case, and a key must have only one spelling. */
    private static final Pattern ALPHABET = Pattern.compile("[A-Z2-7]{56}|[A-Z2-7]{58}");

    static final int KEY_BYTES = 32;
    /** The prefix of a seed, the letter S. */
    private static final int SEED = 18 << 3;
    /** The X.509 DER header that precedes an Ed25519 public key. */
    private static final byte[] DER_PREFIX = {0x30, 0x2a, 0x30, 0x05, 0x06, 0x03, 0x2b, 0x65, 0x70, 0x03, 0x21, 0x00};

    private Nkeys() {}

    public static boolean isPublic(Kind kind, String text) {
        byte[] raw = decode(text);
        return raw.length == 1 + KEY_BYTES + 2 && (raw[0] & 0xFF) == kind.prefix && hasChecksum(raw);
    }

    /** True for a public user key, which starts with {@code U}. */
    public static boolean isUser(String text) {
        return isPublic(Kind.USER, text);
    }

    /** True for a public account key, which starts with {@code A}. */
    public static boolean isAccount(String text) {
        return isPublic(Kind.ACCOUNT, text);
    }

    /** True for a public xkey, which starts with {@code X}. */
    public static boolean isCurve(String text) {
        return isPublic(Kind.CURVE, text);
    }

    /**
     * Returns the key bytes without prefix and checksum. Throws {@link IllegalArgumentException} if the text isn't a
     * public key of that kind.
     */
    static byte[] raw(Kind kind, String text) {
        if (!isPublic(kind, text)) {
            throw new IllegalArgumentException("not a public key: " + text);
        }
        return Arrays.copyOfRange(decode(text), 1, 1 + KEY_BYTES);
    }

    /** Returns the private key bytes of a user seed. Throws {@link IllegalArgumentException} for any other text. */
    static byte[] userSeed(String seed) {
        byte[] raw = decode(seed);
        int kind = raw.length == 2 + KEY_BYTES + 2 ? (raw[0] & 7) << 5 | (raw[1] & 0xF8) >> 3 : -1;
        if (kind != Kind.USER.prefix || (raw[0] & 0xF8) != SEED || !hasChecksum(raw)) {
            throw new IllegalArgumentException("not a user's seed");
        }
        return Arrays.copyOfRange(raw, 2, 2 + KEY_BYTES);
    }

    static String encode(Kind kind, byte[] key) {
        byte[] raw = new byte[1 + KEY_BYTES + 2];
        raw[0] = (byte) kind.prefix;
        System.arraycopy(key, 0, raw, 1, KEY_BYTES);
        int checksum = checksum(raw);
        raw[raw.length - 2] = (byte) checksum;
        raw[raw.length - 1] = (byte) (checksum >> 8);
        return BASE_32.encodeToString(raw);
    }

    /** True if the key signed the message. {@code signature} is in standard or URL-safe base 64. */
    public static boolean verify(String key, byte[] message, String signature) {
        byte[] raw = decode(key);
        if (raw.length != 1 + KEY_BYTES + 2 || !hasChecksum(raw)) {
            return false;
        }
        try {
            byte[] der = Arrays.copyOf(DER_PREFIX, DER_PREFIX.length + KEY_BYTES);
            System.arraycopy(raw, 1, der, DER_PREFIX.length, KEY_BYTES);
            PublicKey publicKey = KeyFactory.getInstance("Ed25519").generatePublic(new X509EncodedKeySpec(der));
            Signature ed25519 = Signature.getInstance("Ed25519");
            ed25519.initVerify(publicKey);
            ed25519.update(message);
            return ed25519.verify(base64(signature));
        } catch (GeneralSecurityException | IllegalArgumentException notSigned) {
            return false;
        }
    }

    private static byte[] base64(String text) {
        return Base64.getUrlDecoder()
                .decode(text.replace('+', '-').replace('/', '_').replaceFirst("=+$", ""));
    }

    /** Empty if the text isn't base 32 of the length of a public key or a seed. */
    private static byte[] decode(String text) {
        return ALPHABET.matcher(text).matches() ? BASE_32.decode(text) : new byte[0];
    }

    private static boolean hasChecksum(byte[] raw) {
        int checksum = checksum(raw);
        return (raw[raw.length - 2] & 0xFF) == (checksum & 0xFF) && (raw[raw.length - 1] & 0xFF) == checksum >> 8;
    }

    /** The CRC-16/XMODEM of all but the last two bytes, which hold the checksum. */
    private static int checksum(byte[] raw) {
        int crc = 0;
        for (int i = 0; i < raw.length - 2; i++) {
            crc ^= (raw[i] & 0xFF) << 8;
            for (int bit = 0; bit < 8; bit++) {
                crc = (crc & 0x8000) == 0 ? crc << 1 : crc << 1 ^ 0x1021;
            }
            crc &= 0xFFFF;
        }
        return crc;
    }
}
