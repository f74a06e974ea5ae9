package io.tidemark.gateway.listener;

import io.tidemark.gateway.listener.TlsSettings.Identity;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * The key manager for the node's certificates. A client gets the certificate that matches its SNI name, or else the
 * first.
 */
final class TlsIdentities extends X509ExtendedKeyManager {
    private static final int DNS_NAME = 2;

    private final List<Entry> entries = new ArrayList<>();

    private record Entry(List<X509Certificate> chain, PrivateKey key, List<String> names) {}

    /** Reads the files. Throws {@link TlsException}. */
    TlsIdentities(List<Identity> identities) {
        for (Identity identity : identities) {
            PemFile file = PemFile.read(identity.certificate());
            PemFile keyFile = identity.key().equals(identity.certificate()) ? file : PemFile.read(identity.key());
            List<X509Certificate> chain = file.certificates();
            PrivateKey key = keyFile.keyOf(chain.get(0).getPublicKey());
            if (!belongTogether(key, chain.get(0))) {
                throw new TlsException(
                        "the key in " + identity.key() + " doesn't belong to the certificate in "
                                + identity.certificate(),
                        null);
            }
            entries.add(new Entry(chain, key, names(chain.get(0))));
        }
    }

    /** Whether the certificate verifies a signature made with the key. */
    private static boolean belongTogether(PrivateKey key, X509Certificate certificate) {
        String algorithm = switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> key.getAlgorithm();
        };
        byte[] text = {1, 2, 3};
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update(text);
            byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            signature.update(text);
            return signature.verify(signed);
        } catch (GeneralSecurityException other) {
            return false;
        }
    }

    private static List<String> names(X509Certificate certificate) {
        List<String> names = new ArrayList<>();
        try {
            Collection<List<?>> all = certificate.getSubjectAlternativeNames();
            for (List<?> name : all == null ? List.<List<?>>of() : all) {
                if (name.get(0).equals(DNS_NAME)) {
                    names.add(String.valueOf(name.get(1)).toLowerCase(Locale.ROOT));
                }
            }
        } catch (CertificateParsingException damaged) {
            throw new TlsException("a certificate's names can't be read: " + damaged.getMessage(), damaged);
        }
        return names;
    }

    /** Null if the chosen key isn't of this type; the JDK then asks for the next type. */
    @Override
    public @Nullable String chooseEngineServerAlias(
            String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        int chosen = 0;
        if (engine != null && engine.getHandshakeSession() instanceof ExtendedSSLSession session) {
            chosen = find(session.getRequestedServerNames());
        }
        return entries.get(chosen).key.getAlgorithm().equals(keyType) ? Integer.toString(chosen) : null;
    }

    private int find(List<SNIServerName> wanted) {
        for (SNIServerName name : wanted) {
            if (name instanceof SNIHostName host) {
                String asked = host.getAsciiName().toLowerCase(Locale.ROOT);
                String ofDomain = "*" + asked.substring(Math.max(0, asked.indexOf('.')));
                for (int i = 0; i < entries.size(); i++) {
                    if (entries.get(i).names.contains(asked)
                            || entries.get(i).names.contains(ofDomain)) {
                        return i;
                    }
                }
            }
        }
        return 0;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return entries.get(Integer.parseInt(alias)).chain.toArray(new X509Certificate[0]);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return entries.get(Integer.parseInt(alias)).key;
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return chooseEngineServerAlias(keyType, issuers, null);
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        String alias = chooseEngineServerAlias(keyType, issuers, null);
        return alias == null ? null : new String[] {alias};
    }

    /** When dialling another node, this node presents its first certificate. */
    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return Arrays.asList(keyTypes).contains(entries.get(0).key.getAlgorithm()) ? "0" : null;
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return chooseEngineClientAlias(keyTypes, issuers, null);
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        String alias = chooseEngineClientAlias(new String[] {keyType}, issuers, null);
        return alias == null ? null : new String[] {alias};
    }
}
