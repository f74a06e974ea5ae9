package io.tidemark.gateway.json;

import io.tidemark.gateway.json.GoValue.Place;
import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.JetStreamApiError;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The JSON mapping of an API type. Each field is declared once, in nats-server's order, with how it is read into a
 * draft {@code D} and how it is written from a value {@code V}.
 *
 * <p>Keys are matched exactly first, then case-insensitively. A {@code null} value leaves the field unchanged.
 * Immutable once built.
 */
public final class FieldTable<D, V> {
    private final String goType;
    private final String structName;
    private final String pathPrefix;
    private final boolean strict;
    private final Map<String, Field<D, V>> byName = new LinkedHashMap<>();

    private FieldTable(String goType, String structName, String pathPrefix, boolean strict) {
        this.goType = goType;
        this.structName = structName;
        this.pathPrefix = pathPrefix;
        this.strict = strict;
    }

    /** Creates a table that refuses unknown keys. {@code goType} is the type's name in Go, for error messages. */
    public static <D, V> FieldTable<D, V> strict(String goType) {
        return new FieldTable<>("server." + goType, goType, "", true);
    }

    /**
     * Creates a strict table for a Go type that embeds another. Error messages show the embedded type in each field's
     * path.
     */
    public static <D, V> FieldTable<D, V> strictEmbedded(String goType, String embedded) {
        return new FieldTable<>("server." + goType, goType, embedded + ".", true);
    }

    public static <D, V> FieldTable<D, V> lenient(String goType) {
        return new FieldTable<>("server." + goType, goType, "", false);
    }

    /** Whether a field is always written, or omitted when it is empty. */
    public enum Shown {
        ALWAYS,
        IF_ANY
    }

    /** Reads a value that isn't null. */
    public interface Reader<D> {
        void read(D draft, Object value, Place place);
    }

    /** A setter of a long. */
    public interface LongSetter<D> {
        void set(D draft, long value);
    }

    /** A setter of an int. */
    public interface IntSetter<D> {
        void set(D draft, int value);
    }

    /** A setter of a boolean. */
    public interface FlagSetter<D> {
        void set(D draft, boolean value);
    }

    private record Field<D, V>(
            String name,
            Reader<D> reader,
            boolean readsNull,
            @Nullable BiConsumer<Json, V> writer) {}

    public FieldTable<D, V> field(String name, Reader<D> reader, @Nullable BiConsumer<Json, V> writer) {
        return add(new Field<>(name, reader, false, writer));
    }

    /** Adds a field that is read but never written. */
    public FieldTable<D, V> input(String name, Reader<D> reader) {
        return field(name, reader, null);
    }

    public FieldTable<D, V> text(String name, Shown shown, BiConsumer<D, String> set, Function<V, String> from) {
        return field(
                name,
                (draft, value, place) -> set.accept(draft, GoValue.text(value, place)),
                shown == Shown.ALWAYS
                        ? (json, value) -> json.text(name, from.apply(value))
                        : (json, value) -> json.textIfAny(name, from.apply(value)));
    }

    public FieldTable<D, V> texts(String name, BiConsumer<D, List<String>> set, Function<V, List<String>> from) {
        return field(
                name,
                (draft, value, place) -> set.accept(draft, GoValue.texts(value, place)),
                (json, value) -> json.textsIfAny(name, from.apply(value)));
    }

    public FieldTable<D, V> int64(String name, Shown shown, LongSetter<D> set, ToLongFunction<V> from) {
        return number(
                name, shown, (draft, value, place) -> set.set(draft, GoValue.signed(value, place, "int64", 64)), from);
    }

    public FieldTable<D, V> int32(String name, Shown shown, IntSetter<D> set, ToLongFunction<V> from) {
        return number(
                name,
                shown,
                (draft, value, place) -> set.set(draft, (int) GoValue.signed(value, place, "int32", 32)),
                from);
    }

    public FieldTable<D, V> integer(String name, Shown shown, IntSetter<D> set, ToLongFunction<V> from) {
        return number(name, shown, (draft, value, place) -> set.set(draft, GoValue.integer(value, place)), from);
    }

