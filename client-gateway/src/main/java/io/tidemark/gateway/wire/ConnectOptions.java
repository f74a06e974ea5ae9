package io.tidemark.gateway.wire;

/** The options of a client's CONNECT. Omitted strings are empty. */
public record ConnectOptions(
        Delivery delivery, Credentials credentials, ClientSoftware software, int protocol, boolean accountGiven) {
    /** The options in effect before the first CONNECT. */
    public static final ConnectOptions DEFAULT = new ConnectOptions(
            new Delivery(true, true, true, false, false),
            new Credentials("", "", "", "", "", ""),
            new ClientSoftware("", "", ""),
            0,
            false);

    /** Returns a copy that doesn't ask for headers. */
    public ConnectOptions withoutHeaders() {
        Delivery plain =
                new Delivery(delivery.verbose(), delivery.pedantic(), delivery.echo(), false, delivery.noResponders());
        return new ConnectOptions(plain, credentials, software, protocol, accountGiven);
    }

    /** The client's protocol and delivery options. */
    public record Delivery(boolean verbose, boolean pedantic, boolean echo, boolean headers, boolean noResponders) {}

    /** The client's credentials. Omitted ones are empty. */
    public record Credentials(String user, String password, String token, String nkey, String jwt, String signature) {
        /** The name for logs and monitoring, with secrets redacted; empty if there is none. */
        public String name() {
            return !nkey.isEmpty() ? nkey : !user.isEmpty() ? user : token.isEmpty() ? "" : "[REDACTED]";
        }

        /** Omits the secrets. */
        @Override
        public String toString() {
            return "Credentials[user=" + user + ", nkey=" + nkey + "]";
        }
    }

    /** The client's name, and the language and version of its library. */
    public record ClientSoftware(String name, String language, String version) {}
}
