package io.tidemark.gateway.access.key;

import io.tidemark.storage.Bytes;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.XECPrivateKey;
import java.util.Arrays;
import java.util.Optional;

/**
 * An X25519 key pair (xkey) generated in this process. A message that one pair encrypts for another can be read only by
 * those two.
 */
public final class ExchangeKey {
    private final byte[] secret;
    private final String publicKey;

    /** {@code secret} is the 32-byte private key; {@code publicKey} is the matching public key in NKey encoding. */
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

    /** The public key in NKey encoding, which starts with {@code X}. */
    public String publicKey() {
        return publicKey;
    }

    /** Encrypts the message for {@code recipient}, a public xkey. */
    public Bytes seal(Bytes message, String recipient) {
        return NaclBox.seal(secret, message, recipient);
    }

    /** Decrypts a message. Returns empty unless {@code sender}, a public xkey, encrypted it for this key. */
    public Optional<Bytes> open(Bytes sealed, String sender) {
        return NaclBox.open(secret, sealed, sender);
    }
}
