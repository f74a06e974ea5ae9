package io.tidemark.gateway.listener;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import io.tidemark.storage.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A small HTTP server that serves one request per connection. It is non-blocking, so slow clients don't delay others.
 * Any thread.
 */
public final class HttpServer implements AutoCloseable {
    /** Beyond this number, the oldest connection is closed. */
    static final int MAX_CONNECTIONS = 512;

    private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);
    private static final int MAX_LINE_BYTES = 64 << 10;
    private static final int MAX_HEADER_BYTES = 64 << 10;
    private static final int MAX_BODY_BYTES = 16 << 10;
    private static final long READ_SECONDS = 10;
    private static final long WRITE_SECONDS = 30;

    /**
     * An HTTP request.
     *
     * @param target the path and query, as sent
     * @param authorization the value of the Authorization header; empty for none
     */
    public record Request(String target, String authorization) {
        /** Omits the credentials. */
        @Override
        public String toString() {
            return target;
        }
    }

    /** @param headers without {@code Content-Length} */
    public record Response(int status, Map<String, String> headers, Bytes body) {}

    private final EventLoopGroup loop = Sockets.loops(1, new DefaultThreadFactory("http", true));
    private final Function<Request, CompletableFuture<Response>> answers;
    private final Channel listening;
    private volatile @Nullable Tls tls;

    /** Oldest first. Owned by the event loop. */
    private final Set<Channel> connections = new LinkedHashSet<>();

    /**
     * Binds the port. Connections aren't accepted until {@link #start}.
     *
     * @param answers the request handler; called on the event loop, and must not block
     */
    public HttpServer(
            InetSocketAddress address, @Nullable Tls tls, Function<Request, CompletableFuture<Response>> answers)
            throws IOException {
        this.tls = tls;
        this.answers = answers;
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(Sockets.listening())
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accept(channel);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
            throw new IOException(bound.cause().getMessage(), bound.cause());
        }
        listening = bound.channel();
    }

    static HttpServerCodec codec() {
        return new HttpServerCodec(
                new HttpDecoderConfig().setMaxInitialLineLength(MAX_LINE_BYTES).setMaxHeaderSize(MAX_HEADER_BYTES));
    }

    public void start() {
        listening.config().setAutoRead(true);
    }

    public int port() {
        return ((InetSocketAddress) listening.localAddress()).getPort();
    }

    public boolean isEncrypted() {
        return tls != null;
    }

    /** Uses these certificates for new connections. */
    public void encrypt(Tls renewed) {
        tls = renewed;
    }

    private void accept(Channel channel) {
        if (connections.size() >= MAX_CONNECTIONS) {
            Channel oldest = connections.iterator().next();
            connections.remove(oldest);
            oldest.close();
        }
        connections.add(channel);
        channel.closeFuture().addListener(closed -> connections.remove(channel));
        Tls present = tls;
        if (present != null) {
            SslHandler encryption = present.newHandler(channel.alloc());
            encryption.engine().setNeedClientAuth(false); // "verify" applies only to NATS clients.
            channel.pipeline().addLast(encryption);
        }
        channel.pipeline().addLast(codec(), new HttpObjectAggregator(MAX_BODY_BYTES), new Exchange(channel));
    }

    @Override
    public void close() {
        listening.close().syncUninterruptibly();
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    /** One request and its response. Owned by the event loop. */
    private final class Exchange extends SimpleChannelInboundHandler<FullHttpRequest> {
        private final Channel channel;
        private Future<?> deadline;
        private boolean hasRequest;

        Exchange(Channel channel) {
            this.channel = channel;
            deadline = closeAfter(READ_SECONDS);
            channel.closeFuture().addListener(closed -> deadline.cancel(false));
        }

        private Future<?> closeAfter(long seconds) {
            return channel.eventLoop().schedule(() -> channel.close(), seconds, TimeUnit.SECONDS);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
            if (hasRequest) {
                return;
            }
            hasRequest = true;
            deadline.cancel(false);
            if (request.decoderResult().isFailure()) {
                respond(new Response(
                        400,
                        Map.of(),
                        Bytes.utf8(request.decoderResult().cause().getMessage() + "\n")));
                return;
            }
            answers.apply(new Request(request.uri(), request.headers().get(HttpHeaderNames.AUTHORIZATION, "")))
                    .whenCompleteAsync(
                            (response, failure) -> {
                                if (failure != null) {
                                    LOG.error("an HTTP request has failed", failure);
                                }
                                respond(failure == null ? response : new Response(500, Map.of(), Bytes.EMPTY));
                            },
                            channel.eventLoop());
        }

        private void respond(Response response) {
            if (!channel.isActive()) {
                return;
            }
            FullHttpResponse whole = new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1,
                    HttpResponseStatus.valueOf(response.status()),
                    Unpooled.wrappedBuffer(response.body().buffer()));
            response.headers().forEach(whole.headers()::set);
            whole.headers().set("Content-Length", response.body().size()).set("Connection", "close");
            deadline = closeAfter(WRITE_SECONDS);
            channel.writeAndFlush(whole).addListener(ChannelFutureListener.CLOSE);
        }

        /** A client may half-close the connection after sending its request. */
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ChannelInputShutdownEvent && !hasRequest) {
                channel.close();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            LOG.debug(
                    "an HTTP connection has failed address={} cause={}",
                    ListenerConfig.addressOf(channel),
                    cause.toString());
            channel.close();
        }
    }
}
