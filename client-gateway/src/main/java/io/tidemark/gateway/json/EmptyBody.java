package io.tidemark.gateway.json;

import io.tidemark.storage.Bytes;
import java.nio.charset.StandardCharsets;

/** Detects request bodies that are empty or aren't JSON. */
public final class EmptyBody {
    private EmptyBody() {}

    /** True for no bytes, only whitespace, or {@code {}} with optional whitespace. */
    public static boolean isEmpty(Bytes body) {
        if (body.isEmpty()) {
            return true;
        }
        String text = body.size() > 64 ? "" : text(body);
        return body.size() <= 64 && (text.isEmpty() || text.matches("\\{\\s*}"));
    }

    /**
     * True if the first non-whitespace character opens an object or array. An optional body is parsed only in that
     * case.
     */
    public static boolean looksLikeJson(Bytes body) {
        for (int i = 0; i < body.size(); i++) {
            char c = (char) body.at(i);
            if (!isBlank(c)) {
                return c == '{' || c == '[';
            }
        }
        return false;
    }

    /** The body's text without surrounding whitespace. */
    public static String text(Bytes body) {
        return new String(body.toArray(), StandardCharsets.UTF_8).strip();
    }

    static boolean isBlank(char c) {
        return c == ' ' || c == '\t' || c == '\r' || c == '\n';
    }
}
