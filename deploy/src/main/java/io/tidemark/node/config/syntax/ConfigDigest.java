package io.tidemark.node.config.syntax;

import io.tidemark.node.config.syntax.ConfigValue.BoolValue;
import io.tidemark.node.config.syntax.ConfigValue.DecimalValue;
import io.tidemark.node.config.syntax.ConfigValue.Entry;
import io.tidemark.node.config.syntax.ConfigValue.ListValue;
import io.tidemark.node.config.syntax.ConfigValue.MapValue;
import io.tidemark.node.config.syntax.ConfigValue.NumberValue;
import io.tidemark.node.config.syntax.ConfigValue.TextValue;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;

/** The digest by which nats-server identifies a configuration. Files with the same values have the same digest. */
final class ConfigDigest {
    private ConfigDigest() {}

    /** {@code sha256:…} of the values as JSON, in the order of their keys. */
    static String of(MapValue root) {
        StringBuilder json = new StringBuilder();
        write(root, json);
        json.append('\n');
        try {
            byte[] hash =
                    MessageDigest.getInstance("SHA-256").digest(json.toString().getBytes(StandardCharsets.UTF_8));
            return "sha256:" + HexFormat.of().formatHex(hash);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java platform has SHA-256", impossible);
        }
    }

    private static void write(ConfigValue value, StringBuilder json) {
        if (value instanceof MapValue map) {
            char separator = '{';
            for (Map.Entry<String, Entry> entry : new TreeMap<>(map.entries()).entrySet()) {
                json.append(separator);
                writeText(entry.getKey(), json);
                json.append(':');
                write(entry.getValue().value(), json);
                separator = ',';
            }
            json.append(separator == '{' ? "{}" : "}");
        } else if (value instanceof ListValue list) {
            char separator = '[';
            for (ConfigValue element : list.values()) {
                json.append(separator);
                write(element, json);
                separator = ',';
            }
            json.append(separator == '[' ? "[]" : "]");
        } else if (value instanceof TextValue string) {
            writeText(string.text(), json);
        } else if (value instanceof NumberValue number) {
            json.append(number.number());
        } else if (value instanceof DecimalValue number) {
            json.append(shortest(number.number()));
        } else if (value instanceof BoolValue bool) {
            json.append(bool.value());
        }
    }

    /** Formats as nats-server's JSON does: 2.0 is written as 2. */
    private static String shortest(double number) {
        return BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
    }

    private static void writeText(String text, StringBuilder json) {
        json.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"', '\\' -> json.append('\\').append(c);
                case '\n' -> json.append("\\n");
                case '\r' -> json.append("\\r");
                case '\t' -> json.append("\\t");
                case '\b' -> json.append("\\b");
                case '\f' -> json.append("\\f");
                case '<', '>', '&', '\u2028', '\u2029' -> json.append(String.format("\\u%04x", (int) c));
                default -> {
                    if (c < ' ') {
                        json.append(String.format("\\u%04x", (int) c));
                    } else {
                        json.append(c);
                    }
                }
            }
        }
        json.append('"');
    }
}
