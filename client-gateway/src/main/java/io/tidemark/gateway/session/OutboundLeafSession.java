package io.tidemark.gateway.session;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.tidemark.gateway.access.SubjectRules;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.door.Door;
import io.tidemark.gateway.json.LeafJson;
import io.tidemark.gateway.subject.Leaf;
import io.tidemark.gateway.wire.ClientOp;
import io.tidemark.gateway.wire.LeafGreeting;
import org.jspecify.annotations.Nullable;

/** A connection that this node has opened to a hub, for an entry of {@code leafnodes.remotes}. */
final class OutboundLeafSession extends LeafSession {
    private final HubVisit handshake;

    OutboundLeafSession(Channel channel, GatewayLoop loop, SessionSetup setup, Doorway doorway, HubVisit handshake) {
        super(channel, loop, setup, doorway);
        this.handshake = handshake;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        setup.sessions().add(this);
        client.actAs(handshake.user());
        pings.loggedIn();
    }

    @Override
    boolean cameThrough(Door door) {
        return false;
    }

    /** The hub has shown no credentials, so there are none to check again. */
    @Override
    void settingsChanged(boolean judges) {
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
        LeafGreeting said = LeafJson.read(info.json()).orElse(null);
        if (said == null || !leaf.isIdentified() && !said.isOfLeafs()) {
            fail("attempted to connect to wrong port", CloseReason.WRONG_PORT);
            return;
        }
        if (!leaf.isIdentified()) {
            if (handshake.needsTls(said) && hasUnread()) {
                // A man in the middle may have injected those bytes.
                fail("what follows INFO isn't encrypted", CloseReason.TLS_HANDSHAKE);
                return;
            }
            leaf.identified(
                    said, Leaf.HUB + (said.cluster().isEmpty() ? said.server() : said.cluster()), SubjectRules.ALL);
        }
        User user = handshake.heard(said, setup.sessions().info(), channel, speaker);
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
    void onLastingError() {
        handshake.pauseLong();
    }
}
