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

/** An account as its JWT describes it: who may sign its users, and which of them were revoked. */
final class JwtAccount {
    /** Streams have at most five replicas. */
    private static final Pattern TIER = Pattern.compile("R[1-5]");

    private final Jwt jwt;
    private final String text;
    private final Account account;
    private final boolean isStrict;
    /** By public key; what users signed with it may do, where the key says that. */
    private final Map<String, Optional<JsonObject>> signingKeys = new HashMap<>();
    /** By text: the tokens that its imports bring along. */
    private final Map<String, Optional<Jwt>> activations = new ConcurrentHashMap<>();

    /** @param isStrict the operator lets only signing keys sign users */
    JwtAccount(Jwt jwt, String text, boolean isStrict) {
        this.isStrict = isStrict;
        this.text = text;
        this.jwt = jwt;
        JsonObject limits = jwt.nats().object("limits");
        // JWTs leave out a limit of 0; unlimited is written as -1.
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

    /** Null for an account without a store. */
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

    AccountOutline.Token tokenAt(long epochSeconds) {
        return new AccountOutline.Token(text, Jwt.claims(text), isExpiredAt(epochSeconds));
    }

    long expires() {
        return jwt.expires();
    }

    boolean isExpiredAt(long epochSeconds) {
        return jwt.isExpiredAt(epochSeconds);
    }

    /** True where the key is the account's own, or one that may sign for it. */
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

    /** What users signed with the key may do; empty where they bring that themselves. */
    Optional<JsonObject> scopeOf(String key) {
        return signingKeys.getOrDefault(key, Optional.empty());
    }

    /** The token of one of its imports, whose signature is verified once; empty for what is none. */
    Optional<Jwt> activation(String token) {
        return activations.computeIfAbsent(token, Jwt::read);
    }

    /** The service that decides about its users; without users of its own, the account itself decides. */
    Callout callout() {
        return Callout.of(jwt.subject(), jwt.nats().object("authorization"));
    }

    /** True where each user has to prove that it holds its key. */
    boolean forbidsBearers() {
        return jwt.nats().object("limits").flag("disallow_bearer");
    }

    /** True where the user's token is too old to be valid still. */
    boolean hasRevoked(Jwt user) {
        return user.isRevokedBy(jwt.nats().object("revocations"));
    }
}
