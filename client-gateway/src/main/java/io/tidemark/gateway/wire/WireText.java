package io.tidemark.gateway.wire;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Subjects, queues and sids between a connection's bytes and text. They are UTF-8 by custom only: a byte that isn't becomes
 * one of 128 private characters, and that byte again when it is written. So they come out as they came in, wherever the text
 * was meanwhile.
 */
public final class WireText {
    /** Stands for byte 0; those of 0x80 to 0xff are in use. */
    private static final char ESCAPE = '\uf700';

    private static final char REPLACEMENT = '\ufffd';

    private WireText() {}

    /** The text of these bytes. */
    public static String of(Bytes bytes) {
        return read(bytes.array(), bytes.offset(), bytes.size());
    }

    /** The bytes that the text was read from. */
    public static Bytes bytes(String text) {
        BytesWriter out = new BytesWriter(text.length());
        write(out, text);
        return out.toBytes();
    }

    /** The text of a part of an array. */
    static String read(byte[] bytes, int from, int size) {
        String text = new String(bytes, from, size, StandardCharsets.UTF_8);
        boolean isPlain = text.indexOf(REPLACEMENT) < 0 && (text.length() == size || !hasEscapes(text));
        return isPlain ? text : readEscaping(bytes, from, from + size);
    }

    /** Writes the bytes that the text was read from. */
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

    /** Texts that mostly come again: one that does so in a row is converted once. One owner at a time. */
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

    /** How many bytes a character has that begins so. */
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
