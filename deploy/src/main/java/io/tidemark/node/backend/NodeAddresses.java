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
 * Where others reach this node, as far as it can tell by itself.
 *
 * @param host without a port
 * @param route host:port of the listener for routes; empty where there is none
 */
record NodeAddresses(String host, String route) {
    private static final Logger LOG = LoggerFactory.getLogger(NodeAddresses.class);
    private static final String PORT = ".*:[0-9]+";

    /** @param routePort that the route listener has; 0 where there is none */
    static NodeAddresses of(NodeConfig config, int routePort) {
        NodeConfig.Cluster cluster = config.cluster();
        String advertise = cluster == null ? "" : cluster.advertise();
        String host = host(config, cluster);
        String route = advertise.matches(PORT) ? advertise : host + ":" + routePort;
        return new NodeAddresses(host, cluster == null ? "" : route);
    }

    /** host:port for clients; empty where the port isn't known yet. */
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

    /** host:port for WebSocket clients, or :port where they are let in on every interface; empty where they aren't. */
    static String webSocket(NodeConfig config, int port) {
        NodeConfig.WebSocket webSocket = config.webSocket();
        if (webSocket == null || port <= 0) {
            return "";
        }
        String given = webSocket.advertise().isEmpty() ? webSocket.listen().host() : webSocket.advertise();
        return webSocket.advertise().matches(PORT) ? given : (isAny(given) ? "" : given) + ":" + port;
    }

    /** Completes an address that is only :port by the host of another one. */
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

    /** Whether the host is only what this node can find out by itself. */
    static boolean isGuessed(NodeConfig config) {
        NodeConfig.Cluster cluster = config.cluster();
        return cluster != null
                && cluster.advertise().isEmpty()
                && isAny(cluster.listen().host());
    }

    /**
     * The address of the interface that leads to the first configured route, else of the first interface. The loopback's only
     * where all routes are this machine's: on many machines the own name leads there, which is a route like the others.
     */
    private static String outward(NodeConfig.@Nullable Cluster cluster) {
        String loopback = "";
        for (String route : cluster == null ? List.<String>of() : cluster.routes()) {
            int colon = route.lastIndexOf(':');
            // Connecting a datagram socket looks up the way and sends nothing.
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
