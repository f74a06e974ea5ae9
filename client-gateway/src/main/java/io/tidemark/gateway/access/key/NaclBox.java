package io.tidemark.gateway.access.key;

import io.tidemark.storage.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;
import org.bouncycastle.crypto.engines.Salsa20Engine;
import org.bouncycastle.crypto.engines.XSalsa20Engine;
import org.bouncycastle.crypto.macs.Poly1305;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.params.ParametersWithIV;
import org.bouncycastle.math.ec.rfc7748.X25519;
import org.bouncycastle.util.Pack;

/**
 * NaCl box encryption, with the version and the nonce prepended to each box. This class is separate from {@link
 * ExchangeKey}, which is used at every start, because Java verifies the signature of the whole Bouncy Castle jar on
 * first use.
 */
final class NaclBox {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final byte[] VERSION = "xkv1".getBytes(StandardCharsets.US_ASCII);
    private static final int NONCE_BYTES = 24;
    private static final int MAC_BYTES = 16;
    private static final int ROUNDS = 20;
    /** "expand 32-byte k", the constants of the Salsa20 state. */
    private static final int[] CONSTANTS = {0x61707865, 0x3320646e, 0x79622d32, 0x6b206574};

    private NaclBox() {}

    static Bytes seal(byte[] secret, Bytes message, String recipient) {
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        byte[] box = new byte[VERSION.length + NONCE_BYTES + MAC_BYTES + message.size()];
        System.arraycopy(VERSION, 0, box, 0, VERSION.length);
        System.arraycopy(nonce, 0, box, VERSION.length, NONCE_BYTES);
        XSalsa20Engine cipher = cipher(secret, nonce, recipient);
        byte[] macKey = cipherBytes(cipher, new byte[X25519.SCALAR_SIZE]);
        int text = box.length - message.size();
        cipher.processBytes(message.toArray(), 0, message.size(), box, text);
        System.arraycopy(mac(macKey, box, text), 0, box, text - MAC_BYTES, MAC_BYTES);
        return Bytes.wrap(box);
    }

    static Optional<Bytes> open(byte[] secret, Bytes sealed, String sender) {
        byte[] box = sealed.toArray();
        int text = VERSION.length + NONCE_BYTES + MAC_BYTES;
        if (box.length < text || !Arrays.equals(box, 0, VERSION.length, VERSION, 0, VERSION.length)) {
            return Optional.empty();
        }
        XSalsa20Engine cipher =
                cipher(secret, Arrays.copyOfRange(box, VERSION.length, VERSION.length + NONCE_BYTES), sender);
        byte[] macKey = cipherBytes(cipher, new byte[X25519.SCALAR_SIZE]);
        if (!MessageDigest.isEqual(mac(macKey, box, text), Arrays.copyOfRange(box, text - MAC_BYTES, text))) {
            return Optional.empty();
        }
        return Optional.of(Bytes.wrap(cipherBytes(cipher, Arrays.copyOfRange(box, text, box.length))));
    }

    private static byte[] cipherBytes(XSalsa20Engine cipher, byte[] bytes) {
        byte[] out = new byte[bytes.length];
        cipher.processBytes(bytes, 0, bytes.length, out, 0);
        return out;
    }

    private static byte[] mac(byte[] key, byte[] box, int text) {
        Poly1305 poly1305 = new Poly1305();
        poly1305.init(new KeyParameter(key));
        poly1305.update(box, text, box.length - text);
        byte[] mac = new byte[MAC_BYTES];
        poly1305.doFinal(mac, 0);
        return mac;
    }

    private static XSalsa20Engine cipher(byte[] secret, byte[] nonce, String other) {
        byte[] shared = new byte[X25519.POINT_SIZE];
        X25519.scalarMult(secret, 0, Nkeys.raw(Nkeys.Kind.CURVE, other), 0, shared, 0);
        XSalsa20Engine cipher = new XSalsa20Engine();
        cipher.init(true, new ParametersWithIV(new KeyParameter(hash(shared)), nonce));
        return cipher;
    }

    /** HSalsa20 of the shared secret and a zero nonce, which is the key of all boxes between two key pairs. */
    private static byte[] hash(byte[] shared) {
        int[] state = new int[16];
        for (int i = 0; i < CONSTANTS.length; i++) {
            state[i * 5] = CONSTANTS[i];
        }
        Pack.littleEndianToInt(shared, 0, state, 1, 4);
        Pack.littleEndianToInt(shared, 16, state, 11, 4);
        int[] mixed = new int[16];
        Salsa20Engine.salsaCore(ROUNDS, state, mixed);
        // The Salsa20 core adds its input to the result and HSalsa20 doesn't, so the input is subtracted again.
        int[] words = new int[8];
        for (int i = 0; i < 4; i++) {
            words[i] = mixed[i * 5] - state[i * 5];
            words[4 + i] = mixed[6 + i] - state[6 + i];
        }
        return Pack.intToLittleEndian(words);
    }
}
