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
 * Compares secrets with what is configured. A bcrypt hash takes a processor for a tenth of a second and more: that is done by
 * threads of its own, for nobody who has gone, and once for each password that was right.
 */
public final class PasswordChecks {
    /** Bounds the remembered checks, which include those of hashes that are no longer configured. */
    private static final int MAX_KNOWN = 100_000;

    private final Executor threads = AuthExecutor.threads("passwords");
    /** By configured hash: a digest of the password that matched it, under a key that only this process knows. */
    private final Map<String, byte[]> known = new ConcurrentHashMap<>();

    private final SecretKeySpec key;

    public PasswordChecks() {
        byte[] random = new byte[32];
        new SecureRandom().nextBytes(random);
        key = new SecretKeySpec(random, "HmacSHA256");
    }

    /** Completed at once where that is quick. A check that was cancelled before its turn isn't made. */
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
