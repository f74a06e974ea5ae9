package io.tidemark.gateway.access.jwt;

import io.tidemark.gateway.access.RefusedException;
import io.tidemark.gateway.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Checks the JSON types of claims against those that the NATS jwt library declares. Without this check, a claim of the
 * wrong type would be read as absent, and a restriction would silently be lost.
 */
final class ClaimTypes {
    private static final String ELEMENT = ".[]";
    private static final String VALUE = ".{}";

    /** The allowed JSON types. The key is the JWT type, a space, and the claim's path. */
    private static final Map<String, List<String>> TYPES = read();

    private ClaimTypes() {}

    private static Map<String, List<String>> read() {
        try (InputStream file = Objects.requireNonNull(ClaimTypes.class.getResourceAsStream("jwt-fields.txt"))) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.split(" ", -1))
                    .collect(Collectors.toUnmodifiableMap(
                            words -> words[0] + " " + words[1], words -> List.of(words[2].split("\\|", -1))));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** The paths of the claims that hold a value rather than other claims, such as {@code user nats.pub.deny.[]}. */
    static Set<String> leaves() {
        return TYPES.entrySet().stream()
                .filter(claim -> !List.of("object", "list").containsAll(claim.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Throws a {@link RefusedException} naming the first claim of a wrong type. Unknown claims are ignored. */
    static void check(String type, JsonObject claims) {
        claims.fields().forEach((name, value) -> check(type + " " + name, value));
    }

    private static void check(String path, Object value) {
        List<String> expected = TYPES.get(path);
        if (expected == null) {
            // Go matches field names case-insensitively, so nats-server would apply such a claim.
            RefusedException.unless(
                    !TYPES.containsKey(path.toLowerCase(Locale.ROOT)), "claim \"" + path + "\" isn't in lower case");
            return;
        }
        String actual = JsonObject.typeOf(value);
        RefusedException.unless(
                expected.contains(actual) || (actual.equals("null") && !path.endsWith(ELEMENT)),
                "claim \"" + path + "\" must be of type " + String.join(" or ", expected));
        if (value instanceof List<?> elements) {
            elements.forEach(element -> check(path + ELEMENT, element));
        } else if (value instanceof Map<?, ?> fields) {
            boolean isMap = TYPES.containsKey(path + VALUE);
            fields.forEach((name, field) -> check(isMap ? path + VALUE : path + "." + name, field));
        }
    }
}
