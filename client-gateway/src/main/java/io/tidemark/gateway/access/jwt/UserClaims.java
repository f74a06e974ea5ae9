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
 * What a user's JWT lets it do.
 *
 * @param rights the JWT's own, or those of the key that signed it
 * @param template fills in the rights of such a key; null for the JWT's own
 */
record UserClaims(Jwt jwt, JsonObject rights, @Nullable SubjectTemplate template) {
    /** A user whom a key with rights has signed brings nothing but these. */
    private static final Set<String> NO_PERMISSIONS = Set.of("issuer_account", "tags", "type", "version");

    /** As the account has signed it. */
    static UserClaims of(Jwt jwt, JwtAccount account) {
        return account.scopeOf(jwt.issuer())
                .map(scope -> new UserClaims(jwt, scope, new SubjectTemplate(jwt, account)))
                .orElseGet(() -> own(jwt));
    }

    /** With the rights that it names itself. */
    static UserClaims own(Jwt jwt) {
        return new UserClaims(jwt, jwt.nats(), null);
    }

    /** False where the key that signed it says what the user may do, and the JWT does, too. */
    boolean hasOneSetOfPermissions() {
        return template == null || isWithoutPermissions();
    }

    /** True where the JWT itself says nothing about what the user may do. */
    boolean isWithoutPermissions() {
        return jwt.nats().names().stream()
                .allMatch(name -> NO_PERMISSIONS.contains(name) || jwt.nats().isBlank(name));
    }

    boolean permits(ConnectionType connection) {
        List<String> types = rights.texts("allowed_connection_types");
        return types.isEmpty()
                || types.stream().anyMatch(type -> type.toUpperCase(Locale.ROOT).equals(connection.name()));
    }

    /** Where it names networks, it holds for clients from these alone. */
    boolean permitsAddress(String address) {
        List<String> networks = rights.text("src").isEmpty()
                ? rights.texts("src")
                : List.of(rights.text("src").split(",", -1));
        return networks.isEmpty()
                || networks.stream()
                        .flatMap(network -> AddressRange.parse(network).stream())
                        .anyMatch(network -> network.contains(address));
    }

    /** When a user who comes now has to leave, in seconds since the epoch; 0 for never, empty where it may not come now. */
    OptionalLong until(long now) {
        try {
            OptionalLong end = ConnectTimes.of(rights).until(now);
            return end.isEmpty() ? end : OptionalLong.of(sooner(end.getAsLong(), jwt.expires()));
        } catch (DateTimeException unreadable) {
            return OptionalLong.empty();
        }
    }

    /** The earlier of two times, where 0 stands for never. */
    static long sooner(long one, long other) {
        return one == 0 ? other : other == 0 ? one : Math.min(one, other);
    }

    /**
     * Checks what a JWT of an auth callout says about the connection. Throws {@link RefusedException}.
     *
     * @return as {@link #until}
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

    /** Only a proxy that this server trusts could bring such a user: there are none. */
    boolean isForProxies() {
        return rights.flag("proxy_required");
    }

    /**
     * The user in its account. Throws {@link RefusedException}.
     *
     * @param defaults the permissions of a token that has none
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

    /** For a JWT that a client has shown. The jwt library leaves a limit of 0 out, and writes unlimited as -1. In a scope's template it reads a limit that is left out as unlimited. */
    User.Bounds bounds(long expires, Refusal expiry) {
        return bounds(expires, expiry, jwt.isOfVersion2() && template == null ? 0 : -1);
    }

    /** For a JWT of an auth callout. nats-server applies no limits of these, so services leave them out. */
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
