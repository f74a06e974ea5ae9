package io.tidemark.stream.model;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The eight-character hash that nats-server uses for peer names, accounts in ack subjects, and message sources. */
public final class ShortHash {
    private static final int SIZE = 8;
    private static final String DIGITS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    private ShortHash() {}

    /** Hashes the name. */
    public static String of(String name) {
        byte[] digest = sha256(name);
        StringBuilder hash = new StringBuilder(SIZE);
        for (int i = 0; i < SIZE; i++) {
            hash.append(DIGITS.charAt((digest[i] & 0xff) % DIGITS.length()));
        }
        return hash.toString();
    }

    private static byte[] sha256(String name) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("no SHA-256", e);
        }
    }
}
