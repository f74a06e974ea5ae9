package io.tidemark.gateway.access.jwt;

import io.tidemark.gateway.access.Account;
import io.tidemark.gateway.access.Account.StoreCaps;
import io.tidemark.gateway.access.AccountOutline;
import io.tidemark.gateway.access.Callout;
import io.tidemark.gateway.access.ClientLimits;
import io.tidemark.gateway.json.JsonObject;
import io.tidemark.gateway.json.api.AccountInfoJson.AccountCaps;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An account defined by a JWT: its limits, the keys that may sign its users, and its revocations. */
final class JwtAccount {
    /** Streams have at most five replicas. */
    private static final Pattern TIER = Pattern.compile("R[1-5]");

    private final Jwt jwt;
    private final String text;
    private final Account account;
    private final boolean isStrict;
    /** By public key. For a scoped signing key, the value is the permission template of the users that it signs. */
    private final Map<String, Optional<JsonObject>> signingKeys = new HashMap<>();
    /** The parsed activation tokens of the account's imports, by JWT text. */
    private final Map<String, Optional<Jwt>> activations = new ConcurrentHashMap<>();

    /**
     * @param isStrict whether the operator requires users to be signed by a signing key, not by the account's own key
     */
    JwtAccount(Jwt jwt, String text, boolean isStrict) {
        this.isStrict = isStrict;
        this.text = text;
        this.jwt = jwt;
        JsonObject limits = jwt.nats().object("limits");
        // A JWT omits a limit of 0 and writes unlimited as -1.
        this.account = new Account(
                jwt.subject(),
                new ClientLimits(
                        limits.number("conn", 0),
                        limits.number("leaf", 0),
                        limits.number("subs", 0),
                        limits.number("payload", 0)),
                store(limits));
        signingKeys.put(jwt.subject(), Optional.empty());
        for (String key : jwt.nats().texts("signing_keys")) {
            signingKeys.put(key, Optional.empty());
        }
        for (JsonObject scope : jwt.nats().objects("signing_keys")) {
            signingKeys.put(scope.text("key"), Optional.of(scope.object("template")));
        }
    }

    /** Returns null if the account has no JetStream storage. */
    private static @Nullable StoreCaps store(JsonObject limits) {
        JsonObject tiers = limits.object("tiered_limits");
        if (tiers.names().isEmpty()) {
            AccountCaps caps = caps(limits);
            return caps.maxMemory() == 0 && caps.maxStorage() == 0 ? null : new StoreCaps(caps, Map.of());
        }
        Map<Integer, AccountCaps> byReplicas = new HashMap<>();
        for (String tier : tiers.names()) {
            if (TIER.matcher(tier).matches()) {
                byReplicas.put(tier.charAt(1) - '0', caps(tiers.object(tier)));
            }
        }
        return new StoreCaps(AccountCaps.NONE, byReplicas);
    }

    private static AccountCaps caps(JsonObject limits) {
        return new AccountCaps(
                limits.number("mem_storage", 0),
                limits.number("disk_storage", 0),
                limits.number("streams", -1),
                limits.number("consumer", -1),
                positive(limits.number("max_ack_pending", -1)),
                positive(limits.number("mem_max_stream_bytes", -1)),
                positive(limits.number("disk_max_stream_bytes", -1)),
                limits.flag("max_bytes_required"));
    }

    private static long positive(long limit) {
        return limit > 0 ? limit : -1;
    }

    String name() {
        return jwt.name();
    }

    Account account() {
        return account;
    }

    JsonObject nats() {
        return jwt.nats();
    }

    AccountOutline.JwtView tokenAt(long epochSeconds) {
        return new AccountOutline.JwtView(text, Jwt.claims(text), isExpiredAt(epochSeconds));
    }

    long expires() {
        return jwt.expires();
    }

    boolean isExpiredAt(long epochSeconds) {
        return jwt.isExpiredAt(epochSeconds);
    }

    /** True if the key is the account's own key or one of its signing keys. */
    boolean isSignedBy(String key) {
        return signingKeys.containsKey(key);
    }

    boolean maySignUsers(String key) {
        return isSignedBy(key) && !(isStrict && key.equals(jwt.subject()));
    }

    boolean isValidAt(long epochSeconds) {
        return jwt.isValidAt(epochSeconds);
    }

    String token() {
        return text;
    }

    /**
     * Returns the permission template of a scoped signing key; empty if the key's users carry their own permissions.
     */
    Optional<JsonObject> scopeOf(String key) {
        return signingKeys.getOrDefault(key, Optional.empty());
    }

    /**
     * Parses an import's activation token, verifying its signature only once. Returns empty if it isn't a valid JWT.
     */
    Optional<Jwt> activation(String token) {
        return activations.computeIfAbsent(token, Jwt::read);
    }

    /** The account's auth callout. It is disabled if it lists no users. */
    Callout callout() {
        return Callout.of(jwt.subject(), jwt.nats().object("authorization"));
    }

    /** True if bearer JWTs are disallowed, so that every user must prove that it holds its key. */
    boolean forbidsBearers() {
        return jwt.nats().object("limits").flag("disallow_bearer");
    }

    /** True if the account has revoked this user JWT. */
    boolean hasRevoked(Jwt user) {
        return user.isRevokedBy(jwt.nats().object("revocations"));
    }
}
