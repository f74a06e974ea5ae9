package io.tidemark.gateway.access.key;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.NamedParameterSpec;
import java.util.Arrays;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/** An Ed25519 key pair. */
public final class SigningKey {
    private final PrivateKey secret;
    private final String publicKey;

    private SigningKey(PrivateKey secret, String publicKey) {
        this.secret = secret;
        this.publicKey = publicKey;
    }

    /** Generates a server key. Its public key is the server's id. */
    public static SigningKey ofServer() {
        return of(Nkeys.Kind.SERVER);
    }

    public static SigningKey of(Nkeys.Kind kind) {
        try {
            KeyPair pair = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
            byte[] der = pair.getPublic().getEncoded();
            return new SigningKey(
                    pair.getPrivate(),
                    Nkeys.encode(kind, Arrays.copyOfRange(der, der.length - Nkeys.KEY_BYTES, der.length)));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("Java 17 has Ed25519", impossible);
        }
    }

    /** Creates a user key from its NKey seed, which starts with {@code SU}. Throws {@link IllegalArgumentException}. */
    public static SigningKey ofSeed(String seed) {
        byte[] raw = Nkeys.userSeed(seed);
        byte[] point = new byte[Nkeys.KEY_BYTES];
        Ed25519.generatePublicKey(raw, 0, point, 0);
        try {
            PrivateKey secret = KeyFactory.getInstance("Ed25519")
                    .generatePrivate(new EdECPrivateKeySpec(NamedParameterSpec.ED25519, raw));
            return new SigningKey(secret, Nkeys.encode(Nkeys.Kind.USER, point));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("Java 17 has Ed25519", impossible);
        }
    }

    /** The public key in NKey encoding. */
    public String publicKey() {
        return publicKey;
    }

    public byte[] sign(byte[] message) {
        try {
            Signature ed25519 = Signature.getInstance("Ed25519");
            ed25519.initSign(secret);
            ed25519.update(message);
            return ed25519.sign();
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("Java 17 has Ed25519", impossible);
        }
    }
}
