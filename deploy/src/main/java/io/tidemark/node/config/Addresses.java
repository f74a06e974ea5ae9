package io.tidemark.node.config;

import io.tidemark.node.config.ConfigSection.Cell;
import io.tidemark.node.config.NodeConfig.Listen;
import io.tidemark.node.config.syntax.ConfigValue.NumberValue;
import io.tidemark.raft.ClusterSecret.Credentials;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Parses hosts and ports from the configuration file and the command line. */
final class Addresses {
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
        return parse(cell, address.contains(":") ? address : address + ":6222", "127.0.0.1")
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

    /** Like {@link #credentials}. A token alone is ignored, as in nats-server, whose routes take no tokens. */
    static Optional<Credentials> routeCredentials(Cell cell, String url) {
        if (url.matches("([a-z-]+://)?[^:/@]*@[^@]*")) {
            cell.problems()
                    .warn("A token in a route URL has no effect: use cluster.authorization with a user and a password");
            return Optional.empty();
        }
        return credentials(cell, url);
    }

    /** Decodes a percent-encoded part of a URL. */
    static String unescaped(Cell cell, String text) {
        try {
            return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException bad) {
            throw cell.problems().at(cell.place(), "the address's user or password isn't escaped as URLs are");
        }
    }
}
