package io.tidemark.gateway.listener;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a syslog daemon. It uses Netty because the JDK has no Unix datagram sockets. All methods block; one
 * thread at a time.
 */
public final class SyslogSocket implements AutoCloseable {
    private static final long TIMEOUT_MILLIS = 5000;

    private final Address address;
    private final EventLoopGroup loop = Sockets.loops(1, new DefaultThreadFactory("syslog-socket", true));
    private @Nullable Channel channel;

    /** The transports of syslog. */
    public enum Network {
        UDP,
        TCP,
        UNIX
    }

    /** {@code place} is a host, or the path of a Unix socket, which has no port. */
    public record Address(Network network, String place, int port) {
        @Override
        public String toString() {
            return network.name().toLowerCase(Locale.ROOT) + "://" + place
                    + (network == Network.UNIX ? "" : ":" + port);
        }
    }

    private SyslogSocket(Address address) {
        this.address = address;
    }

    public static SyslogSocket open(Address address) throws IOException {
        SyslogSocket socket = new SyslogSocket(address);
        try {
            socket.connected();
            return socket;
        } catch (IOException failed) {
            socket.close();
            throw failed;
        }
    }

    /** Sends one record. If that fails, tries once more on a new connection, because the daemon may have restarted. */
    public void send(byte[] record) throws IOException {
        Channel first = connected();
        try {
            await(first.writeAndFlush(Unpooled.wrappedBuffer(record)));
        } catch (IOException broken) {
            await(connected().writeAndFlush(Unpooled.wrappedBuffer(record)));
        }
    }

    private Channel connected() throws IOException {
        if (channel == null || !channel.isOpen()) {
            channel = switch (address.network()) {
                case UDP ->
                    connect(Epoll.isAvailable() ? EpollDatagramChannel.class : NioDatagramChannel.class, resolved());
                case TCP -> connect(Sockets.dialling(), resolved());
                case UNIX -> connectLocally();
            };
        }
        return channel;
    }

    private SocketAddress resolved() throws IOException {
        return new InetSocketAddress(InetAddress.getByName(address.place()), address.port());
    }

    private Channel connectLocally() throws IOException {
        if (!Epoll.isAvailable()) {
            throw new IOException("Unix sockets need Linux: use udp:// or tcp://");
        }
        SocketAddress path = new DomainSocketAddress(address.place());
        try {
            return connect(EpollDomainDatagramChannel.class, path);
        } catch (IOException noDatagramSocket) {
            return connect(EpollDomainSocketChannel.class, path);
        }
    }

    private Channel connect(Class<? extends Channel> type, SocketAddress to) throws IOException {
        return await(new Bootstrap()
                .group(loop)
                .channel(type)
                .handler(new CloseOnError())
                .connect(to));
    }

    private static Channel await(ChannelFuture operation) throws IOException {
        if (operation.awaitUninterruptibly(TIMEOUT_MILLIS) && operation.isSuccess()) {
            return operation.channel();
        }
        Throwable cause = operation.cause();
        if (operation.channel().isRegistered()) {
            operation.channel().close().awaitUninterruptibly(TIMEOUT_MILLIS);
        }
        throw new IOException(cause == null ? "timeout" : cause.toString(), cause);
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** The next record opens a new connection. Logging the error would cause the next one. */
    private static final class CloseOnError extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }
}
