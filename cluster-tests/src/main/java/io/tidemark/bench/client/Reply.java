package io.tidemark.bench.client;

import io.tidemark.bench.check.CheckFailed;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A JSON response of the API. Field lookups return the first field of that name, at any depth. */
public record Reply(String text) {
    public boolean failed() {
        return text.contains("\"error\":");
    }

    public Reply orFail(String what) {
        if (failed()) {
            throw new CheckFailed(what + ": " + text);
        }
        return this;
    }

    /** The text of a field; empty if it is missing or empty. */
    public String textOf(String field) {
        Matcher matcher =
                Pattern.compile('"' + field + "\"\\s*:\\s*\"([^\"]*)\"").matcher(text);
        return matcher.find() ? matcher.group(1) : "";
    }

    /** The value of a numeric field; fails if it is missing. */
    public long numberOf(String field) {
        Matcher matcher = Pattern.compile('"' + field + "\"\\s*:\\s*(-?\\d+)").matcher(text);
        if (!matcher.find()) {
            throw new CheckFailed("no " + field + " in " + text);
        }
        return Long.parseLong(matcher.group(1));
    }
}
