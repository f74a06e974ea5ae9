package io.tidemark.gateway.access;

/** Whether a client comes in. */
public sealed interface AuthResult {
    /**
     * It does, as this user.
     *
     * @param calloutJwt the user's JWT as an auth callout has signed it; empty if none was asked
     */
    record Admitted(User user, String calloutJwt) implements AuthResult {
        public Admitted(User user) {
            this(user, "");
        }

        /** Without the JWT. */
        @Override
        public String toString() {
            return "Admitted[" + user + "]";
        }
    }

    /** It doesn't. */
    record Refused(Refusal why) implements AuthResult {}

    AuthResult VIOLATION = new Refused(Refusal.VIOLATION);
}
