package io.tidemark.raft.ratis;

import io.tidemark.raft.ClusterSecret;
import io.tidemark.raft.PeerId;
import io.tidemark.storage.Table;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Where and as whom a node takes part in groups.
 *
 * @param directory holds the logs; on the same file system as the store
 * @param port 0: one is drawn at the first start and kept
 * @param advertisedHost the name under which other nodes reach this one
 * @param secret what the nodes of the cluster prove to each other
 * @param tls encrypts what nodes say to each other, and checks certificates on both sides; null: in the clear
 * @param tables all tables of the store: what an install carries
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

    /** Of a host that is told nothing of its cluster. */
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
