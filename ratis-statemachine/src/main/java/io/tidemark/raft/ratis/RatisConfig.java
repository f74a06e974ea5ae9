package io.tidemark.raft.ratis;

import io.tidemark.raft.ClusterSecret;
import io.tidemark.raft.PeerId;
import io.tidemark.storage.Table;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a {@code RatisHost}: the node's identity, directory and network settings.
 *
 * @param directory holds the logs; must be on the same file system as the store
 * @param port if 0, a free port is chosen at the first start and reused afterwards
 * @param advertisedHost the name under which other nodes reach this one
 * @param secret authenticates the cluster's nodes to each other
 * @param tls encrypts the traffic between nodes and checks certificates on both sides; null for plaintext
 * @param tables all tables of the store; a snapshot transfers these
 */
public record RatisConfig(
        Path directory,
        PeerId self,
        String listenHost,
        int port,
        String advertisedHost,
        ClusterSecret secret,
        @Nullable SSLContext tls,
        List<Table> tables,
        ClusterFacts cluster) {
    public RatisConfig {
        tables = List.copyOf(tables);
    }

    /** For a host without cluster information. */
    public RatisConfig(
            Path directory,
            PeerId self,
            String listenHost,
            int port,
            String advertisedHost,
            ClusterSecret secret,
            @Nullable SSLContext tls,
            List<Table> tables) {
        this(directory, self, listenHost, port, advertisedHost, secret, tls, tables, ClusterFacts.NONE);
    }
}
