package io.tidemark.gateway.route;

import io.tidemark.raft.ClusterSecret;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of this node's links to other nodes.
 *
 * @param listenPort -1 for any free port
 * @param seeds the configured host:port of other nodes' listeners, which may include this node's own
 * @param secret the shared secret with which the cluster's nodes authenticate each other
 * @param tls encrypts the links and verifies certificates on both sides; null for plaintext
 * @param isHostGuessed true if the host in this node's addresses was auto-detected; other nodes then replace it with
 *     the address that they see
 */
public record RouteConfig(
        String clusterName,
        String listenHost,
        int listenPort,
        List<String> seeds,
        ClusterSecret secret,
        @Nullable SSLContext tls,
        boolean isHostGuessed) {
    public RouteConfig {
        seeds = List.copyOf(seeds);
    }
}
