package io.tidemark.node.config.syntax;

import java.util.List;
import java.util.Map;

/** A value in the configuration file. Map entries carry their position. */
public sealed interface ConfigValue {
    /**
     * The position of a key or a value.
     *
     * @param line counted from 1; 0 for a value that isn't from a file, such as a flag
     * @param column counted from 0 on line 1 and from 1 on later lines, as nats-server does
     */
    record Place(String file, int line, int column) {
        @Override
        public String toString() {
            return line == 0 ? file : file + ":" + line + ":" + column;
        }
    }

    /** A key of a map with its value; the key as written. */
    record Entry(String key, Place place, ConfigValue value) {}

    /** Entries by key as written, in order of first appearance. */
    record MapValue(Map<String, Entry> entries) implements ConfigValue {}

    record ListValue(List<ConfigValue> values) implements ConfigValue {}

    record TextValue(String text) implements ConfigValue {}

    record NumberValue(long number, String written) implements ConfigValue {}

    record DecimalValue(double number, String written) implements ConfigValue {}

    record BoolValue(boolean value, String written) implements ConfigValue {}

    /** The type's name in error messages. */
    default String typeName() {
        if (this instanceof MapValue) {
            return "map[string]interface {}";
        } else if (this instanceof ListValue) {
            return "[]interface {}";
        } else if (this instanceof TextValue) {
            return "string";
        } else if (this instanceof NumberValue) {
            return "int64";
        } else if (this instanceof DecimalValue) {
            return "float64";
        }
        return "bool";
    }
}
