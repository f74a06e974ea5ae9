package io.tidemark.gateway.json;

import io.tidemark.gateway.json.GoValue.Place;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * Maps an enum's constants to their JSON names, and holds the error text for an unknown value. Immutable once built.
 */
public final class EnumNames<E extends Enum<E>> {
    private final Map<String, E> byName = new LinkedHashMap<>();
    private final Map<E, String> names;
    private final Function<Object, String> complaint;
    private boolean onlyStrings;

    public EnumNames(Class<E> type, Function<Object, String> complaint) {
        this.names = new EnumMap<>(type);
        this.complaint = complaint;
    }

    /** Creates a mapping with the error text that most of nats-server's enums use. */
    public static <E extends Enum<E>> EnumNames<E> of(Class<E> type) {
        return new EnumNames<>(type, value -> "can not unmarshal " + quote(JsonTree.textOf(value)));
    }

    public EnumNames<E> with(String name, E constant) {
        byName.put(name, constant);
        names.put(constant, name);
        return this;
    }

    public String nameOf(E constant) {
        return Objects.requireNonNull(names.get(constant), constant.name());
    }

    /** Reports a type error for values that aren't strings. For these enums, nats-server checks the type first. */
    public EnumNames<E> ofStrings() {
        onlyStrings = true;
        return this;
    }

    /** Throws {@link JsonProblem} if the value isn't one of the names. */
    public E parse(Object value, Place place) {
        if (onlyStrings && value != JsonTree.NULL) {
            GoValue.text(value, place);
        }
        E constant = value instanceof String name ? byName.get(name) : null;
        if (constant == null) {
            throw new JsonProblem(complaint.apply(value));
        }
        return constant;
    }

    static String quote(String text) {
        return "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
    }
}
