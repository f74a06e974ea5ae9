package io.tidemark.gateway.session;

import io.netty.channel.Channel;
import io.tidemark.gateway.access.SubjectPermissions;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.json.protocol.LeafJson;
import io.tidemark.gateway.listener.LeafSettings;
import io.tidemark.gateway.session.info.CloseReason;
import io.tidemark.gateway.session.loop.GatewayLoop;
import io.tidemark.gateway.wire.ClientOp;
import io.tidemark.gateway.wire.LeafHello.Bound;
import io.tidemark.gateway.wire.LeafHello.Subjects;
import io.tidemark.gateway.wire.NatsEncoder;
import io.tidemark.gateway.wire.ServerInfo;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A leaf node connection in either direction. The subclasses do the handshake; after it, the {@link LeafConnection} exchanges
 * interest and messages. Owned by its event loop.
 */
abstract sealed class LeafSession extends Session permits InboundLeafSession, OutboundLeafSession {
    private static final Logger LOG = LoggerFactory.getLogger(LeafSession.class);
    /** Errors that the next connection attempt would get again. */
    private static final List<String> PERSISTENT_ERRORS =
            List.of("Loop detected", "same cluster name", "Permissions Violation");

    final LeafConnection leaf;
    final LeafSettings settings;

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

    /** Sends {@code info} as a leaf node INFO. Its account is empty until the user is known. */
    @Override
    final void writeInfo(ServerInfo info) {
        User user = client.user();
        Bound bound = user == null || !leaf.isIdentified()
                ? Bound.NONE
                : new Bound(user.account(), subjects(user.subscribe()), subjects(user.publish()));
        String here = info.listening().host() + ":" + info.listening().port();
        writer.write(out -> NatsEncoder.info(out, LeafJson.info(info, List.of(here), bound)));
    }

    private static Subjects subjects(SubjectPermissions rules) {
        List<String> allowed = rules.allow();
        return new Subjects(allowed == null ? List.of() : allowed, rules.deny());
    }

    @Override
    final void onClosed() {
        leaf.ended();
    }
}
