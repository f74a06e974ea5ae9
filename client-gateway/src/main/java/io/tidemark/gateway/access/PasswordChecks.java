package io.tidemark.gateway.access;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Checks passwords and auth tokens against the configured values. A bcrypt check takes 100 ms of CPU time or more, so
 * it runs on a dedicated pool, is skipped if the client has disconnected, and is cached if it succeeds.
 */
public final class PasswordChecks {
    /** Bounds the cache, which also holds entries for hashes that are no longer configured. */
    private static final int MAX_KNOWN = 100_000;

    private final Executor threads = AuthExecutor.threads("passwords");
    /** By configured hash: an HMAC of the password that matched, under a key that only this process knows. */
    private final Map<String, byte[]> known = new ConcurrentHashMap<>();

    private final SecretKeySpec key;

    public PasswordChecks() {
        byte[] random = new byte[32];
        new SecureRandom().nextBytes(random);
        key = new SecretKeySpec(random, "HmacSHA256");
    }

    /** Completes immediately unless bcrypt is needed. A check that is cancelled while queued is skipped. */
    <T> CompletableFuture<T> check(String configured, String given, Function<Boolean, T> authResult) {
        if (!Passwords.isHash(configured) || isKnown(configured, given)) {
            boolean matches = Passwords.isHash(configured) || Passwords.matches(configured, given);
            return CompletableFuture.completedFuture(authResult.apply(matches));
        }
        return AuthExecutor.ask(
                threads,
                () -> CompletableFuture.completedFuture(
                        authResult.apply(isKnown(configured, given) || compare(configured, given))));
    }

    private boolean compare(String configured, String given) {
        boolean matches = Passwords.matches(configured, given);
        if (matches) {
            if (known.size() >= MAX_KNOWN) {
                known.clear();
            }
            known.put(configured, digest(given));
        }
        return matches;
    }

    private boolean isKnown(String configured, String given) {
        byte[] right = known.get(configured);
        return right != null && MessageDigest.isEqual(right, digest(given));
    }

    private byte[] digest(String given) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(key);
            return mac.doFinal(given.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every Java platform has HmacSHA256", impossible);
        }
    }
}
