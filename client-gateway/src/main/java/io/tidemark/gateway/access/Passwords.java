package io.tidemark.gateway.access;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.regex.Pattern;

/** Compares a secret with its configured value, which is plain text or a bcrypt hash. */
final class Passwords {
    private static final Pattern HASH = Pattern.compile("\\$2[abxy]\\$\\d{2}\\$.*");

    private Passwords() {}

    /** True for a bcrypt hash, which is too slow to check on an event loop. */
    static boolean isHash(String configured) {
        return HASH.matcher(configured).matches();
    }

    static boolean matches(String configured, String given) {
        byte[] expected = configured.getBytes(StandardCharsets.UTF_8);
        byte[] actual = given.getBytes(StandardCharsets.UTF_8);
        if (!isHash(configured)) {
            return MessageDigest.isEqual(expected, actual);
        }
        return BCrypt.verifyer(BCrypt.Version.VERSION_2A, LongPasswordStrategies.truncate(BCrypt.Version.VERSION_2A))
                .verify(actual, expected)
                .verified;
    }
}
