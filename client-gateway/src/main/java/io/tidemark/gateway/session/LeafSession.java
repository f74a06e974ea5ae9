package io.tidemark.gateway.session;

import io.netty.channel.Channel;
import io.tidemark.gateway.access.SubjectPermissions;
import io.tidemark.gateway.listener.LeafSettings;
import io.tidemark.gateway.session.info.CloseReason;
import io.tidemark.gateway.session.link.S2Codec;
import io.tidemark.gateway.session.loop.GatewayLoop;
import io.tidemark.gateway.subject.interest.Leaf;
import io.tidemark.gateway.wire.ClientOp;
import io.tidemark.gateway.wire.LeafCompression;
import io.tidemark.gateway.wire.LeafHello;
import io.tidemark.gateway.wire.ServerInfo;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A leaf node connection in either direction. The subclasses do the handshake; after it, the {@link LeafConnection} exchanges
 * interest and messages. Owned by its event loop.
 */
abstract sealed class LeafSession extends Session implements S2Codec.Connection
        permits InboundLeafSession, OutboundLeafSession {
    private static final Logger LOG = LoggerFactory.getLogger(LeafSession.class);
    /** Errors that the next connection attempt would get again. */
    private static final List<String> PERSISTENT_ERRORS =
            List.of("Loop detected", "same cluster name", "Permissions Violation");

    final LeafConnection leaf;
    LeafSettings settings;
    private volatile LeafCompression compression = LeafCompression.OFF;
    private String remoteDomain = "";

    LeafSession(Channel channel, GatewayLoop loop, SessionSetup setup, BoundListener boundListener) {
        super(channel, loop, setup, boundListener);
        settings = Objects.requireNonNull(boundListener.listener().leafs());
        leaf = new LeafConnection(this, client, publishing, writer, output, loop, setup);
    }

    /** Handles the other server's CONNECT. Returns the CONNECT to authenticate as a client's, or null. */
    abstract @Nullable ClientOp onConnect(ClientOp.Connect connect);

    abstract void onInfo(ClientOp.Info info);

    /** The other server has published or subscribed without permission. */
    abstract void onPermissionViolation(String error, String logged);

    /** The connection fails for a cause that a quick reconnect wouldn't cure. */
    void onPersistentError() {}

    @Override
    final @Nullable ClientOp intercept(ClientOp op) {
        if (op instanceof ClientOp.Connect connect) {
            return onConnect(connect);
        } else if (op instanceof ClientOp.Info info) {
            onInfo(info);
        } else if (!leaf.isEstablished() && (op instanceof ClientOp.Routed || op instanceof ClientOp.Interest)) {
            fail("the link hasn't begun", CloseReason.PROTOCOL_VIOLATION);
        } else if (op instanceof ClientOp.Routed routed) {
            leaf.publish(routed);
        } else if (op instanceof ClientOp.Interest interest) {
            leaf.listen(interest);
        } else if (op instanceof ClientOp.Refused refused) {
            LOG.error("{} - Leafnode Error {}", this, refused.why());
            if (PERSISTENT_ERRORS.stream().anyMatch(refused.why()::contains)) {
                onPersistentError();
            }
            close(CloseReason.PROTOCOL_VIOLATION);
        } else {
            return op;
        }
        return null;
    }

    /** The origin of a server that is this node's hub. */
    static String hubOrigin(LeafHello other) {
        return Leaf.hubOrigin(
                other.cluster().isEmpty() ? other.server() : other.cluster(),
                other.domain(),
                other.bound().account());
    }

    /** The origin of a server whose hub this node is. */
    final String leafOrigin(LeafHello other) {
        return other.cluster().isEmpty() ? other.server() + "/" + id() : other.cluster();
    }

    final void identified(LeafHello other, String origin, SubjectPermissions deliverable) {
        remoteDomain = other.domain();
        leaf.identified(other, origin, deliverable);
    }

    /** Completes the handshake. */
    final void establish() {
        ServerInfo.Cluster here = setup.sessions().info().cluster();
        if (setup.authenticator().isSystemAccount(client.account())
                && here.domain().equals(remoteDomain)
                && (here.jetStream() || !remoteDomain.isEmpty())) {
            LOG.warn(
                    "{} - Extending JetStream over a leaf node connection is not supported: both sides share the"
                            + " system account and the domain \"{}\", but keep separate streams. A clustered nats-server"
                            + " leaf elects no meta leader in this setup. Give each side its own jetstream.domain",
                    this,
                    remoteDomain);
        }
        leaf.establish();
    }

    /** Switches both directions to S2. The other side must wait for this, so no input may be pending. */
    final void startCompression(LeafCompression agreed) {
        if (hasUnread()) {
            fail("input after INFO isn't compressed", CloseReason.PROTOCOL_VIOLATION);
            return;
        }
        compression = agreed;
        new S2Codec(this).addTo(channel.pipeline());
    }

    /** The negotiated compression. Any thread. */
    final LeafCompression compression() {
        return compression;
    }

    @Override
    public final boolean compressesOutput() {
        return compression.compressesAt(stats().rttNanos);
    }

    @Override
    public final boolean acceptsInput() {
        return !isClosed();
    }

    /** Completes when no other node of this cluster depends on the connection any more. Any thread. */
    final CompletableFuture<Void> stepDown() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        loop.execute(() -> leaf.stepDown(() -> done.complete(null)));
        return done;
    }

    @Override
    final void dismiss(Runnable done) {
        stepDown().thenRun(() -> super.dismiss(done));
    }

    @Override
    final void onClosed() {
        if (leaf.isEstablished()) {
            LOG.info("{} - Leafnode connection closed: {}", this, closeReason().text());
        }
        leaf.ended();
    }
}
