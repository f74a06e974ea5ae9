package io.tidemark.stream.model;

import java.util.List;

/**
 * Decodes values that stored records identify by their index in a list. New values must be appended to the list, and
 * existing ones must never move.
 */
public final class StoredNumbers {
    private StoredNumbers() {}

    /** Throws {@link IllegalArgumentException} for a number that this build doesn't know. */
    public static <T> T value(List<T> values, int number) {
        if (number < 0 || number >= values.size()) {
            throw new IllegalArgumentException("unknown number " + number + " of " + values);
        }
        return values.get(number);
    }
}
