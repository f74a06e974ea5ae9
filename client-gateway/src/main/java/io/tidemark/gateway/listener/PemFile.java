package io.tidemark.gateway.listener;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;

/**
 * Reads certificates and keys from a PEM file, in any order and in the formats that common tools write. Text outside
 * the blocks is ignored.
 */
final class PemFile {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);

    private final Path path;
    private final List<Block> blocks = new ArrayList<>();

    private record Block(String type, String content) {}

    private PemFile(Path path, String text) {
        this.path = path;
        Matcher block = BLOCK.matcher(text);
        while (block.find()) {
            blocks.add(new Block(block.group(1), block.group(2)));
        }
    }

    static PemFile read(Path path) {
        try {
            return new PemFile(path, new String(Files.readAllBytes(path), StandardCharsets.ISO_8859_1));
        } catch (IOException failed) {
            String reason = failed instanceof NoSuchFileException
                    ? "no such file or directory"
                    : String.valueOf(failed.getMessage());
            throw new TlsException("open " + path + ": " + reason, failed);
        }
    }

    /** The file's certificates; at least one. */
    List<X509Certificate> certificates() {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Block block : blocks) {
            if (block.type.equals("CERTIFICATE")) {
                certificates.add(certificate(decode(block)));
            }
        }
        if (certificates.isEmpty()) {
            throw new TlsException("no certificate in " + path, null);
        }
        return certificates;
    }

    private X509Certificate certificate(byte[] der) {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
        } catch (CertificateException damaged) {
            throw new TlsException("a certificate in " + path + " can't be read: " + damaged.getMessage(), damaged);
        }
    }

    /** The file's private key, decoded with the algorithm of the given public key. */
    PrivateKey keyOf(PublicKey key) {
        for (Block block : blocks) {
            if (block.type.endsWith("PRIVATE KEY")) {
                if (block.type.startsWith("ENCRYPTED") || block.content.contains("Proc-Type:")) {
                    throw new TlsException("the key in " + path + " is encrypted: give it without a passphrase", null);
                }
                byte[] der = decode(block);
                return key(key, block.type.equals("PRIVATE KEY") ? der : toPkcs8(key, der));
            }
        }
        throw new TlsException("no private key in " + path, null);
    }

    private PrivateKey key(PublicKey other, byte[] pkcs8) {
        try {
            return KeyFactory.getInstance(other.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
        } catch (GeneralSecurityException unusable) {
            throw new TlsException(
                    "the key in " + path + " isn't the certificate's: that has one for " + other.getAlgorithm(),
                    unusable);
        }
    }

    private byte[] decode(Block block) {
        try {
            return Base64.getMimeDecoder().decode(block.content);
        } catch (IllegalArgumentException damaged) {
            throw new TlsException(path + " is damaged: " + damaged.getMessage(), damaged);
        }
    }

    /** Converts an {@code RSA PRIVATE KEY} or {@code EC PRIVATE KEY} to PKCS #8, with the algorithm of the public key. */
    private byte[] toPkcs8(PublicKey key, byte[] der) {
        try {
            AlgorithmIdentifier algorithm =
                    SubjectPublicKeyInfo.getInstance(key.getEncoded()).getAlgorithm();
            return new PrivateKeyInfo(algorithm, ASN1Sequence.getInstance(ASN1Primitive.fromByteArray(der)))
                    .getEncoded();
        } catch (IOException | RuntimeException damaged) {
            throw new TlsException(path + " is damaged: " + damaged.getMessage(), damaged);
        }
    }
}
