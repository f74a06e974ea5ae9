package io.tidemark.gateway.session;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.tidemark.gateway.access.SubjectPermissions;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.json.protocol.LeafJson;
import io.tidemark.gateway.listener.ListenerConfig;
import io.tidemark.gateway.session.info.CloseReason;
import io.tidemark.gateway.session.loop.GatewayLoop;
import io.tidemark.gateway.subject.interest.Leaf;
import io.tidemark.gateway.wire.ClientOp;
import io.tidemark.gateway.wire.LeafHello;
import org.jspecify.annotations.Nullable;

/** A connection that this node has opened to a hub, for an entry of {@code leafnodes.remotes}. */
final class OutboundLeafSession extends LeafSession {
    private final OutboundLeafHandshake handshake;

    OutboundLeafSession(
            Channel channel,
            GatewayLoop loop,
            SessionSetup setup,
            BoundListener boundListener,
            OutboundLeafHandshake handshake) {
        super(channel, loop, setup, boundListener);
        this.handshake = handshake;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        setup.sessions().add(this);
        client.actAs(handshake.user());
        pings.loggedIn();
    }

    @Override
    boolean usesListener(ListenerConfig listener) {
        return false;
    }

    /** The hub has presented no credentials, so there are none to check again. */
    @Override
    void settingsChanged(boolean reauthenticates) {
        super.settingsChanged(false);
    }

    /** Only the side that has opened the connection sends CONNECT. */
    @Override
    @Nullable
    ClientOp onConnect(ClientOp.Connect connect) {
        close(CloseReason.PROTOCOL_VIOLATION);
        return null;
    }

    /** The hub's first INFO identifies it. A later one has this node's permissions. */
    @Override
    void onInfo(ClientOp.Info info) {
        LeafHello received = LeafJson.read(info.json()).orElse(null);
        if (received == null || !leaf.isIdentified() && !received.hasLeafUrls()) {
            fail("attempted to connect to wrong port", CloseReason.WRONG_PORT);
            return;
        }
        if (!leaf.isIdentified()) {
            if (handshake.needsTls(received) && hasUnread()) {
                // A man in the middle may have injected those bytes.
                fail("what follows INFO isn't encrypted", CloseReason.TLS_HANDSHAKE);
                return;
            }
            leaf.identified(
                    received,
                    Leaf.HUB + (received.cluster().isEmpty() ? received.server() : received.cluster()),
                    SubjectPermissions.ALL);
        }
        User user = handshake.onInfo(received, setup.sessions().info(), channel, writer);
        if (user != null && !leaf.isEstablished()) {
            client.actAs(user);
            userKnown();
            leaf.establish();
        }
    }

    /** The hub doesn't know this node's deny lists, so the operation is only dropped. */
    @Override
    void onPermissionViolation(String error, String logged) {}

    @Override
    void onPersistentError() {
        handshake.pauseLong();
    }
}
