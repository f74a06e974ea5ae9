package io.tidemark.gateway.listener;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Waits briefly for a client that starts with the TLS handshake. If the client sends nothing, falls back to sending
 * INFO first.
 */
final class TlsFirstOrInfo extends ChannelInboundHandlerAdapter {
    private final Tls tls;
    private final boolean allowPlain;
    private final Duration timeout;
    private @Nullable ScheduledFuture<?> timer;

    TlsFirstOrInfo(Tls tls, boolean allowPlain, Duration timeout) {
        this.tls = tls;
        this.allowPlain = allowPlain;
        this.timeout = timeout;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        timer = context.executor().schedule(() -> sendInfo(context), timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void sendInfo(ChannelHandlerContext context) {
        if (!context.isRemoved() && context.channel().isActive()) {
            context.pipeline().addAfter(context.name(), "info", new TlsAfterInfo(tls, allowPlain));
            context.fireChannelActive();
            context.pipeline().remove(this);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (timer != null) {
            timer.cancel(false);
        }
        context.pipeline()
                .addAfter(context.name(), "first", new TlsFirst())
                .addAfter(context.name(), "pinned", new PinnedCertificates(tls))
                .addAfter(context.name(), "tls", tls.newHandler(context.alloc()));
        context.fireChannelRead(message);
        context.fireChannelReadComplete();
        context.pipeline().remove(this);
    }
}
