package io.tidemark.gateway.listener;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The host names by which a cluster's nodes are recognised. The system's authorities sign certificates for anybody, so
 * such a certificate must also be for the host of a configured route, or for a name in this node's own certificate.
 */
final class NodeHosts {
    private static final List<Integer> DNS_NAME_AND_IP_ADDRESS = List.of(2, 7);

    private final Set<String> names;

    NodeHosts(Set<String> routeHosts, X509Certificate own) throws CertificateException {
        names = names(own);
        for (String host : routeHosts) {
            InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
            if (address != null) {
                names.add(address.getHostAddress());
            } else {
                String name = host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
                names.add(name);
                names.add(name.replaceFirst("^[^.]+\\.", "*."));
            }
        }
    }

    void check(X509Certificate other) throws CertificateException {
        Set<String> shown = names(other);
        if (Collections.disjoint(names, shown)) {
            throw new CertificateException("without ca_file, the other node's certificate must be for one of " + names
                    + ", but is for " + shown);
        }
    }

    private static Set<String> names(X509Certificate certificate) throws CertificateException {
        return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                .flatMap(Collection::stream)
                .filter(name -> DNS_NAME_AND_IP_ADDRESS.contains((Integer) name.get(0)))
                .map(name -> String.valueOf(name.get(1)).toLowerCase(Locale.ROOT))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
