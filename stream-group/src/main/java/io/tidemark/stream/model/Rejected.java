package io.tidemark.stream.model;

/**
 * An expected rejection: an API error and the detail for its description.
 *
 * @param detail replaces the placeholder in the {@link JetStreamApiError} text; empty if the text has none
 */
public record Rejected(JetStreamApiError error, String detail) {
    public static Rejected of(JetStreamApiError error) {
        return new Rejected(error, "");
    }

    /** The text with the detail filled in. */
    public String description() {
        return error.describe(detail);
    }
}
