package io.tidemark.gateway.listener;

import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.tidemark.gateway.access.AuthRequest;
import io.tidemark.gateway.access.ClientDetails;
import io.tidemark.gateway.access.ConnectionType;
import io.tidemark.gateway.wire.ConnectOptions;
import io.tidemark.gateway.wire.ConnectOptions.Credentials;
import io.tidemark.gateway.wire.ServerInfo;
import java.net.InetSocketAddress;
import java.time.Duration;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * One listener: what a connection passes before its session, and what INFO says there. Replaced as a whole.
 *
 * @param port -1 means any free one
 * @param tls null where it isn't spoken
 * @param allowPlain clients may do without TLS although it is there
 * @param webSocket null where clients speak plain NATS
 * @param isForLeafs other servers come in, as leaf nodes
 */
public record ListenerConfig(
        String host,
        int port,
        @Nullable Tls tls,
        boolean allowPlain,
        @Nullable WebSocketSettings webSocket,
        boolean isForLeafs) {
    private static final AttributeKey<Credentials> SHOWN = AttributeKey.valueOf(ListenerConfig.class, "shown");

    /** For clients. */
    public ListenerConfig(
            String host, int port, @Nullable Tls tls, boolean allowPlain, @Nullable WebSocketSettings webSocket) {
        this(host, port, tls, allowPlain, webSocket, false);
    }

    /** Neither TLS nor WebSocket. */
    public static ListenerConfig plain(String host, int port) {
        return new ListenerConfig(host, port, null, false, null);
    }

    public ConnectionType type() {
        return isForLeafs
                ? ConnectionType.LEAFNODE
                : webSocket == null ? ConnectionType.STANDARD : ConnectionType.WEBSOCKET;
    }

    /** Whether a client's certificate says who it is. */
    public boolean mapsToUser() {
        return tls != null && tls.settings().mapToUser();
    }

    /** Puts the stages in. The last one lets the channel become active: then the session says INFO. */
    public void addStages(ChannelPipeline pipeline) {
        if (webSocket != null) {
            if (tls != null) {
                pipeline.addLast(
                        tls.newHandler(pipeline.channel().alloc()), new PinnedCertificates(tls), new TlsFirst());
            }
            WebSocketUpgrade.addTo(pipeline, webSocket);
        } else if (tls != null) {
            addTls(pipeline, tls);
        }
    }

    private void addTls(ChannelPipeline pipeline, Tls present) {
        Duration timeout = present.settings().patience();
        if (timeout == null) {
            pipeline.addLast(
                    present.newHandler(pipeline.channel().alloc()), new PinnedCertificates(present), new TlsFirst());
        } else if (timeout.isZero()) {
            pipeline.addLast(new TlsAfterInfo(present, allowPlain));
        } else {
            pipeline.addLast(new TlsFirstOrInfo(present, allowPlain, timeout));
        }
    }

    /** What INFO says of TLS here. */
    public ServerInfo.Transport transport() {
        return tls == null
                ? ServerInfo.Transport.PLAIN
                : new ServerInfo.Transport(!allowPlain, tls.settings().verify(), allowPlain);
    }

    /** How long a client has for its credentials, TLS included. */
    public Duration timeToConnect(Duration ofOthers) {
        Duration own = webSocket == null ? null : webSocket.authTimeout();
        Duration configured = own == null ? ofOthers : own;
        if (tls == null) {
            return configured;
        }
        Duration handshake = tls.settings().timeout().plusSeconds(1);
        return handshake.compareTo(configured) > 0 ? handshake : configured;
    }

    /** Ends the direction towards the client, and goes on reading. A WebSocket is closed as a whole. */
    public static void closeOutput(Channel channel) {
        if (channel instanceof DuplexChannel duplex && channel.pipeline().get(WebSocketFrames.class) == null) {
            duplex.shutdownOutput();
        } else {
            channel.close();
        }
    }

    /** Runs {@code refuse} where the key that the connection has shown, or is about to show, isn't pinned here. Any thread. */
    public void checkPins(Channel channel, Runnable refuse) {
        SslHandler encrypted = channel.pipeline().get(SslHandler.class);
        Tls present = tls;
        if (present != null && encrypted != null) {
            encrypted.handshakeFuture().addListener(done -> {
                if (done.isSuccess() && !present.accepts(Tls.certificates(channel))) {
                    refuse.run();
                }
            });
        }
    }

    /** What was shown before the session began, in cookies. */
    static void remember(Channel channel, Credentials shown) {
        channel.attr(SHOWN).set(shown);
    }

    /** The IP address at the other end; empty where there is none. */
    public static String addressOf(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress inet && inet.getAddress() != null
                ? inet.getAddress().getHostAddress()
                : "";
    }

    /** All that the connection's client shows. What CONNECT says goes before what cookies do. */
    public AuthRequest present(Channel channel, long connectionId, ConnectOptions options, String nonce) {
        Credentials given = options.credentials();
        Credentials shown = channel.attr(SHOWN).get();
        Credentials all = given;
        if (shown != null) {
            boolean named = !given.user().isEmpty()
                    || !given.password().isEmpty()
                    || !given.token().isEmpty();
            Credentials base = named ? given : shown;
            all = new Credentials(
                    base.user(),
                    base.password(),
                    base.token(),
                    given.nkey(),
                    given.jwt().isEmpty() ? shown.jwt() : given.jwt(),
                    given.signature());
        }
        return new AuthRequest(
                all,
                nonce,
                Tls.certificates(channel),
                mapsToUser(),
                type(),
                clientDetails(channel, connectionId, options));
    }

    private static ClientDetails clientDetails(Channel channel, long connectionId, ConnectOptions options) {
        SslHandler encrypted = channel.pipeline().get(SslHandler.class);
        SSLSession session = encrypted == null ? null : encrypted.engine().getSession();
        return new ClientDetails(
                addressOf(channel),
                connectionId,
                options.software(),
                options.protocol(),
                session == null ? "" : session.getProtocol(),
                session == null ? "" : session.getCipherSuite());
    }
}
