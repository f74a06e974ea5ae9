package io.tidemark.gateway.access;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/** Maps a client certificate to a user: by its e-mail addresses, DNS names and URIs, then by its subject. */
final class CertificateNames {
    private static final int EMAIL = 1;
    private static final int DNS = 2;
    private static final int URI = 6;

    private CertificateNames() {}

    static Optional<String> userOf(X509Certificate certificate, Set<String> users) {
        for (String name : alternatives(certificate)) {
            if (users.contains(name)) {
                return Optional.of(name);
            }
        }
        String subject = certificate.getSubjectX500Principal().getName();
        if (users.contains(subject)) {
            return Optional.of(subject);
        }
        Optional<List<String>> parts = parts(subject);
        return parts.isEmpty()
                ? Optional.empty()
                : users.stream().filter(user -> parts.equals(parts(user))).findFirst();
    }

    private static List<String> alternatives(X509Certificate certificate) {
        List<String> names = new ArrayList<>();
        try {
            Collection<List<?>> all = certificate.getSubjectAlternativeNames();
            for (int type : new int[] {EMAIL, DNS, URI}) {
                for (List<?> name : all == null ? List.<List<?>>of() : all) {
                    if (name.get(0).equals(type)) {
                        names.add(String.valueOf(name.get(1)));
                    }
                }
            }
        } catch (CertificateParsingException damaged) {
            return List.of();
        }
        return names;
    }

    /**
     * Splits a distinguished name into attributes, normalized so that their order and the case of their types don't
     * matter. Returns empty if the name isn't a distinguished name.
     */
    private static Optional<List<String>> parts(String name) {
        if (name.indexOf('=') < 0) {
            return Optional.empty();
        }
        try {
            List<String> parts = new ArrayList<>();
            for (Rdn part : new LdapName(name).getRdns()) {
                for (Attribute attribute : Collections.list(part.toAttributes().getAll())) {
                    for (Object value : Collections.list(attribute.getAll())) {
                        parts.add(attribute.getID().toUpperCase(Locale.ROOT) + "=" + Rdn.escapeValue(value));
                    }
                }
            }
            Collections.sort(parts);
            return Optional.of(parts);
        } catch (NamingException other) {
            return Optional.empty();
        }
    }
}
