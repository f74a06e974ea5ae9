package io.tidemark.node.config.syntax;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Decodes a configuration file however an editor saved it: UTF-8 with or without a byte order mark, UTF-16 with one,
 * and any line endings. Invalid UTF-8 bytes are kept as marker characters, which are harmless in a comment and reported
 * in a value.
 */
final class ConfigText {
    /** The marker for byte 0x80. Markers are unpaired low surrogates, which never occur in valid text. */
    private static final char FIRST_MARK = '\udc80';

    private ConfigText() {}

    static String read(Path path) throws IOException {
        return of(Files.readAllBytes(path));
    }

    static String of(byte[] bytes) {
        return decode(bytes).replace("\r\n", "\n").replace('\r', '\n');
    }

    private static String decode(byte[] bytes) {
        if (startsWith(bytes, 0xEF, 0xBB, 0xBF)) {
            return utf8(bytes, 3);
        }
        Charset wide = startsWith(bytes, 0xFF, 0xFE)
                ? StandardCharsets.UTF_16LE
                : startsWith(bytes, 0xFE, 0xFF) ? StandardCharsets.UTF_16BE : null;
        return wide == null ? utf8(bytes, 0) : new String(bytes, 2, bytes.length - 2, wide);
    }

    private static boolean startsWith(byte[] bytes, int... mark) {
        for (int i = 0; i < mark.length; i++) {
            if (i >= bytes.length || (bytes[i] & 0xFF) != mark[i]) {
                return false;
            }
        }
        return true;
    }

    private static String utf8(byte[] bytes, int from) {
        var decoder = StandardCharsets.UTF_8.newDecoder();
        var in = java.nio.ByteBuffer.wrap(bytes, from, bytes.length - from);
        var out = java.nio.CharBuffer.allocate(in.remaining());
        for (var result = decoder.decode(in, out, true); result.isError(); result = decoder.decode(in, out, true)) {
            for (int i = 0; i < result.length(); i++) {
                out.put((char) (FIRST_MARK + (in.get() & 0x7F)));
            }
        }
        return out.flip().toString();
    }

    /** The first invalid UTF-8 byte in the text; -1 if there is none. */
    static int foreignByte(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (Character.isHighSurrogate(c)) {
                i++;
            } else if (c >= FIRST_MARK && c < FIRST_MARK + 0x80) {
                return c - FIRST_MARK + 0x80;
            }
        }
        return -1;
    }
}
