package io.tidemark.gateway.access;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The configured users and credentials. If there are none, every client is admitted to the default account.
 *
 * @param logins by user name
 * @param nkeys by public key
 * @param token the auth token for the default account; empty for none
 * @param noAuthUser the user assigned to clients without credentials; empty for none
 * @param systemAccount the name of the system account
 * @param isDefaultAccountOpen whether clients without credentials join the default account even though logins exist
 * @param accounts the accounts that have limits, by name
 */
public record AuthConfig(
        Map<String, Login> logins,
        Map<String, Login> nkeys,
        String token,
        String noAuthUser,
        String systemAccount,
        boolean isDefaultAccountOpen,
        Map<String, Account> accounts) {
    public static final String DEFAULT_ACCOUNT = "$G";
    public static final AuthConfig OPEN = of(Map.of());

    public AuthConfig {
        logins = Map.copyOf(logins);
        nkeys = Map.copyOf(nkeys);
        accounts = Map.copyOf(accounts);
        if (!noAuthUser.isEmpty() && !logins.containsKey(noAuthUser) && !nkeys.containsKey(noAuthUser)) {
            throw new IllegalArgumentException("no_auth_user: \"" + noAuthUser
                    + "\" not present as user or nkey in authorization block or account configuration");
        }
    }

    /** A configuration with only user/password logins. */
    public static AuthConfig of(Map<String, Login> logins) {
        return new AuthConfig(logins, Map.of(), "", "", "$SYS", false, Map.of());
    }

    /** Returns a copy that assigns this user to clients without credentials. */
    public AuthConfig withNoAuthUser(String user) {
        return new AuthConfig(logins, nkeys, token, user, systemAccount, isDefaultAccountOpen, accounts);
    }

    /** True if no credentials are configured. */
    public boolean isOpen() {
        return logins.isEmpty() && nkeys.isEmpty() && token.isEmpty();
    }

    Optional<Login> named(String user) {
        return Optional.ofNullable(logins.getOrDefault(user, nkeys.get(user)));
    }

    /** Omits the auth token and the passwords. */
    @Override
    public String toString() {
        return "AuthConfig[logins=" + logins.keySet() + ", nkeys=" + nkeys.keySet() + ", noAuthUser=" + noAuthUser
                + "]";
    }

    /**
     * A configured user.
     *
     * @param password plain text or a bcrypt hash; empty for an NKey user
     * @param connections the allowed connection types
     * @param isMappable whether a listener maps client certificates to this user. If so, and the user has no password,
     *     it can't log in by name.
     */
    public record Login(String password, User user, Set<ConnectionType> connections, boolean isMappable) {
        public Login {
            connections = Set.copyOf(connections);
        }

        public Login(String password, User user, Set<ConnectionType> connections) {
            this(password, user, connections, false);
        }

        public Login(String password, User user) {
            this(password, user, Set.of(ConnectionType.values()));
        }

        boolean permits(ConnectionType connection) {
            return connections.contains(connection);
        }

        @Override
        public String toString() {
            return "Login[" + user + "]";
        }
    }
}
