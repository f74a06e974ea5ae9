package io.tidemark.gateway.access.key;

import io.tidemark.storage.Bytes;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.XECPrivateKey;
import java.util.Arrays;
import java.util.Optional;

/**
 * A pair of X25519 keys that was made in this process: what one pair seals for another, only the two can read.
 */
public final class ExchangeKey {
    private final byte[] secret;
    private final String publicKey;

    /** {@code secret} are 32 bytes; {@code publicKey} is what NATS makes of them. */
    ExchangeKey(byte[] secret, String publicKey) {
        this.secret = secret;
        this.publicKey = publicKey;
    }

    public static ExchangeKey create() {
        try {
            KeyPair pair = KeyPairGenerator.getInstance("X25519").generateKeyPair();
            byte[] der = pair.getPublic().getEncoded();
            return new ExchangeKey(
                    ((XECPrivateKey) pair.getPrivate()).getScalar().orElseThrow(),
                    Nkeys.encode(Nkeys.Kind.CURVE, Arrays.copyOfRange(der, der.length - Nkeys.KEY_BYTES, der.length)));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("Java 17 has X25519", impossible);
        }
    }

    /** As NATS writes it: {@code X} and what follows. */
    public String publicKey() {
        return publicKey;
    }

    /** {@code recipient} is a public key of this kind. */
    public Bytes seal(Bytes message, String recipient) {
        return NaclBox.seal(secret, message, recipient);
    }

    /** Empty where the sender, a public key, hasn't sealed it for this one. */
    public Optional<Bytes> open(Bytes sealed, String sender) {
        return NaclBox.open(secret, sealed, sender);
    }
}
