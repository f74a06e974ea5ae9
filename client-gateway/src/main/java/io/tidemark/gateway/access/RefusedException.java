package io.tidemark.gateway.access;

/** Thrown when credentials or a JWT are refused. The message gives the reason, for the log. */
public final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public RefusedException(String message) {
        super(message);
    }

    public static void unless(boolean holds, String otherwise) {
        if (!holds) {
            throw new RefusedException(otherwise);
        }
    }
}
