package io.tidemark.gateway.session;

import io.netty.channel.Channel;
import io.tidemark.gateway.access.ConnectionType;
import io.tidemark.gateway.access.SubjectPermissions;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.json.protocol.LeafJson;
import io.tidemark.gateway.listener.ListenerConfig;
import io.tidemark.gateway.session.info.CloseReason;
import io.tidemark.gateway.session.loop.GatewayLoop;
import io.tidemark.gateway.wire.ClientOp;
import io.tidemark.gateway.wire.LeafCompression;
import io.tidemark.gateway.wire.LeafHello;
import io.tidemark.gateway.wire.LeafHello.Bound;
import io.tidemark.gateway.wire.LeafHello.Subjects;
import io.tidemark.gateway.wire.NatsEncoder;
import io.tidemark.gateway.wire.S2Block;
import io.tidemark.gateway.wire.ServerInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A connection that another server has opened. This node is its hub, unless the remote has {@code hub: true}. */
final class InboundLeafSession extends LeafSession {
    /** Enough for a CONNECT. */
    private static final int BLOCK_BYTES_BEFORE_LOGIN = 128 << 10;

    private boolean hasReceivedInfo;

    /** The user whose permissions the leaf node has received; null before that. */
    private @Nullable User announced;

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
        } else {
            if (received.wantsIsolation()) {
                settings = settings.isolated();
            }
            identified(
                    received,
                    received.isHub() ? hubOrigin(received) : leafOrigin(received),
                    new SubjectPermissions(null, received.denied()));
            return new ClientOp.Connect(LeafJson.credentials(connect.json()));
        }
        return null;
    }

    /** One INFO may precede CONNECT, to start compression. Later ones have nothing that this node needs. */
    @Override
    void onInfo(ClientOp.Info info) {
        if (leaf.isIdentified()) {
            return;
        }
        LeafHello received = LeafJson.read(info.json()).orElse(null);
        if (received == null || hasReceivedInfo) {
            fail("expected CONNECT", CloseReason.PROTOCOL_VIOLATION);
            return;
        }
        hasReceivedInfo = true;
        LeafCompression agreed =
                settings.compression().agreedWith(received.offer().compression());
        if (agreed.isOn()) {
            startCompression(agreed);
            sendInfo(false);
        }
    }

    @Override
    public int maxBlockBytes() {
        return login.isAuthenticated() ? S2Block.MAX_BYTES : BLOCK_BYTES_BEFORE_LOGIN;
    }

    @Override
    boolean usesListener(ListenerConfig listener) {
        return listener.type() == (type() == ConnectionType.LEAFNODE_WS ? ConnectionType.WEBSOCKET : type());
    }

    /** Sends the cluster's current addresses. Any thread. */
    void announceUrls() {
        loop.execute(() -> {
            if (leaf.isEstablished() && !isClosed()) {
                sendInfo(false);
            }
        });
    }

    /** Only the response to CONNECT has the account and the permissions. */
    @Override
    void writeInfo(ServerInfo info) {
        User user = client.user();
        Bound bound = user == null || !info.client().connectInfo()
                ? Bound.NONE
                : new Bound(user.account(), subjects(user.subscribe()), subjects(user.publish()));
        LeafHello.Offer offer = new LeafHello.Offer(
                setup.leafUrls().advertised(info.listening(), settings),
                settings.advertises() ? setup.sessions().webSocketUrls() : List.of(),
                settings.compression().mode());
        writer.write(out -> NatsEncoder.info(out, LeafJson.info(info, offer, bound)));
    }

    private static Subjects subjects(SubjectPermissions rules) {
        List<String> allowed = rules.allow();
        return new Subjects(allowed == null ? List.of() : allowed, rules.deny());
    }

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

        setup.sessions().replaceLeaf(this);
        announced = client.user();
        sendInfo(true);
        establish();
    }

    /** A leaf node learns its permissions only when it connects. After an error, it would wait before it reconnects. */
    @Override
    void userKnown() {
        super.userKnown();
        User now = client.user();
        if (announced != null
                && now != null
                && !(now.publish().equals(announced.publish())
                        && now.subscribe().equals(announced.subscribe()))) {
            close(CloseReason.PERMISSIONS_CHANGED);
        }
    }

    /** The leaf node received its permissions in INFO, so a violation closes the connection. */
    @Override
    void onPermissionViolation(String error, String logged) {
        fail(error, logged + " - Check other side configuration", CloseReason.PROTOCOL_VIOLATION);
    }
}
