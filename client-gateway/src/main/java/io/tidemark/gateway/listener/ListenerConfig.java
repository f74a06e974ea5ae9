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
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of one listener: the handlers that a connection passes before its session, and the TLS fields of
 * its INFO. Replaced as a whole.
 *
 * @param port -1 for any free port
 * @param tls null if TLS is off
 * @param allowPlain whether clients may connect without TLS although it is configured
 * @param webSocket null if this isn't a WebSocket listener
 * @param leafs null unless the listener accepts leaf nodes instead of clients
 */
public record ListenerConfig(
        String host,
        int port,
        @Nullable Tls tls,
        boolean allowPlain,
        @Nullable WebSocketSettings webSocket,
        @Nullable LeafSettings leafs,
        ClientProtocol protocol) {
    private static final AttributeKey<Credentials> SHOWN = AttributeKey.valueOf(ListenerConfig.class, "shown");

    /** A listener with the default protocol. */
    public ListenerConfig(
            String host,
            int port,
            @Nullable Tls tls,
            boolean allowPlain,
            @Nullable WebSocketSettings webSocket,
            @Nullable LeafSettings leafs) {
        this(host, port, tls, allowPlain, webSocket, leafs, ClientProtocol.DEFAULT);
    }

    /** A listener for clients. */
    public ListenerConfig(
            String host, int port, @Nullable Tls tls, boolean allowPlain, @Nullable WebSocketSettings webSocket) {
        this(host, port, tls, allowPlain, webSocket, null);
    }

    /** A listener without TLS or WebSocket. */
    public static ListenerConfig plain(String host, int port) {
        return new ListenerConfig(host, port, null, false, null);
    }

    public ConnectionType type() {
        if (leafs != null) {
            return webSocket == null ? ConnectionType.LEAFNODE : ConnectionType.LEAFNODE_WS;
        }
        return webSocket == null ? ConnectionType.STANDARD : ConnectionType.WEBSOCKET;
    }

    /** This WebSocket listener, as it serves a leaf node. */
    public ListenerConfig withLeafsOf(ListenerConfig leafListener) {
        return new ListenerConfig(host, port, tls, allowPlain, webSocket, leafListener.leafs);
    }

    /** Whether this listener makes the checks of client certificates that the other one makes, if any. */
    public boolean verifiesClientsLike(ListenerConfig other) {
        return other.tls == null
                || !other.tls.settings().verify()
                || tls != null && tls.settings().verifiesClientsLike(other.tls.settings());
    }

    /** Whether a client's certificate determines its user. */
    public boolean mapsToUser() {
        return tls != null && tls.settings().mapToUser();
    }

    /**
     * Adds the PROXY, TLS and WebSocket handlers. The last one fires {@code channelActive}, upon which the session sends INFO.
     *
     * @param acceptLeaf called if a WebSocket request comes from a leaf node; returns the reason for a refusal, if any
     */
    public void addStages(ChannelPipeline pipeline, Supplier<Optional<String>> acceptLeaf) {
        if (protocol.proxyHeader()) {
            pipeline.addLast(new ProxyHeader());
        }
        if (webSocket != null) {
            if (tls != null) {
                pipeline.addLast(
                        tls.newHandler(pipeline.channel().alloc()), new PinnedCertificates(tls), new TlsFirst());
            }
            WebSocketUpgrade.addTo(pipeline, webSocket, acceptLeaf);
        } else if (tls != null) {
            addTls(pipeline, tls);
        }
    }

    private void addTls(ChannelPipeline pipeline, Tls present) {
        Duration timeout = present.settings().handshakeFirstTimeout();
        if (timeout == null) {
            pipeline.addLast(
                    present.newHandler(pipeline.channel().alloc()), new PinnedCertificates(present), new TlsFirst());
        } else if (timeout.isZero()) {
            pipeline.addLast(new TlsAfterInfo(present, allowPlain));
        } else {
            pipeline.addLast(new TlsFirstOrInfo(present, allowPlain, timeout));
        }
    }

    /** The transport fields of this listener's INFO. */
    public ServerInfo.Transport transport() {
        return tls == null
                ? new ServerInfo.Transport(false, false, false, protocol.headers())
                : new ServerInfo.Transport(!allowPlain, tls.settings().verify(), allowPlain, protocol.headers());
    }

    /** The authentication timeout, including time for the TLS handshake. */
    public Duration timeToConnect(Duration ofOthers) {
        Duration own =
                leafs != null ? leafs.timing().authTimeout() : webSocket == null ? null : webSocket.authTimeout();
        Duration configured = own == null ? ofOthers : own;
        if (tls == null) {
            return configured;
        }
        Duration handshake = tls.settings().timeout().plusSeconds(1);
        return handshake.compareTo(configured) > 0 ? handshake : configured;
    }

    /** Shuts down the output and keeps reading. A WebSocket is closed completely. */
    public static void closeOutput(Channel channel) {
        if (channel instanceof DuplexChannel duplex && channel.pipeline().get(WebSocketFrames.class) == null) {
            duplex.shutdownOutput();
        } else {
            channel.close();
        }
    }

    /**
     * Runs {@code refuse} if the peer's key isn't pinned for this listener. Waits for a handshake in progress. Any
     * thread.
     */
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

    /** Stores credentials received in cookies before the session began. */
    static void remember(Channel channel, Credentials shown) {
        channel.attr(SHOWN).set(shown);
    }

    /** The remote IP address; empty if there is none. */
    public static String addressOf(Channel channel) {
        return ProxyHeader.clientOf(channel) instanceof InetSocketAddress inet && inet.getAddress() != null
                ? inet.getAddress().getHostAddress()
                : "";
    }

    /**
     * Builds the authentication request from the client's credentials and certificates. CONNECT takes precedence over
     * cookies.
     */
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
