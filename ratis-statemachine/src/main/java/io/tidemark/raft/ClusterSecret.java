package io.tidemark.raft;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The shared secret of a cluster's nodes. When two nodes connect, they authenticate each other by challenge and
 * response, without sending the secret:
 *
 * <pre>
 *   dialling node                        accepting node
 *   nonce                        →
 *                                ←       nonce, a proof over both nonces with each key that it knows
 *   its own proof, with one key  →
 * </pre>
 *
 * <p>Without credentials, the key is derived from the cluster name alone. That keeps clusters apart but provides no
 * security. Immutable.
 */
public final class ClusterSecret {
    public static final int NONCE_BYTES = 32;
    public static final int PROOF_BYTES = 32;

    private static final String MAC = "HmacSHA256";

    /** Slows down password guessing against a captured proof; adds a few milliseconds to a node's startup. */
    private static final int ROUNDS = 10_000;

    private static final SecureRandom RANDOM = new SecureRandom();

    private final List<SecretKeySpec> keys;

    /** A user name and password; both are empty if only the cluster name is used. */
    public record Credentials(String user, String password) {
        public static final Credentials NONE = new Credentials("", "");

        /** Omits the password, which must not be logged. */
        @Override
        public String toString() {
            return user;
        }
    }

    private ClusterSecret(List<SecretKeySpec> keys) {
        this.keys = List.copyOf(keys);
    }

    /** @param accepted the credentials that authenticate a peer; the first is preferred */
    public static ClusterSecret of(String cluster, List<Credentials> accepted) {
        List<SecretKeySpec> keys = new ArrayList<>();
        accepted.stream().distinct().forEach(credentials -> keys.add(key(cluster, credentials)));
        return new ClusterSecret(keys);
    }

    private static SecretKeySpec key(String cluster, Credentials credentials) {
        // The length prefix distinguishes "ab" + "c" from "a" + "bc".
        String text = credentials.user().length() + ":" + credentials.user() + credentials.password();
        byte[] salt = ("tidemark cluster " + cluster).getBytes(StandardCharsets.UTF_8);
        try {
            byte[] derived = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(new PBEKeySpec(text.toCharArray(), salt, ROUNDS, 256))
                    .getEncoded();
            return new SecretKeySpec(derived, MAC);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every Java platform has PBKDF2WithHmacSHA256", impossible);
        }
    }

    /** A random secret that no other node knows. */
    public static ClusterSecret drawn() {
        return new ClusterSecret(List.of(new SecretKeySpec(nonce(), MAC)));
    }

    /** A random nonce for one connection. */
    public static byte[] nonce() {
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        return nonce;
    }

    /** The accepting node's proofs, concatenated. */
    public byte[] acceptingProofs(byte[] dialling, byte[] accepting) {
        byte[] proofs = new byte[keys.size() * PROOF_BYTES];
        for (int i = 0; i < keys.size(); i++) {
            System.arraycopy(proof(keys.get(i), 'a', dialling, accepting), 0, proofs, i * PROOF_BYTES, PROOF_BYTES);
        }
        return proofs;
    }

    /**
     * The dialling node's proof, made with a key that the accepting node has proved; empty if the nodes share no key.
     */
    public Optional<byte[]> answer(byte[] dialling, byte[] accepting, byte[] proofs) {
        for (SecretKeySpec key : keys) {
            byte[] expected = proof(key, 'a', dialling, accepting);
            for (int at = 0; at + PROOF_BYTES <= proofs.length; at += PROOF_BYTES) {
                if (MessageDigest.isEqual(expected, Arrays.copyOfRange(proofs, at, at + PROOF_BYTES))) {
                    return Optional.of(proof(key, 'd', dialling, accepting));
                }
            }
        }
        return Optional.empty();
    }

    /** Whether the dialling node knows one of this node's keys. */
    public boolean isProved(byte[] dialling, byte[] accepting, byte[] answer) {
        boolean proved = false;
        for (SecretKeySpec key : keys) {
            proved |= MessageDigest.isEqual(proof(key, 'd', dialling, accepting), answer);
        }
        return proved;
    }

    private static byte[] proof(SecretKeySpec key, char side, byte[] dialling, byte[] accepting) {
        try {
            Mac mac = Mac.getInstance(MAC);
            mac.init(key);
            mac.update((byte) side);
            mac.update(dialling);
            return mac.doFinal(accepting);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every Java platform has " + MAC, impossible);
        }
    }
}
