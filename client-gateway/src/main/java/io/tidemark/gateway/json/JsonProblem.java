package io.tidemark.gateway.json;

/**
 * Thrown for a body that can't be parsed, with Go's error text. It never leaves this package and its subpackages: the
 * mapping classes turn it into a result value.
 */
public final class JsonProblem extends RuntimeException {
    JsonProblem(String text) {
        super(text, null, false, false);
    }

    public String text() {
        return String.valueOf(getMessage());
    }

    /** The error text that Go gives when it parses leniently. */
    public String textWithoutOffset() {
        return text().equals("unexpected EOF")
                ? "unexpected end of JSON input"
                : text().replaceFirst(" at offset [0-9]+$", "");
    }
}
