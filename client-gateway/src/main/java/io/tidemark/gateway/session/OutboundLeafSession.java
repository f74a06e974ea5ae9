package io.tidemark.gateway.session;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.websocketx.extensions.WebSocketExtensionEncoder;
import io.tidemark.gateway.access.SubjectPermissions;
import io.tidemark.gateway.json.protocol.LeafJson;
import io.tidemark.gateway.listener.ListenerConfig;
import io.tidemark.gateway.session.info.CloseReason;
import io.tidemark.gateway.session.link.HubAttempt;
import io.tidemark.gateway.session.link.LeafRemote;
import io.tidemark.gateway.session.loop.GatewayLoop;
import io.tidemark.gateway.wire.ClientOp;
import io.tidemark.gateway.wire.LeafCompression;
import io.tidemark.gateway.wire.LeafHello;
import io.tidemark.gateway.wire.NatsEncoder;
import io.tidemark.gateway.wire.S2Block;
import io.tidemark.gateway.wire.ServerInfo;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A connection that this node has opened to a hub, for an entry of {@code leafnodes.remotes}. */
final class OutboundLeafSession extends LeafSession {
    private static final Logger LOG = LoggerFactory.getLogger(OutboundLeafSession.class);

    /** The INFO that the hub sends next. */
    private enum Awaited {
        FIRST,
        COMPRESSED,
        PERMISSIONS,
        UPDATE
    }

    private final HubAttempt attempt;
    private final OutboundLeafHandshake handshake;
    private Awaited awaited = Awaited.FIRST;
    private @Nullable Future<?> timeout;

    OutboundLeafSession(Channel channel, GatewayLoop loop, SessionSetup setup, HubAttempt attempt) {
        super(
                channel,
                loop,
                setup,
                new BoundListener(
                        new ListenerConfig("", 0, null, false, null, attempt.settings()),
                        0,
                        new ServerInfo.Listening("", 0)));
        this.attempt = attempt;
        handshake = new OutboundLeafHandshake(attempt);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        setup.sessions().add(this);
        client.actAs(handshake.user());
        closeAfter(attempt.remote().firstInfoTimeout(), "no INFO from the remote server (first_info_timeout)");
        channel.closeFuture().addListener(closed -> cancelTimeout());
        attempt.whenCancelled(() -> close(CloseReason.CLIENT_CLOSED));
    }

    private void closeAfter(Duration limit, String cause) {
        cancelTimeout();
        timeout = loop.eventLoop()
                .schedule(
                        () -> {
                            LOG.error(
                                    "{} - Leafnode handshake timed out after {} ms: {}", this, limit.toMillis(), cause);
                            close(CloseReason.STALE);
                            channel.close();
                        },
                        limit.toNanos(),
                        TimeUnit.NANOSECONDS);
    }

    private void cancelTimeout() {
        if (timeout != null) {
            timeout.cancel(false);
        }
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

    @Override
    void onInfo(ClientOp.Info info) {
        LeafHello received = LeafJson.read(info.json()).orElse(null);
        if (received == null || awaited == Awaited.FIRST && !received.hasLeafUrls() && !received.infoOnConnect()) {
            fail("attempted to connect to wrong port", CloseReason.WRONG_PORT);
            return;
        }
        if (awaited != Awaited.FIRST) {
            // The first INFO may precede TLS, so its addresses can't be trusted with credentials.
            attempt.discover(received.offer());
        }
        awaited = switch (awaited) {
            case FIRST -> onFirstInfo(received);
            case COMPRESSED -> sendConnect(received);
            case PERMISSIONS -> received.connectInfo() ? onPermissions(received) : Awaited.PERMISSIONS;
            case UPDATE -> Awaited.UPDATE;
        };
    }

    private Awaited onFirstInfo(LeafHello received) {
        if (attempt.startsTlsAfter(received)) {
            if (hasUnread()) {
                // A man in the middle may have injected those bytes.
                fail("what follows INFO isn't encrypted", CloseReason.TLS_HANDSHAKE);
                return Awaited.FIRST;
            }
            attempt.encrypt(channel);
        }
        LeafRemote remote = attempt.remote();
        closeAfter(
                Collections.max(List.of(remote.firstInfoTimeout(), LeafRemote.HANDSHAKE_TIMEOUT)),
                "the remote server hasn't completed the login");
        identified(
                received,
                remote.has(LeafRemote.Option.HUB) ? leafOrigin(received) : hubOrigin(received),
                SubjectPermissions.ALL);
        boolean isDeflated = channel.pipeline().get(WebSocketExtensionEncoder.class) != null;
        LeafCompression wanted = isDeflated ? LeafCompression.OFF : remote.compression();
        LeafCompression agreed = wanted.agreedWith(received.offer().compression());
        if (agreed.isOn()) {
            requestCompression(agreed);
            return Awaited.COMPRESSED;
        }
        if (wanted.isOn()) {
            LOG.warn("{} - Leafnode connection is not compressed: compression is off at the remote server", this);
        }
        return sendConnect(received);
    }

    /** The request is the last uncompressed output, so it bypasses the session's buffer, which is flushed later. */
    private void requestCompression(LeafCompression agreed) {
        String info = LeafJson.info(
                setup.sessions().info(),
                new LeafHello.Offer(List.of(), List.of(), agreed.mode()),
                LeafHello.Bound.NONE);
        channel.writeAndFlush(ByteBufUtil.writeUtf8(channel.alloc(), "INFO " + info + "\r\n"));
        startCompression(agreed);
    }

    private Awaited sendConnect(LeafHello received) {
        String connect = handshake.connect(received, setup.sessions().info(), compression());
        writer.write(out -> NatsEncoder.connect(out, connect));
        return received.infoOnConnect() ? Awaited.PERMISSIONS : onPermissions(received);
    }

    private Awaited onPermissions(LeafHello received) {
        cancelTimeout();
        attempt.established();
        if (!attempt.remote().has(LeafRemote.Option.HUB)) {
            // Only this INFO names the hub's account.
            identified(received, hubOrigin(received), SubjectPermissions.ALL);
        }
        client.actAs(handshake.permittedUser(received));
        pings.pingWhileActive();
        pings.loggedIn();
        userKnown();
        establish();
        return Awaited.UPDATE;
    }

    /** Only a listener sends INFO updates. */
    @Override
    void writeInfo(ServerInfo info) {
        throw new IllegalStateException("an outgoing connection has no listener to describe");
    }

    @Override
    public int maxBlockBytes() {
        return S2Block.MAX_BYTES;
    }

    /** The hub doesn't know this node's deny lists, so the operation is only dropped. */
    @Override
    void onPermissionViolation(String error, String logged) {}

    @Override
    void onPersistentError() {
        attempt.pauseLong();
    }
}
