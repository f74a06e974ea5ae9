package io.tidemark.gateway.access;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Who may connect. Nothing given means everybody, to the default account.
 *
 * @param logins by user name
 * @param nkeys by public key
 * @param token empty for none; for the default account
 * @param noAuthUser who clients without credentials are; empty for nobody
 * @param systemAccount its name
 * @param isDefaultAccountOpen clients without credentials belong to the default account, although there are logins
 * @param accounts by name: those that have limits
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

    /** Users with passwords, and nothing else. */
    public static AuthConfig of(Map<String, Login> logins) {
        return new AuthConfig(logins, Map.of(), "", "", "$SYS", false, Map.of());
    }

    /** The same, and clients without credentials are this user. */
    public AuthConfig withNoAuthUser(String user) {
        return new AuthConfig(logins, nkeys, token, user, systemAccount, isDefaultAccountOpen, accounts);
    }

    /** True if it names no credentials at all. */
    public boolean isOpen() {
        return logins.isEmpty() && nkeys.isEmpty() && token.isEmpty();
    }

    Optional<Login> named(String user) {
        return Optional.ofNullable(logins.getOrDefault(user, nkeys.get(user)));
    }

    /** Without the token, and without those of the logins. */
    @Override
    public String toString() {
        return "AuthConfig[logins=" + logins.keySet() + ", nkeys=" + nkeys.keySet() + ", noAuthUser=" + noAuthUser
                + "]";
    }

    /**
     * A user.
     *
     * @param password plain, or its bcrypt hash; empty for one who has a key
     * @param connections how it may connect
     * @param isMappable a listener takes this user from certificates: without a password, it comes in by no other way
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
