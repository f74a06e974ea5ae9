package io.tidemark.gateway.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import io.tidemark.gateway.json.JsonTree.JsonNumber;
import io.tidemark.storage.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Writes one JSON object, field by field, in call order. Methods whose names end in {@code IfAny} omit the field if it
 * is empty, 0 or false. Not thread-safe.
 */
public final class Json {
    private static final JsonFactory FACTORY = new JsonFactory();

    /** Indents as Go does, because scripts search monitoring responses as text. */
    private static final DefaultPrettyPrinter INDENTED = new DefaultPrettyPrinter(Separators.createDefaultInstance()
                    .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                    .withObjectEmptySeparator("")
                    .withArrayEmptySeparator(""))
            .withArrayIndenter(DefaultIndenter.SYSTEM_LINEFEED_INSTANCE);

    private final JsonGenerator out;

    private Json(JsonGenerator out) {
        this.out = out;
    }

    /** Returns a compact object with the fields that the caller writes. */
    public static Bytes object(Consumer<Json> fields) {
        return written(fields, Form.COMPACT);
    }

    /** Returns a pretty-printed object, indented by two spaces per level. */
    public static Bytes pretty(Consumer<Json> fields) {
        return written(fields, Form.PRETTY);
    }

    private enum Form {
        COMPACT,
        PRETTY
    }

    private static Bytes written(Consumer<Json> fields, Form form) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(512);
        try (JsonGenerator out = FACTORY.createGenerator(bytes)) {
            if (form == Form.PRETTY) {
                out.setPrettyPrinter(INDENTED.createInstance());
            }
            out.writeStartObject();
            fields.accept(new Json(out));
            out.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Bytes.wrap(bytes.toByteArray());
    }

    public Json text(String name, String value) {
        return write(() -> out.writeStringField(name, value));
    }

    public Json textIfAny(String name, String value) {
        return value.isEmpty() ? this : text(name, value);
    }

    public Json number(String name, long value) {
        return write(() -> out.writeNumberField(name, value));
    }

    public Json numberIfAny(String name, long value) {
        return value == 0 ? this : number(name, value);
    }

    /** For an unsigned value that may use all 64 bits. */
    public Json unsigned(String name, long value) {
        return value >= 0
                ? number(name, value)
                : write(() -> {
                    out.writeFieldName(name);
                    out.writeNumber(Long.toUnsignedString(value));
                });
    }

    public Json number(String name, double value) {
        return write(() -> out.writeNumberField(name, value));
    }

    public Json flag(String name, boolean value) {
        return write(() -> out.writeBooleanField(name, value));
    }

    public Json flagIfAny(String name, boolean value) {
        return value ? flag(name, true) : this;
    }

    /** Nanoseconds since the epoch; 0 is written as Go's zero time. */
    public Json time(String name, long epochNanos) {
        return text(name, GoTime.format(epochNanos));
    }

    public Json timeIfAny(String name, long epochNanos) {
        return epochNanos == 0 ? this : time(name, epochNanos);
    }

    /** Writes the value in base 64. */
    public Json bytesIfAny(String name, Bytes value) {
        return value.isEmpty()
                ? this
                : write(() -> {
                    out.writeFieldName(name);
                    out.writeBinary(value.array(), value.offset(), value.size());
                });
    }

    public Json nullField(String name) {
        return write(() -> out.writeNullField(name));
    }

    public Json object(String name, Consumer<Json> fields) {
        write(() -> out.writeObjectFieldStart(name));
        fields.accept(this);
        return write(out::writeEndObject);
    }

    public <T> Json objects(String name, Collection<T> items, BiConsumer<Json, T> fields) {
        write(() -> out.writeArrayFieldStart(name));
        for (T item : items) {
            write(out::writeStartObject);
            fields.accept(this, item);
            write(out::writeEndObject);
        }
        return write(out::writeEndArray);
    }

    public Json texts(String name, Collection<String> items) {
        return write(() -> {
            out.writeArrayFieldStart(name);
            for (String item : items) {
                out.writeString(item);
            }
            out.writeEndArray();
        });
    }

    public Json textsIfAny(String name, Collection<String> items) {
        return items.isEmpty() ? this : texts(name, items);
    }

    public Json textListsIfAny(String name, Collection<List<String>> lists) {
        return lists.isEmpty()
                ? this
                : write(() -> {
                    out.writeArrayFieldStart(name);
                    for (List<String> items : lists) {
                        out.writeStartArray();
                        for (String item : items) {
                            out.writeString(item);
                        }
                        out.writeEndArray();
                    }
                    out.writeEndArray();
                });
    }

    public Json numbersIfAny(String name, Collection<Long> items) {
        return items.isEmpty()
                ? this
                : write(() -> {
                    out.writeArrayFieldStart(name);
                    for (long item : items) {
                        out.writeNumber(item);
                    }
                    out.writeEndArray();
                });
    }

    public Json textMapIfAny(String name, Map<String, String> items) {
        return items.isEmpty() ? this : object(name, json -> items.forEach(json::text));
    }

    public Json numberMapIfAny(String name, Map<String, Long> items) {
        return items.isEmpty() ? this : object(name, json -> items.forEach(json::number));
    }

    /** Writes a parsed object unchanged. */
    public Json copy(String name, JsonObject object) {
        return write(() -> {
            out.writeFieldName(name);
            copyValue(object.fields());
        });
    }

    /** Writes the object's fields into the current object. */
    public Json copyFields(JsonObject object) {
        return write(() -> copyEntries(object.fields()));
    }

    private void copyEntries(Map<?, ?> fields) throws IOException {
        for (Map.Entry<?, ?> field : fields.entrySet()) {
            out.writeFieldName(String.valueOf(field.getKey()));
            copyValue(field.getValue());
        }
    }

    private void copyValue(Object value) throws IOException {
        if (value instanceof Map<?, ?> fields) {
            out.writeStartObject();
            copyEntries(fields);
            out.writeEndObject();
        } else if (value instanceof List<?> items) {
            out.writeStartArray();
            for (Object item : items) {
                copyValue(item);
            }
            out.writeEndArray();
        } else if (value instanceof JsonNumber number) {
            out.writeNumber(number.text());
        } else if (value instanceof String text) {
            out.writeString(text);
        } else if (value instanceof Boolean flag) {
            out.writeBoolean(flag);
        } else {
            out.writeNull();
        }
    }

    private Json write(Step step) {
        try {
            step.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return this;
    }

    /** A call to the generator. */
    private interface Step {
        void run() throws IOException;
    }
}
