package io.tidemark.stream.model;

/** The result of validating a request: a complete config or the reason for rejection. */
public sealed interface Checked<T> {
    record Accepted<T>(T config) implements Checked<T> {}

    record Refused<T>(Rejected reason) implements Checked<T> {}
}
