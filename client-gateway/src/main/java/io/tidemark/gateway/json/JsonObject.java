package io.tidemark.gateway.json;

import io.tidemark.gateway.json.JsonTree.JsonNumber;
import io.tidemark.storage.Bytes;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A lenient view of a parsed JSON object from an external source. An absent field, or one of the wrong type, reads as
 * its default value.
 */
public record JsonObject(Map<?, ?> fields) {
    public static final JsonObject EMPTY = new JsonObject(Map.of());

    /** Returns empty unless the text is a single JSON object. */
    public static Optional<JsonObject> read(byte[] json) {
        try {
            return JsonTree.parse(Bytes.wrap(json)) instanceof Map<?, ?> fields
                    ? Optional.of(new JsonObject(fields))
                    : Optional.empty();
        } catch (JsonProblem notJson) {
            return Optional.empty();
        }
    }

    public String text(String name) {
        return fields.get(name) instanceof String text ? text : "";
    }

    public long number(String name, long otherwise) {
        return whole(fields.get(name)).orElse(otherwise);
    }

    private static OptionalLong whole(@Nullable Object value) {
        if (!(value instanceof JsonNumber number) || !number.text().matches("-?[0-9]{1,19}")) {
            return OptionalLong.empty();
        }
        BigInteger whole = new BigInteger(number.text());
        return whole.bitLength() < Long.SIZE ? OptionalLong.of(whole.longValue()) : OptionalLong.empty();
    }

    /**
     * Returns {@code text}, {@code number} (a 64-bit integer), {@code flag}, {@code list}, {@code object}, {@code null}
     * or {@code other}.
     */
    public static String typeOf(Object value) {
        if (value instanceof JsonNumber) {
            return whole(value).isPresent() ? "number" : "other";
        } else if (value instanceof String) {
            return "text";
        } else if (value instanceof Boolean) {
            return "flag";
        } else if (value instanceof List) {
            return "list";
        }
        return value instanceof Map ? "object" : "null";
    }

    /** True if the field is an object, even an empty one. */
    public boolean hasObject(String name) {
        return fields.get(name) instanceof Map;
    }

    public boolean flag(String name) {
        return fields.get(name) instanceof Boolean flag && flag;
    }

    public JsonObject object(String name) {
        return fields.get(name) instanceof Map<?, ?> map ? new JsonObject(map) : EMPTY;
    }

    /** The list's string elements; other elements are skipped. */
    public List<String> texts(String name) {
        return items(name).stream()
                .filter(String.class::isInstance)
                .map(String.class::cast)
                .toList();
    }

    /** The list's object elements; other elements are skipped. */
    public List<JsonObject> objects(String name) {
        return items(name).stream()
                .filter(Map.class::isInstance)
                .map(item -> new JsonObject((Map<?, ?>) item))
                .toList();
    }

    /** The names of its fields. */
    public List<String> names() {
        return fields.keySet().stream().map(String::valueOf).toList();
    }

    public boolean isEmpty() {
        return fields.isEmpty();
    }

    /** True if the field is absent or holds only Go zero values: 0, false, an empty string or an empty list. */
    public boolean isBlank(String name) {
        return isBlank(fields.get(name));
    }

    private static boolean isBlank(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.values().stream().allMatch(JsonObject::isBlank);
        }
        return value == null
                || value.equals(false)
                || value.equals("")
                || value.equals(List.of())
                || value instanceof JsonNumber number && number.text().equals("0");
    }

    private List<?> items(String name) {
        return fields.get(name) instanceof List<?> list ? list : List.of();
    }
}
