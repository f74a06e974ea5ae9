package io.tidemark.node.backend;

import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.process.PortsFile;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The addresses at which others can reach this node, as far as the node can determine them itself.
 *
 * @param host without a port
 * @param route host:port of the route listener; empty if there is none
 */
record NodeAddresses(String host, String route) {
    private static final Logger LOG = LoggerFactory.getLogger(NodeAddresses.class);
    private static final String PORT = ".*:[0-9]+";

    /** @param routePort the route listener's actual port; 0 if there is none */
    static NodeAddresses of(NodeConfig config, int routePort) {
        NodeConfig.Cluster cluster = config.cluster();
        String advertise = cluster == null ? "" : cluster.advertise();
        String host = host(config, cluster);
        String route = advertise.matches(PORT) ? advertise : host + ":" + routePort;
        return new NodeAddresses(host, cluster == null ? "" : route);
    }

    /** host:port for clients; empty if the port isn't known yet. */
    String clients(NodeConfig config, int port) {
        if (port <= 0) {
            return "";
        }
        if (!config.clientAdvertise().isEmpty()) {
            return config.clientAdvertise().matches(PORT)
                    ? config.clientAdvertise()
                    : config.clientAdvertise() + ":" + port;
        }
        String listening = config.client().host();
        return (isAny(listening) ? host : listening) + ":" + port;
    }

    /**
     * host:port for WebSocket clients, or :port if the listener is bound to all interfaces; empty if there is no
     * listener.
     */
    static String webSocket(NodeConfig config, int port) {
        NodeConfig.WebSocket webSocket = config.webSocket();
        if (webSocket == null || port <= 0) {
            return "";
        }
        return advertised(webSocket.listen(), webSocket.advertise(), port);
    }

    /** Like {@link #webSocket}, for leaf nodes. Also empty with {@code no_advertise}. */
    static String leafNodes(NodeConfig config, int port) {
        NodeConfig.LeafNodes leafs = config.leafNodes();
        return leafs == null
                        || leafs.listen() == null
                        || port <= 0
                        || !leafs.settings().advertises()
                ? ""
                : advertised(leafs.listen(), leafs.advertise(), port);
    }

    private static String advertised(NodeConfig.Listen listen, String advertise, int port) {
        if (advertise.matches(PORT)) {
            return advertise;
        }
        String host = advertise.isEmpty() ? listen.host() : advertise;
        return (isAny(host) ? "" : host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    /** Completes an address of the form :port with the host of {@code other}. */
    static String onHostOf(String other, String address) {
        return address.lastIndexOf(':') == 0 ? other.replaceFirst(":[0-9]+$", "") + address : address;
    }

    private static String host(NodeConfig config, NodeConfig.@Nullable Cluster cluster) {
        if (cluster != null && !cluster.advertise().isEmpty()) {
            return cluster.advertise().replaceFirst(":[0-9]+$", "");
        }
        String listening =
                cluster == null ? config.client().host() : cluster.listen().host();
        return isAny(listening) ? outward(cluster) : listening;
    }

    /** Whether the host is auto-detected rather than configured. */
    static boolean isGuessed(NodeConfig config) {
        NodeConfig.Cluster cluster = config.cluster();
        return cluster != null
                && cluster.advertise().isEmpty()
                && isAny(cluster.listen().host());
    }

    /**
     * The address of the interface that leads to the first configured route, or else of the first interface. Loopback
     * is chosen only if all routes are local: on many machines the own host name resolves to loopback, and that name is
     * listed among the routes.
     */
    private static String outward(NodeConfig.@Nullable Cluster cluster) {
        String loopback = "";
        for (String route : cluster == null ? List.<String>of() : cluster.routes()) {
            int colon = route.lastIndexOf(':');
            // Connecting a datagram socket consults the routing table and sends nothing.
            try (DatagramSocket socket = new DatagramSocket()) {
                socket.connect(
                        new InetSocketAddress(route.substring(0, colon), Integer.parseInt(route.substring(colon + 1))));
                InetAddress local = socket.getLocalAddress();
                if (local != null && local.isLoopbackAddress()) {
                    loopback = hostOf(local);
                } else if (local != null && !local.isAnyLocalAddress()) {
                    return hostOf(local);
                }
            } catch (SocketException | IllegalArgumentException | UncheckedIOException unreachable) {
                LOG.debug("no way to {} yet: {}", route, unreachable.toString());
            }
        }
        return loopback.isEmpty() ? PortsFile.interfaces().get(0) : loopback;
    }

    private static String hostOf(InetAddress address) {
        return address instanceof Inet6Address ? "[" + address.getHostAddress() + "]" : address.getHostAddress();
    }

    private static boolean isAny(String host) {
        return host.equals("0.0.0.0") || host.equals("::");
    }
}
