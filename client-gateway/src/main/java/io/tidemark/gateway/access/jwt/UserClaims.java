package io.tidemark.gateway.access.jwt;

import io.tidemark.gateway.access.AddressRange;
import io.tidemark.gateway.access.AuthRequest;
import io.tidemark.gateway.access.ConnectTimes;
import io.tidemark.gateway.access.ConnectionType;
import io.tidemark.gateway.access.Refusal;
import io.tidemark.gateway.access.RefusedException;
import io.tidemark.gateway.access.SubjectPermissions;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.json.JsonObject;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The permissions and limits that a user JWT grants.
 *
 * @param rights the permission claims: the JWT's own, or those of the scoped key that signed it
 * @param template expands the permissions of a scoped key; null if the JWT's own are used
 */
record UserClaims(Jwt jwt, JsonObject rights, @Nullable SubjectTemplate template) {
    /** The only claims that the JWT of a scoped user may set. */
    private static final Set<String> NO_PERMISSIONS = Set.of("issuer_account", "tags", "type", "version");

    /** Uses the scope of the account's signing key if it has one, otherwise the JWT's own permissions. */
    static UserClaims of(Jwt jwt, JwtAccount account) {
        return account.scopeOf(jwt.issuer())
                .map(scope -> new UserClaims(jwt, scope, new SubjectTemplate(jwt, account)))
                .orElseGet(() -> own(jwt));
    }

    /** Uses the JWT's own permissions. */
    static UserClaims own(Jwt jwt) {
        return new UserClaims(jwt, jwt.nats(), null);
    }

    /** False if a scoped key signed the JWT and the JWT also sets its own permissions or limits. */
    boolean hasOneSetOfPermissions() {
        return template == null || isWithoutPermissions();
    }

    /** True if the JWT itself sets no permissions or limits. */
    boolean isWithoutPermissions() {
        return jwt.nats().names().stream()
                .allMatch(name -> NO_PERMISSIONS.contains(name) || jwt.nats().isBlank(name));
    }

    boolean permits(ConnectionType connection) {
        List<String> types = rights.texts("allowed_connection_types");
        return types.isEmpty()
                || types.stream().anyMatch(type -> type.toUpperCase(Locale.ROOT).equals(connection.name()));
    }

    /** If the claims list source networks, only clients from those networks are allowed. */
    boolean permitsAddress(String address) {
        List<String> networks = rights.text("src").isEmpty()
                ? rights.texts("src")
                : List.of(rights.text("src").split(",", -1));
        return networks.isEmpty()
                || networks.stream()
                        .flatMap(network -> AddressRange.parse(network).stream())
                        .anyMatch(network -> network.contains(address));
    }

    /**
     * Returns when a user that connects now must be disconnected, in seconds since the epoch; 0 for never, empty if it
     * may not connect now.
     */
    OptionalLong until(long now) {
        try {
            OptionalLong end = ConnectTimes.of(rights).until(now);
            return end.isEmpty() ? end : OptionalLong.of(sooner(end.getAsLong(), jwt.expires()));
        } catch (DateTimeException unreadable) {
            return OptionalLong.empty();
        }
    }

    /** The earlier of two times; 0 stands for never. */
    static long sooner(long one, long other) {
        return one == 0 ? other : other == 0 ? one : Math.min(one, other);
    }

    /**
     * Checks the connection against the restrictions in a user JWT from an auth callout. Throws {@link
     * RefusedException}.
     *
     * @return the disconnect time, as for {@link #until}
     */
    long checkCallout(AuthRequest authRequest, String account, long now) {
        String user = "Authorized user on account \"" + account + "\" ";
        RefusedException.unless(jwt.isValidAt(now), "Error validating user JWT: claim is expired");
        RefusedException.unless(!isForProxies(), "Proxy connection required");
        RefusedException.unless(permits(authRequest.connection()), user + "using invalid connection type");
        RefusedException.unless(
                permitsAddress(authRequest.clientDetails().address()), user + "from invalid source address");
        return until(now).orElseThrow(() -> new RefusedException(user + "outside of valid connect times"));
    }

    boolean isBearer() {
        return rights.flag("bearer_token");
    }

    /** Such a user may connect only through a trusted proxy, and this server trusts none. */
    boolean isForProxies() {
        return rights.flag("proxy_required");
    }

    /**
     * Creates the user in the given account. Throws {@link RefusedException}.
     *
     * @param defaults the permissions to use if the JWT has none
     */
    User user(String account, JsonObject defaults, User.Bounds bounds) {
        boolean hasOwn = !rights.isBlank("pub") || !rights.isBlank("sub") || rights.hasObject("resp");
        JsonObject permissions = hasOwn ? rights : defaults;
        boolean answersOnly = permissions.hasObject("resp");
        SubjectPermissions publish = rules(permissions.object("pub"), answersOnly);
        SubjectPermissions subscribe = rules(permissions.object("sub"), false);
        publish.invalidEntry(false).or(() -> subscribe.invalidEntry(true)).ifPresent(entry -> {
            throw new RefusedException("permission \"" + entry + "\" is invalid");
        });
        return new User(
                jwt.subject(),
                account,
                publish,
                subscribe,
                answersOnly ? responses(permissions.object("resp")) : null,
                bounds);
    }

    /**
     * The limits of a JWT that a client presented. The jwt library omits a limit of 0 and writes unlimited as -1. In a
     * scope's template, it reads an omitted limit as unlimited.
     */
    User.Bounds bounds(long expires, Refusal expiry) {
        return bounds(expires, expiry, jwt.isOfVersion2() && template == null ? 0 : -1);
    }

    /**
     * The limits of a JWT from an auth callout. An omitted limit means unlimited: nats-server ignores the limits in
     * these JWTs, so services omit them.
     */
    User.Bounds calloutBounds(long expires, Refusal expiry) {
        return bounds(expires, expiry, -1);
    }

    private User.Bounds bounds(long expires, Refusal expiry, long leftOut) {
        return new User.Bounds(rights.number("subs", leftOut), rights.number("payload", leftOut), expires, expiry);
    }

    private SubjectPermissions rules(JsonObject claims, boolean answersOnly) {
        List<String> allow = claims.texts("allow");
        List<String> deny = claims.texts("deny");
        return new SubjectPermissions(
                allow.isEmpty() && !answersOnly ? null : template == null ? allow : template.allowed(allow),
                template == null ? deny : template.denied(deny));
    }

    private static User.Responses responses(JsonObject claims) {
        long max = claims.number("max", 0);
        long nanos = claims.number("ttl", 0);
        return new User.Responses(
                max == 0 ? User.Responses.DEFAULT.max() : (int) Math.max(-1, Math.min(max, Integer.MAX_VALUE)),
                nanos == 0 ? User.Responses.DEFAULT.expires() : Duration.ofNanos(nanos));
    }
}
