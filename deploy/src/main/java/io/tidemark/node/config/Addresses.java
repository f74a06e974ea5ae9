package io.tidemark.node.config;

import io.tidemark.gateway.listener.SyslogSocket;
import io.tidemark.node.config.ConfigSection.Cell;
import io.tidemark.node.config.NodeConfig.Listen;
import io.tidemark.node.config.syntax.ConfigValue.NumberValue;
import io.tidemark.raft.ClusterSecret.Credentials;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses hosts and ports from the configuration file and the command line. */
final class Addresses {
    private static final Pattern TOKEN = Pattern.compile("(?:[a-z-]+://)?([^:/@]*)@[^@]*");
    private static final Pattern SYSLOG = Pattern.compile("(udp|tcp)://([^/]*:[0-9]+)/?|unix://(/.+)");

    private Addresses() {}

    /** A port alone, or {@code host:port}. */
    static Listen read(Cell cell, String defaultHost) {
        if (cell.value() instanceof NumberValue) {
            return new Listen(defaultHost, cell.count());
        }
        return parse(cell, cell.text(), defaultHost);
    }

    static Listen parse(Cell cell, String text, String defaultHost) {
        int colon = text.lastIndexOf(':');
        try {
            String host = text.substring(0, Math.max(0, colon));
            if (host.startsWith("[") && host.endsWith("]")) {
                host = host.substring(1, host.length() - 1);
            }
            return new Listen(host.isEmpty() ? defaultHost : host, Integer.parseInt(text.substring(colon + 1)));
        } catch (NumberFormatException bad) {
            throw cell.problems().at(cell.place(), "could not parse address string \"" + text + "\"");
        }
    }

    /** host:port of a route URL; the scheme and the credentials are ignored. */
    static String route(Cell cell, String url) {
        String address =
                url.replaceFirst("^[a-z-]+://", "").replaceFirst("^[^@/]*@", "").replaceFirst("/.*$", "");
        return parse(cell, address.contains(":") && !address.endsWith("]") ? address : address + ":6222", "127.0.0.1")
                .toString();
    }

    /** The user and password in a URL, if any. */
    static Optional<Credentials> credentials(Cell cell, String url) {
        String authority = url.replaceFirst("^[a-z-]+://", "").replaceFirst("/.*$", "");
        int at = authority.lastIndexOf('@');
        if (at < 0) {
            return Optional.empty();
        }
        String[] parts = authority.substring(0, at).split(":", 2);
        if (parts.length < 2) {
            throw cell.problems().at(cell.place(), "expected cluster password to be set");
        }
        return Optional.of(new Credentials(unescaped(cell, parts[0]), unescaped(cell, parts[1])));
    }

    /** Like {@link #credentials}. A token counts as a user without a password, as in nats-server. */
    static Optional<Credentials> routeCredentials(Cell cell, String url) {
        Matcher token = TOKEN.matcher(url);
        return token.matches()
                ? Optional.of(new Credentials(unescaped(cell, token.group(1)), ""))
                : credentials(cell, url);
    }

    /** Decodes a percent-encoded part of a URL. */
    static String unescaped(Cell cell, String text) {
        try {
            return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException bad) {
            throw cell.problems().at(cell.place(), "the address's user or password isn't escaped as URLs are");
        }
    }

    /** The address of a syslog daemon; null if the value is empty or false. */
    static SyslogSocket.@Nullable Address syslog(Cell cell) {
        if (cell.isOff() || cell.text().isEmpty()) {
            return null;
        }
        Matcher url = SYSLOG.matcher(cell.text());
        if (url.matches()) {
            if (url.group(3) != null) {
                return new SyslogSocket.Address(SyslogSocket.Network.UNIX, url.group(3), 0);
            }
            Listen at = parse(cell, url.group(2), "127.0.0.1");
            if (at.port() <= Listen.MAX_PORT) {
                return new SyslogSocket.Address(
                        url.group(1).equals("udp") ? SyslogSocket.Network.UDP : SyslogSocket.Network.TCP,
                        at.host(),
                        at.port());
            }
        }
        throw cell.problems()
                .at(cell.place(), "remote_syslog must be udp://HOST:PORT, tcp://HOST:PORT or unix:///PATH");
    }
}
