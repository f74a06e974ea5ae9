package io.tidemark.gateway.access;

/** The outcome of authenticating a client. */
public sealed interface AuthResult {
    /**
     * The client is admitted as this user.
     *
     * @param calloutJwt the user JWT signed by the auth callout service; empty if no callout was made
     */
    record Admitted(User user, String calloutJwt) implements AuthResult {
        public Admitted(User user) {
            this(user, "");
        }

        /** Omits the JWT. */
        @Override
        public String toString() {
            return "Admitted[" + user + "]";
        }
    }

    /** The client is refused. */
    record Refused(Refusal why) implements AuthResult {}

    AuthResult VIOLATION = new Refused(Refusal.VIOLATION);
}
