package io.tidemark.gateway.wire;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Converts subjects, queue names and SIDs between wire bytes and strings without loss. They are UTF-8 only by
 * convention: each invalid byte is decoded to one of 128 private-use characters and encoded back to the same byte. The
 * original bytes therefore survive any handling as a string.
 */
public final class WireText {
    /** The base of the escape range: a byte from 0x80 to 0xff maps to this character plus its value. */
    private static final char ESCAPE = '\uf700';

    private static final char REPLACEMENT = '\ufffd';

    private WireText() {}

    /** Decodes the bytes. */
    public static String of(Bytes bytes) {
        return read(bytes.array(), bytes.offset(), bytes.size());
    }

    /** Encodes the text to its original bytes. */
    public static Bytes bytes(String text) {
        BytesWriter out = new BytesWriter(text.length());
        write(out, text);
        return out.toBytes();
    }

    /** Decodes a range of an array. */
    static String read(byte[] bytes, int from, int size) {
        String text = new String(bytes, from, size, StandardCharsets.UTF_8);
        boolean isPlain = text.indexOf(REPLACEMENT) < 0 && (text.length() == size || !hasEscapes(text));
        return isPlain ? text : readEscaping(bytes, from, from + size);
    }

    /** Writes the text's original bytes. */
    public static void write(BytesWriter out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length == text.length() || !hasEscapes(text)) {
            out.bytes(bytes, 0, bytes.length);
            return;
        }
        int start = 0;
        for (int i = 0; i < text.length(); i++) {
            if (isEscape(text.charAt(i))) {
                out.utf8(text.substring(start, i)).u8(text.charAt(i) - ESCAPE);
                start = i + 1;
            }
        }
        out.utf8(text.substring(start));
    }

    /**
     * Caches the last conversion, so that a string that repeats consecutively is converted once. One owner at a time.
     */
    public static final class Repeated {
        private String text = "";
        private byte[] bytes = {};

        String read(byte[] source, int from, int size) {
            if (size != bytes.length || !Arrays.equals(source, from, from + size, bytes, 0, size)) {
                text = WireText.read(source, from, size);
                bytes = Arrays.copyOfRange(source, from, from + size);
            }
            return text;
        }

        void write(BytesWriter out, String next) {
            if (!next.equals(text)) {
                bytes = WireText.bytes(next).toArray();
                text = next;
            }
            out.bytes(bytes, 0, bytes.length);
        }
    }

    private static String readEscaping(byte[] bytes, int from, int to) {
        StringBuilder text = new StringBuilder(to - from);
        for (int at = from; at < to; ) {
            int length = Math.min(sequenceLength(bytes[at]), to - at);
            String next = new String(bytes, at, length, StandardCharsets.UTF_8);
            if (isWrittenSo(next, bytes, at, length) && !hasEscapes(next)) {
                text.append(next);
                at += length;
            } else {
                text.append((char) (ESCAPE + (bytes[at] & 0xff)));
                at++;
            }
        }
        return text.toString();
    }

    private static boolean isWrittenSo(String text, byte[] bytes, int at, int length) {
        byte[] again = text.getBytes(StandardCharsets.UTF_8);
        return Arrays.equals(again, 0, again.length, bytes, at, at + length);
    }

    /** The length of the UTF-8 sequence with this lead byte. */
    private static int sequenceLength(byte first) {
        int lead = first & 0xff;
        return lead < 0xc0 ? 1 : lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4;
    }

    private static boolean hasEscapes(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (isEscape(text.charAt(i))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isEscape(char c) {
        return c >= ESCAPE + 0x80 && c <= ESCAPE + 0xff;
    }
}
