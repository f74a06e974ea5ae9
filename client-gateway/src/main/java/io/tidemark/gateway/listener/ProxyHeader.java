package io.tidemark.gateway.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyProtocolException;
import io.netty.util.AttributeKey;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the PROXY header (version 1 or 2) in which a load balancer passes on its client's address. The header precedes
 * TLS. A connection without one keeps its own address, as in nats-server. Owned by the connection's event loop.
 */
public final class ProxyHeader extends ByteToMessageDecoder {
    private static final AttributeKey<InetSocketAddress> SOURCE = AttributeKey.valueOf(ProxyHeader.class, "source");
    private static final List<String> BEGINNINGS = List.of("PROXY ", "\r\n\r\n\0\r");
    private static final int BEGINNING_BYTES = 6;
    /** Limits the optional fields of version 2, which are buffered before the client has authenticated. */
    private static final int MAX_FIELD_BYTES = 4096;

    ProxyHeader() {}

    /** The client's address: that of the header, or else the connection's. Any thread. */
    public static @Nullable SocketAddress clientOf(Channel channel) {
        InetSocketAddress source =
                channel.hasAttr(SOURCE) ? channel.attr(SOURCE).get() : null;
        return source == null ? channel.remoteAddress() : source;
    }

    /** Whether a header may still arrive, so that the connection's address may be the proxy's. */
    public static boolean isAwaited(Channel channel) {
        return channel.pipeline().get(ProxyHeader.class) != null;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        String begun = in.toString(
                in.readerIndex(), Math.min(in.readableBytes(), BEGINNING_BYTES), StandardCharsets.ISO_8859_1);
        if (BEGINNINGS.contains(begun)) {
            context.pipeline()
                    .addAfter(context.name(), "proxy-source", new Source())
                    .replace(this, "proxy-decoder", new HAProxyMessageDecoder(MAX_FIELD_BYTES));
        } else if (BEGINNINGS.stream().noneMatch(beginning -> beginning.startsWith(begun))) {
            context.pipeline().remove(this);
        }
    }

    private static final class Source extends SimpleChannelInboundHandler<HAProxyMessage> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, HAProxyMessage header) {
            switch (header.proxiedProtocol()) {
                case TCP4, TCP6 ->
                    context.channel()
                            .attr(SOURCE)
                            .set(new InetSocketAddress(
                                    NetUtil.createInetAddressFromIpAddressString(header.sourceAddress()),
                                    header.sourcePort()));
                case UNKNOWN -> {} // the proxy's own connection, such as a health check
                default ->
                    throw new HAProxyProtocolException(
                            "a PROXY header for " + header.proxiedProtocol() + " isn't supported");
            }
            context.pipeline().remove(this);
        }
    }
}
