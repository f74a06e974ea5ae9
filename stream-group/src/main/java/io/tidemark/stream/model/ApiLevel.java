package io.tidemark.stream.model;

import java.util.Map;
import java.util.TreeMap;

/**
 * The JetStream API level of this server, and the three metadata entries that report it on streams and consumers. The
 * asset's required level is stored; the server's version and level are only added to responses.
 */
public final class ApiLevel {
    /** The nats-server version whose API is implemented. Clients use the version to select features. */
    public static final String SERVER_VERSION = "2.15.1";

    public static final int SERVER_LEVEL = 5;

    /** The header in which a request or a batch names the level that it needs. */
    public static final String REQUIRED_HEADER = "Nats-Required-Api-Level";

    private static final String REQUIRED_LEVEL_KEY = "_nats.req.level";
    private static final String VERSION_KEY = "_nats.ver";
    private static final String LEVEL_KEY = "_nats.level";

    private ApiLevel() {}

    /** Whether this server supports the level that a header requires. False if the level is not a number. */
    public static boolean isOffered(String level) {
        try {
            return Text.parseInt(Text.strip(level)) <= SERVER_LEVEL;
        } catch (NumberFormatException e) {
            return false;
        }
    }

    /** The metadata to store. Client-supplied values for the server's three keys are discarded. */
    public static Map<String, String> stored(Map<String, String> given, int requiredLevel) {
        Map<String, String> stored = new TreeMap<>(plain(given));
        stored.put(REQUIRED_LEVEL_KEY, Integer.toString(requiredLevel));
        return stored;
    }

    /** The stored metadata as shown in responses, sorted by key. */
    public static Map<String, String> shown(Map<String, String> stored) {
        Map<String, String> shown = new TreeMap<>(stored);
        shown.put(VERSION_KEY, SERVER_VERSION);
        shown.put(LEVEL_KEY, Integer.toString(SERVER_LEVEL));
        return shown;
    }

    /** The metadata without the server's three keys, for comparing configs. */
    public static Map<String, String> plain(Map<String, String> metadata) {
        Map<String, String> plain = new TreeMap<>(metadata);
        plain.remove(REQUIRED_LEVEL_KEY);
        plain.remove(VERSION_KEY);
        plain.remove(LEVEL_KEY);
        return plain;
    }
}
