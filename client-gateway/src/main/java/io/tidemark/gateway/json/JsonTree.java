package io.tidemark.gateway.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.tidemark.storage.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses a body into plain values: a {@code Map} in the body's order, a {@code List}, a {@code String}, a {@code
 * Boolean}, a {@link JsonNumber}, or {@link #NULL}. The whole body is parsed before any field is examined, so that
 * syntax errors are reported first. As in Go, invalid Unicode in a string becomes U+FFFD.
 */
public final class JsonTree {
    public static final Object NULL = new Object();

    /**
     * Always reads UTF-8. With charset detection, Jackson would treat a body that begins with zero bytes as UTF-16 or
     * UTF-32.
     */
    public static final JsonFactory FACTORY =
            JsonFactory.builder().disable(JsonFactory.Feature.CHARSET_DETECTION).build();

    private JsonTree() {}

    /** A number in its original text form. */
    record JsonNumber(String text) {}

    /** Throws {@link JsonProblem} unless the body is a single JSON value. */
    public static Object parse(Bytes body) {
        try (JsonParser parser = parserOf(body)) {
            if (parser.nextToken() == null) {
                throw new JsonProblem("unexpected end of JSON input");
            }
            Object value = value(parser);
            if (parser.nextToken() != null) {
                throw JsonSyntax.problemIn(body);
            }
            return value;
        } catch (JsonProcessingException e) {
            throw JsonSyntax.problemIn(body);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Jackson's byte parser refuses invalid UTF-8 and unpaired surrogates in keys, so a body that may have them is
     * decoded first.
     */
    private static JsonParser parserOf(Bytes body) throws IOException {
        if (isPlainAscii(body)) {
            return FACTORY.createParser(body.array(), body.offset(), body.size());
        }
        CharBuffer text = StandardCharsets.UTF_8.decode(ByteBuffer.wrap(body.array(), body.offset(), body.size()));
        return FACTORY.createParser(text.array(), text.arrayOffset(), text.limit());
    }

    private static boolean isPlainAscii(Bytes body) {
        for (int i = 0; i < body.size(); i++) {
            byte next = body.array()[body.offset() + i];
            if (next < 0 || next == '\\') {
                return false;
            }
        }
        return true;
    }

    /**
     * Replaces each unpaired surrogate with U+FFFD. Such a surrogate has no UTF-8 form and would change when it is
     * stored.
     */
    public static String wellFormed(String text) {
        char[] fixed = null;
        for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
            if (Character.getType(text.codePointAt(i)) == Character.SURROGATE) {
                fixed = fixed == null ? text.toCharArray() : fixed;
                fixed[i] = '\ufffd';
            }
        }
        return fixed == null ? text : new String(fixed);
    }

    /** The value as JSON text, for error messages. */
    public static String textOf(Object value) {
        if (value instanceof String text) {
            return "\"" + text + "\"";
        }
        return value instanceof JsonNumber number ? number.text() : value == NULL ? "null" : String.valueOf(value);
    }

    private static Object value(JsonParser parser) throws IOException {
        return switch (parser.currentToken()) {
            case START_OBJECT -> object(parser);
            case START_ARRAY -> array(parser);
            case VALUE_STRING -> wellFormed(parser.getText());
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> new JsonNumber(parser.getText());
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            default -> NULL;
        };
    }

    private static Map<String, Object> object(JsonParser parser) throws IOException {
        Map<String, Object> fields = new LinkedHashMap<>();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = wellFormed(parser.currentName());
            parser.nextToken();
            fields.put(name, value(parser));
        }
        return fields;
    }

    private static List<Object> array(JsonParser parser) throws IOException {
        List<Object> items = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            items.add(value(parser));
        }
        return items;
    }
}