    public FieldTable<D, V> nanos(String name, Shown shown, LongSetter<D> set, ToLongFunction<V> from) {
        return number(name, shown, (draft, value, place) -> set.set(draft, GoValue.nanos(value, place)), from);
    }

    public FieldTable<D, V> unsigned(String name, LongSetter<D> set, ToLongFunction<V> from) {
        return field(name, (draft, value, place) -> set.set(draft, GoValue.unsigned(value, place)), (json, value) -> {
            long number = from.applyAsLong(value);
            if (number != 0) {
                json.unsigned(name, number);
            }
        });
    }

    public FieldTable<D, V> flag(String name, Shown shown, FlagSetter<D> set, Predicate<V> from) {
        return field(
                name,
                (draft, value, place) -> set.set(draft, GoValue.flag(value, place)),
                shown == Shown.ALWAYS
                        ? (json, value) -> json.flag(name, from.test(value))
                        : (json, value) -> json.flagIfAny(name, from.test(value)));
    }

    /**
     * Adds an enum field, which is always written. Any value other than one of the names is an error, including {@code
     * null}.
     */
    public <E extends Enum<E>> FieldTable<D, V> oneOf(
            String name, EnumNames<E> names, BiConsumer<D, E> set, Function<V, E> from) {
        return add(new Field<>(
                name,
                (draft, value, place) -> set.accept(draft, names.parse(value, place)),
                true,
                (json, value) -> json.text(name, names.nameOf(from.apply(value)))));
    }

    /** Adds a nested object whose fields are read into the same draft. */
    public FieldTable<D, V> nested(String name, FieldTable<D, ?> table, @Nullable BiConsumer<Json, V> writer) {
        return field(name, (draft, value, place) -> table.readAt(value, draft, place), writer);
    }

    /** Reads a body into the draft and builds the result from it. An invalid body is refused with Go's error text. */
    public <T> Checked<T> read(JsonBody body, D draft, Function<D, Checked<T>> finish) {
        try {
            readAt(JsonTree.parse(body.bytes()), draft, new Place("", "", body.isStrict()));
        } catch (JsonProblem problem) {
            String text = strict ? problem.text() : problem.textWithoutOffset();
            return new Checked.Refused<>(JetStreamApiError.INVALID_JSON.with(text));
        }
        return finish.apply(draft);
    }

    /** Throws {@link JsonProblem}. */
    public void readAt(Object tree, D draft, Place place) {
        if (tree == JsonTree.NULL) {
            return;
        }
        if (!(tree instanceof Map<?, ?> map)) {
            throw place.mismatch(GoValue.kind(tree), goType);
        }
        map.forEach(
                (key, value) -> readField(String.valueOf(key), value == null ? JsonTree.NULL : value, draft, place));
    }

    public void write(Json json, V value) {
        for (Field<D, V> field : byName.values()) {
            if (field.writer() != null) {
                field.writer().accept(json, value);
            }
        }
    }

    private void readField(String key, Object value, D draft, Place place) {
        Field<D, V> field = byName.get(key);
        if (field == null) {
            field = byName.get(key.toLowerCase(Locale.ROOT));
        }
        if (field == null && strict && place.isStrict()) {
            throw new JsonProblem("json: unknown field \"" + key + "\"");
        }
        if (field != null && (value != JsonTree.NULL || field.readsNull())) {
            field.reader().read(draft, value, place.field(structName, pathPrefix + field.name()));
        }
    }

    private FieldTable<D, V> number(String name, Shown shown, Reader<D> reader, ToLongFunction<V> from) {
        return field(
                name,
                reader,
                shown == Shown.ALWAYS
                        ? (json, value) -> json.number(name, from.applyAsLong(value))
                        : (json, value) -> json.numberIfAny(name, from.applyAsLong(value)));
    }

    private FieldTable<D, V> add(Field<D, V> field) {
        byName.put(field.name(), field);
        return this;
    }
}
