package io.tidemark.gateway.route;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import io.tidemark.gateway.listener.Sockets;
import io.tidemark.storage.runtime.DaemonThreads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Accepts and dials link streams, using gRPC on dedicated event loops. */
final class LinkPort implements AutoCloseable {
    private static final int WINDOW_BYTES = 8 << 20;
    private static final int MAX_LOOPS = 4;

    /** How long a connection may stay open without establishing a link stream. */
    private static final int STRANGERS_SECONDS = 10;

    private final RouteConfig config;
    private final LinkAuthentication proofs;
    private final EventLoopGroup loops = Sockets.loops(
            Math.max(1, Math.min(MAX_LOOPS, Runtime.getRuntime().availableProcessors() / 2)),
            DaemonThreads.named("route"));

    private volatile @Nullable Server server;

    LinkPort(RouteConfig config) {
        this.config = config;
        proofs = new LinkAuthentication(config.secret());
    }

    /** Binds the listener and returns its port. Throws {@link IOException} if binding fails. */
    int listen(Function<LinkStream, LinkStream.Handler> accept) throws IOException {
        NettyServerBuilder builder = NettyServerBuilder.forAddress(
                new InetSocketAddress(config.listenHost(), Math.max(0, config.listenPort())));
        LinkTls.accepting(builder, config.tls());
        Server opened = builder.bossEventLoopGroup(loops)
                .workerEventLoopGroup(loops)
                .channelType(Sockets.listening())
                .directExecutor()
                .maxInboundMessageSize(Wire.MAX_FRAME_BYTES)
                .flowControlWindow(WINDOW_BYTES)
                .maxConnectionIdle(STRANGERS_SECONDS, TimeUnit.SECONDS)
                .addService(ServerServiceDefinition.builder("tidemark.route")
                        .addMethod(
                                GrpcLinkStream.LINK,
                                (call, headers) ->
                                        new GrpcLinkStream.Accepted(call, currentLoop(call), accept).listener())
                        .addMethod(LinkAuthentication.GREET, proofs::greet)
                        .build())
                .intercept(proofs)
                .build()
                .start();
        server = opened;
        return opened.getPort();
    }

    /** The event loop of the call's connection. With a direct executor, that is the current thread. */
    private EventLoop currentLoop(ServerCall<?, ?> call) {
        for (EventExecutor loop : loops) {
            if (loop.inEventLoop()) {
                return (EventLoop) loop;
            }
        }
        throw new IllegalStateException("told of " + call + " outside of its event loop");
    }

    /**
     * Opens a link stream to another node's listener. If the name has several addresses, the first that responds is
     * used.
     *
     * @param using receives the stream once both nodes have authenticated
     * @param failed receives the cause if the attempt fails
     * @return the pending stream; closing it cancels the attempt
     */
    LinkStream dial(String address, Function<LinkStream, LinkStream.Handler> using, Consumer<Throwable> failed) {

        EventLoop loop = loops.next();
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget(NodeNames.target(address));
        LinkTls.dialling(builder, config.tls());
        ManagedChannel channel = builder.eventLoopGroup(loop)
                .channelType(Sockets.dialling())
                .directExecutor()
                .intercept(proofs.dialling())
                .maxInboundMessageSize(Wire.MAX_FRAME_BYTES)
                .flowControlWindow(WINDOW_BYTES)
                .disableRetry()
                .build();
        GrpcLinkStream.Dialled line = new GrpcLinkStream.Dialled(channel, loop);
        line.execute(() -> line.start(using, failed));
        return line;
    }

    @Override
    public void close() {
        Server listener = server;
        if (listener != null) {
            listener.shutdownNow();
        }
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
