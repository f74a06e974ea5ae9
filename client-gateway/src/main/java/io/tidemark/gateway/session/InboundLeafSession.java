package io.tidemark.gateway.session;

import io.netty.channel.Channel;
import io.tidemark.gateway.access.SubjectPermissions;
import io.tidemark.gateway.json.protocol.LeafJson;
import io.tidemark.gateway.session.info.CloseReason;
import io.tidemark.gateway.session.loop.GatewayLoop;
import io.tidemark.gateway.wire.ClientOp;
import io.tidemark.gateway.wire.LeafHello;
import org.jspecify.annotations.Nullable;

/** A connection that a leaf node has opened to this node, its hub. */
final class InboundLeafSession extends LeafSession {
    InboundLeafSession(Channel channel, GatewayLoop loop, SessionSetup setup, BoundListener boundListener) {
        super(channel, loop, setup, boundListener);
    }

    @Override
    @Nullable
    ClientOp onConnect(ClientOp.Connect connect) {
        LeafHello received = LeafJson.read(connect.json()).orElse(null);
        String cluster = setup.sessions().info().cluster().name();
        if (received == null) {
            close(CloseReason.PROTOCOL_VIOLATION);
        } else if (!received.language().isEmpty()) {
            fail("attempted to connect to leaf node port", CloseReason.WRONG_PORT);
        } else if (received.cluster().contains(" ")) {
            fail("cluster name cannot contain spaces or tabs", CloseReason.PROTOCOL_VIOLATION);
        } else if (!cluster.isEmpty() && received.cluster().equals(cluster)) {
            fail("remote leafnode has same cluster name", CloseReason.CLUSTER_NAMES_IDENTICAL);
        } else if (received.isHub()) {
            fail("a remote with hub: true is not supported yet", CloseReason.PROTOCOL_VIOLATION);
        } else {
            String origin = received.cluster().isEmpty() ? received.server() + "/" + id() : received.cluster();
            leaf.identified(received, origin, new SubjectPermissions(null, received.denied()));
            return new ClientOp.Connect(LeafJson.credentials(connect.json()));
        }
        return null;
    }

    /** A hub needs nothing from a leaf node's INFO. */
    @Override
    void onInfo(ClientOp.Info info) {}

    @Override
    void admitted() {
        super.admitted();
        if (!settings.admits(leaf.version())) {
            fail(
                    "connection rejected since minimum version required is "
                            + ProtocolWriter.quoted(settings.minVersion()),
                    CloseReason.MINIMUM_VERSION);
            return;
        }

        if (setup.authenticator().isSystemAccount(client.account())) {
            fail("leaf nodes of the system account are not supported yet", CloseReason.PROTOCOL_VIOLATION);
            return;
        }
        setup.sessions().replaceLeaf(this);
        sendInfo(true);
        leaf.establish();
    }

    /** The leaf node received its permissions in INFO, so a violation closes the connection. */
    @Override
    void onPermissionViolation(String error, String logged) {
        fail(error, logged + " - Check other side configuration", CloseReason.PROTOCOL_VIOLATION);
    }
}
