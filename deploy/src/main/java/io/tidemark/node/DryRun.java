package io.tidemark.node;

import io.tidemark.gateway.listener.SyslogSocket;
import io.tidemark.gateway.listener.Tls;
import io.tidemark.gateway.listener.TlsException;
import io.tidemark.node.access.AccessControl;
import io.tidemark.node.access.GatewaySettings;
import io.tidemark.node.backend.StoreStack;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.config.NodeConfig.Listen;
import io.tidemark.node.config.syntax.ConfigException;
import io.tidemark.node.process.StartException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The checks of {@code -t}: the causes of a failed start that can be found while a node with the same configuration is
 * running. Writes no file, connects to nobody and takes no configured port.
 */
final class DryRun {
    private DryRun() {}

    /** Throws {@link ConfigException}. */
    static void check(NodeConfig config) {
        try {
            checkPorts(config);
            GatewaySettings.listenerSpecs(config);
            checkClusterTls(config);
        } catch (StartException | TlsException unusable) {
            throw new ConfigException(String.valueOf(unusable.getMessage()));
        }
        checkAddresses(listeners(config));
        NodeConfig.Operators operators = config.operators();
        if (operators != null) {
            AccessControl.check(operators, config.authorization().systemAccount());
            if (operators.resolver().hasDirectory()
                    && !Files.isDirectory(Path.of(operators.resolver().place()))) {
                checkDirectory("resolver.dir", Path.of(operators.resolver().place()));
            }
        }
        if (config.jetStream().enabled()) {
            checkDirectory("store_dir", config.jetStream().storeDirectory());
        }
        checkFile("log_file", config.logging().file());
        checkFile("pid_file", config.files().pid());
        NodeConfig.Syslog syslog = config.logging().syslog();
        if (syslog != null
                && syslog.address().network() == SyslogSocket.Network.UNIX
                && !Files.isWritable(Path.of(syslog.address().place()))) {
            throw new ConfigException("syslog: can't write to " + syslog.address());
        }
    }

    /** Throws {@link TlsException}. */
    static void checkClusterTls(NodeConfig config) {
        NodeConfig.Cluster cluster = config.cluster();
        if (cluster != null && cluster.tls() != null) {
            Tls.betweenNodes(cluster.tls(), cluster.routeHosts());
        }
    }

    /** Throws {@link StartException} if a port is out of range. */
    static void checkPorts(NodeConfig config) {
        for (Listen listen : listeners(config)) {
            if (listen.port() > Listen.MAX_PORT) {
                throw new StartException("Error listening on port: " + listen + ", \"listen tcp: address "
                        + listen.port() + ": invalid port\"");
            }
        }
    }

    private static List<Listen> listeners(NodeConfig config) {
        List<Listen> all = new ArrayList<>(List.of(config.client()));
        Optional.ofNullable(config.monitor()).ifPresent(all::add);
        Optional.ofNullable(config.webSocket())
                .map(NodeConfig.WebSocket::listen)
                .ifPresent(all::add);
        Optional.ofNullable(config.leafNodes())
                .map(NodeConfig.LeafNodes::listen)
                .ifPresent(all::add);
        NodeConfig.Cluster cluster = config.cluster();
        if (cluster != null) {
            all.add(cluster.listen());
            if (config.jetStream().enabled()) {
                all.add(new Listen(cluster.listen().host(), StoreStack.raftPort(cluster)));
            }
        }
        return all;
    }

    private static void checkAddresses(List<Listen> listeners) {
        Map<Integer, List<InetAddress>> taken = new HashMap<>();
        for (Listen listen : listeners) {
            InetAddress host = localAddress(listen);
            List<InetAddress> others = taken.computeIfAbsent(listen.port(), port -> new ArrayList<>());
            if (listen.port() > 0
                    && others.stream()
                            .anyMatch(other ->
                                    other.equals(host) || other.isAnyLocalAddress() || host.isAnyLocalAddress())) {
                throw new ConfigException("two listeners use port " + listen.port());
            }
            others.add(host);
        }
    }

    private static InetAddress localAddress(Listen listen) {
        try (Socket probe = new Socket()) {
            InetAddress host = InetAddress.getByName(listen.host());
            probe.bind(new InetSocketAddress(host, 0));
            return host;
        } catch (IOException foreign) {
            throw new ConfigException("can't listen on " + listen + ": " + foreign.getMessage());
        }
    }

    /** A start creates a missing directory with its parents. */
    private static void checkDirectory(String key, Path directory) {
        Path existing = directory.toAbsolutePath();
        while (existing != null && !Files.exists(existing, LinkOption.NOFOLLOW_LINKS)) {
            existing = existing.getParent();
        }
        if (!isWritableDirectory(existing)) {
            throw new ConfigException(key + ": " + existing + " isn't a writable directory");
        }
    }

    private static void checkFile(String key, @Nullable Path file) {
        if (file == null) {
            return;
        }
        boolean isWritable = Files.exists(file)
                ? Files.isWritable(file) && !Files.isDirectory(file)
                : isWritableDirectory(file.toAbsolutePath().getParent());
        if (!isWritable) {
            throw new ConfigException(key + ": can't write to " + file);
        }
    }

    private static boolean isWritableDirectory(@Nullable Path path) {
        return path != null && Files.isDirectory(path) && Files.isWritable(path);
    }
}
