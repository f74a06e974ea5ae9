package io.tidemark.raft.ratis.transport;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.tidemark.raft.ClusterSecret;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.apache.ratis.conf.Parameters;
import org.jspecify.annotations.Nullable;

/**
 * The configuration and collaborators of a node's transport.
 *
 * @param port 0 for any free port
 * @param secret the secret that a connecting node must prove it knows
 * @param tls null for plaintext
 * @param isOpen whether a group's local member accepts requests
 * @param blockingExecutor the executor for blocking work; must not reject tasks before the transport is closed
 * @param votes consulted before a vote leaves this node
 */
public record TransportConfig(
        PeerId self,
        String host,
        int port,
        ClusterSecret secret,
        @Nullable SSLContext tls,
        Predicate<GroupId> isOpen,
        Executor blockingExecutor,
        VoteStore votes,
        HandshakeListener handshakeListener,
        Timing timing) {
    private static final String KEY = "io.tidemark.raft.transport";

    /** If TLS is configured, adds it at the front of a new connection's pipeline. Both nodes present a certificate. */
    void encrypt(Channel channel, boolean isDialling) {
        if (tls != null) {
            SSLEngine engine = tls.createSSLEngine();
            engine.setUseClientMode(isDialling);
            engine.setNeedClientAuth(!isDialling);
            channel.pipeline().addFirst(new SslHandler(engine));
        }
    }

    /** Wraps this configuration in the parameters that Ratis passes to {@link TransportType}. */
    public Parameters asParameters() {
        Parameters parameters = new Parameters();
        parameters.put(KEY, this, TransportConfig.class);
        return parameters;
    }

    static TransportConfig of(Parameters parameters) {
        return parameters.getNonNull(KEY, TransportConfig.class);
    }
}
