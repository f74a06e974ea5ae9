package io.tidemark.gateway.wire;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Operations on a raw header block: {@code NATS/1.0[ status[ description]]}, lines of {@code Key: value}, and an empty
 * line. Lookups scan the block in place instead of parsing it.
 */
public final class NatsHeaders {
    /** Describes the sender of a request from another account. */
    public static final String REQUEST_INFO = "Nats-Request-Info";

    private static final byte[] VERSION = "NATS/1.0".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] LINE_END = {'\r', '\n'};

    private NatsHeaders() {}

    /** The first value of exactly this key, without leading spaces. */
    public static Optional<String> find(Bytes block, String key) {
        byte[] name = key.getBytes(StandardCharsets.UTF_8);
        for (int at = nextLine(block, 0); at < block.size(); at = nextLine(block, at)) {
            int colon = at + name.length;
            if (colon < block.size() && block.at(colon) == ':' && matches(block, at, name)) {
                return Optional.of(value(block, colon + 1));
            }
        }
        return Optional.empty();
    }

    /** Returns the block with one header appended, or a new block if there was none. */
    public static Bytes append(Bytes block, String key, String value) {
        String line = key + ": " + value + "\r\n\r\n";
        if (block.size() < VERSION.length + 2 * LINE_END.length) {
            return Bytes.utf8("NATS/1.0\r\n" + line);
        }
        return block.slice(0, block.size() - LINE_END.length).concat(Bytes.utf8(line));
    }

    /** A block of a status line and {@code lines} ("Key: value" each). {@code description} may be empty. */
    public static Bytes status(int code, String description, String... lines) {
        StringBuilder text = new StringBuilder("NATS/1.0 ").append(code);
        if (!description.isEmpty()) {
            text.append(' ').append(description);
        }
        text.append("\r\n");
        for (String line : lines) {
            text.append(line).append("\r\n");
        }
        return Bytes.utf8(text.append("\r\n").toString());
    }

    /** A published block as a stream stores it: without a status, and without the description of its sender. */
    public static Bytes stored(Bytes block) {
        Bytes plain = withoutStatus(block);
        return find(plain, REQUEST_INFO).isPresent() ? without(plain, Set.of(REQUEST_INFO)) : plain;
    }

    /** The block without a status; empty if it contained nothing else. */
    public static Bytes withoutStatus(Bytes block) {
        int second = nextLine(block, 0);
        if (!matches(block, 0, VERSION) || second == VERSION.length + LINE_END.length) {
            return block;
        }
        Bytes rest = block.slice(second, block.size());
        return rest.size() <= LINE_END.length
                ? Bytes.EMPTY
                : Bytes.utf8("NATS/1.0\r\n").concat(rest);
    }

    /** All values by key, in their original order. */
    public static Map<String, List<String>> all(Bytes block) {
        Map<String, List<String>> all = new LinkedHashMap<>();
        for (int at = nextLine(block, 0); at < block.size(); at = nextLine(block, at)) {
            String key = key(block, at);
            if (!key.isEmpty()) {
                all.computeIfAbsent(key, name -> new ArrayList<>(1))
                        .add(value(block, at + key.getBytes(StandardCharsets.UTF_8).length + 1));
            }
        }
        return all;
    }

    /** The block without the headers with these keys; empty if no other header remains. */
    public static Bytes without(Bytes block, Set<String> keys) {
        int first = nextLine(block, 0);
        BytesWriter rest = new BytesWriter(block.size()).bytes(block.slice(0, first));
        for (int at = first; at < block.size(); ) {
            int next = nextLine(block, at);
            if (!keys.contains(key(block, at))) {
                rest.bytes(block.slice(at, next));
            }
            at = next;
        }
        return rest.size() <= first + LINE_END.length ? Bytes.EMPTY : rest.toBytes();
    }

    /** The header name of the line at {@code from}; empty if the line has none. */
    private static String key(Bytes block, int from) {
        int end = from;
        while (end < block.size() && block.at(end) != ':' && block.at(end) != '\r') {
            end++;
        }
        return end < block.size() && block.at(end) == ':'
                ? block.slice(from, end).utf8()
                : "";
    }

    private static String value(Bytes block, int from) {
        int start = from;
        while (start < block.size() && block.at(start) == ' ') {
            start++;
        }
        int end = start;
        while (end < block.size() && block.at(end) != '\r' && block.at(end) != '\n') {
            end++;
        }
        return block.slice(start, end).utf8();
    }

    /** The offset of the line after the one at {@code from}; the block's size if there is none. */
    private static int nextLine(Bytes block, int from) {
        for (int at = from; at + 1 < block.size(); at++) {
            if (block.at(at) == '\r' && block.at(at + 1) == '\n') {
                return at + 2;
            }
        }
        return block.size();
    }

    private static boolean matches(Bytes block, int at, byte[] text) {
        if (at + text.length > block.size()) {
            return false;
        }
        for (int i = 0; i < text.length; i++) {
            if (block.at(at + i) != text[i]) {
                return false;
            }
        }
        return true;
    }
}
