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
 * What a node's transport needs to know.
 *
 * @param port 0: any free one
 * @param secret what whoever connects has to prove
 * @param tls null: in the clear
 * @param isOpen whether requests reach a group's member here
 * @param aside for what may block; never refuses before the transport is closed
 * @param votes asked before a vote leaves this node
 */
public record TransportConfig(
        PeerId self,
        String host,
        int port,
        ClusterSecret secret,
        @Nullable SSLContext tls,
        Predicate<GroupId> isOpen,
        Executor aside,
        VoteStore votes,
        HandshakeListener handshakeListener,
        Timing timing) {
    private static final String KEY = "io.tidemark.raft.transport";

    /** Puts TLS in front of a new connection's handlers, where it is wanted; both nodes show a certificate. */
    void encrypt(Channel channel, boolean isDialling) {
        if (tls != null) {
            SSLEngine engine = tls.createSSLEngine();
            engine.setUseClientMode(isDialling);
            engine.setNeedClientAuth(!isDialling);
            channel.pipeline().addFirst(new SslHandler(engine));
        }
    }

    /** What Ratis hands to {@link TransportType}. */
    public Parameters asParameters() {
        Parameters parameters = new Parameters();
        parameters.put(KEY, this, TransportConfig.class);
        return parameters;
    }

    static TransportConfig of(Parameters parameters) {
        return parameters.getNonNull(KEY, TransportConfig.class);
    }
}
