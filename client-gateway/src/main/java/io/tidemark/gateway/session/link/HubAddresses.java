package io.tidemark.gateway.session.link;

import io.netty.util.NetUtil;
import io.tidemark.gateway.session.link.LeafRemote.Hub;
import io.tidemark.gateway.session.link.LeafRemote.Option;
import io.tidemark.gateway.session.loop.ProtocolTrace;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the address of a remote's next connection attempt: each configured and each discovered server in turn, and
 * every IP address of its name. Any thread; a name is resolved only while the remote has no connection.
 */
final class HubAddresses {
    private static final Logger LOG = LoggerFactory.getLogger(HubAddresses.class);
    private static final int MAX_DISCOVERED = 256;
    private static final Pattern ADDRESS = Pattern.compile("\\[?([\\w.:%-]+)]?:([1-9][0-9]{0,4})");

    /** Looks up all addresses of a name. */
    interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    /** An address of a server, and the name that its certificate must have. */
    record Target(Hub hub, InetSocketAddress address, String tlsName) {}

    private final LeafRemote remote;
    private final Resolver resolver;
    private final List<Hub> configured;
    private List<Hub> discovered = List.of();
    private final Deque<Target> untried = new ArrayDeque<>();
    private int position = -1;
    private Hub current;

    HubAddresses(LeafRemote remote, Resolver resolver) {
        this.remote = remote;
        this.resolver = resolver;
        configured = ordered(remote.hubs());
        current = configured.get(0);
    }

    private <T> List<T> ordered(List<T> given) {
        List<T> copy = new ArrayList<>(given);
        if (!remote.has(Option.NO_RANDOMIZE)) {
            Collections.shuffle(copy);
        }
        return copy;
    }

    /** May block. After an exception, the next call continues with the next server. */
    synchronized Target next() throws UnknownHostException {
        if (untried.isEmpty()) {
            position = (position + 1) % (configured.size() + discovered.size());
            current = position < configured.size()
                    ? configured.get(position)
                    : discovered.get(position - configured.size());
            for (InetAddress address : ordered(List.of(resolver.resolve(current.host())))) {
                for (String name : tlsNames(current)) {
                    untried.add(new Target(current, new InetSocketAddress(address, current.port()), name));
                }
            }
        }
        return untried.removeFirst();
    }

    /** Servers advertise IP addresses, but their certificates often have only the name in the remote's URL. */
    private List<String> tlsNames(Hub hub) {
        Optional<String> name = remote.hubs().stream()
                .map(Hub::host)
                .filter(host -> !isIpAddress(host))
                .findFirst();
        if (name.isEmpty() || !isIpAddress(hub.host()) || !hub.isEncrypted() && remote.tls() == null) {
            return List.of(hub.host());
        }
        return configured.contains(hub) ? List.of(hub.host(), name.get()) : List.of(name.get(), hub.host());
    }

    private static boolean isIpAddress(String host) {
        return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
    }

    /** The server of the latest attempt. */
    synchronized Hub current() {
        return current;
    }

    /** Whether that server has addresses that haven't been tried. */
    synchronized boolean hasUntried() {
        return !untried.isEmpty();
    }

    /** Drops the untried addresses, which may be outdated when the connection is lost. */
    synchronized void connected() {
        untried.clear();
    }

    /**
     * Replaces the discovered servers, unless the list is empty. They get the credentials of the current server.
     *
     * @param isEncrypted whether the current connection has TLS, which the discovered servers must then have too
     */
    synchronized void discover(List<String> urls, boolean isEncrypted) {
        if (urls.isEmpty() || remote.has(Option.IGNORE_DISCOVERED_SERVERS)) {
            return;
        }
        discovered = ordered(urls.stream()
                .distinct()
                .limit(MAX_DISCOVERED)
                .flatMap(url -> parse(url, isEncrypted).stream())
                .filter(hub ->
                        configured.stream().noneMatch(known -> known.toString().equals(hub.toString())))
                .toList());
    }

    private Optional<Hub> parse(String url, boolean isEncrypted) {
        Matcher parts = ADDRESS.matcher(url);
        if (!parts.matches() || Integer.parseInt(parts.group(2)) > 0xffff || LeafUrls.isWildcard(parts.group(1))) {
            LOG.warn("Ignoring the unusable address {} that the hub {} advertises", ProtocolTrace.quoted(url), current);
            return Optional.empty();
        }
        return Optional.of(new Hub(
                parts.group(1),
                Integer.parseInt(parts.group(2)),
                isEncrypted,
                current.user(),
                current.password(),
                current.webSocketPath()));
    }
}
