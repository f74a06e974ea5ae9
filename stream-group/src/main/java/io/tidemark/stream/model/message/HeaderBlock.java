package io.tidemark.stream.model.message;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import io.tidemark.stream.model.Text;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads and edits raw header blocks: {@code NATS/1.0}, one {@code Name: value} line per header, then an empty line.
 * Names are case-sensitive. An empty block has no headers.
 */
public final class HeaderBlock {
    private static final String VERSION = "NATS/1.0\r\n";
    private static final String END = "\r\n";

    private HeaderBlock() {}

    /** The header's first value, trimmed; null if the header is absent. */
    public static @Nullable String value(Bytes block, String name) {
        for (String line : lines(block)) {
            if (isOf(line, name)) {
                return Text.strip(line.substring(name.length() + 1));
            }
        }
        return null;
    }

    /**
     * Whether the block ends with an empty line. Client blocks are not checked for this, and appending lines to an
     * unterminated block truncates its last line.
     */
    public static boolean isTerminated(Bytes block) {
        return block.slice(Math.max(0, block.size() - 2 * END.length()), block.size())
                .utf8()
                .equals(END + END);
    }

    /** Returns the block with a header appended. */
    public static Bytes with(Bytes block, String name, String value) {
        return withLines(block, name + ": " + value + END);
    }

    /** Returns the block with lines appended. Each line must end with CRLF. */
    public static Bytes withLines(Bytes block, String lines) {
        BytesWriter writer = new BytesWriter(block.size() + lines.length() + 16);
        if (block.size() < END.length()) {
            writer.utf8(VERSION);
        } else {
            writer.bytes(block.slice(0, block.size() - END.length()));
        }
        return writer.utf8(lines + END).toBytes();
    }

    /** Returns the block with the header's first value replaced. */
    public static Bytes replace(Bytes block, String name, String value) {
        StringBuilder text = new StringBuilder(VERSION);
        boolean isReplaced = false;
        for (String line : lines(block)) {
            boolean isWanted = !isReplaced && isOf(line, name);
            text.append(isWanted ? name + ": " + value : line).append(END);
            isReplaced |= isWanted;
        }
        return Bytes.utf8(text.append(END).toString());
    }

    /** Returns the block without the headers whose names match; empty if none remains. */
    public static Bytes without(Bytes block, Predicate<String> names) {
        StringBuilder text = new StringBuilder(VERSION);
        for (String line : lines(block)) {
            int colon = line.indexOf(':');
            if (colon < 0 || !names.test(line.substring(0, colon))) {
                text.append(line).append(END);
            }
        }
        return text.length() == VERSION.length()
                ? Bytes.EMPTY
                : Bytes.utf8(text.append(END).toString());
    }

    /** Returns the block without this header; empty if no other remains. The other lines keep their bytes. */
    public static Bytes remove(Bytes block, String name) {
        String text = new String(block.array(), block.offset(), block.size(), StandardCharsets.ISO_8859_1);
        String start = END + name + ":";
        if (!text.contains(start)) {
            return block;
        }
        StringBuilder rest = new StringBuilder();
        int from = 0;
        for (int at = text.indexOf(start); at >= 0; at = text.indexOf(start, from)) {
            rest.append(text, from, at);
            int end = text.indexOf(END, at + start.length());
            from = end < 0 ? text.length() : end;
        }
        String kept = rest.append(text, from, text.length()).toString();
        return kept.equals(VERSION + END) ? Bytes.EMPTY : Bytes.wrap(kept.getBytes(StandardCharsets.ISO_8859_1));
    }

    private static boolean isOf(String line, String name) {
        return line.length() > name.length() && line.charAt(name.length()) == ':' && line.startsWith(name);
    }

    private static String[] lines(Bytes block) {
        if (block.size() <= VERSION.length() + END.length()) {
            return new String[0];
        }
        String text = new String(block.array(), block.offset(), block.size(), StandardCharsets.UTF_8);
        int first = text.indexOf(END) + END.length();
        return text.substring(first, Math.max(first, text.length() - 2 * END.length()))
                .split(END);
    }
}
