package io.tidemark.gateway.listener;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;

/**
 * The standard NATS TLS upgrade: INFO is sent in plaintext and everything after it over TLS. Replaces itself with the
 * TLS handler at the first flush.
 */
final class TlsAfterInfo extends ChannelDuplexHandler {
    private final Tls tls;
    private final boolean allowPlain;

    TlsAfterInfo(Tls tls, boolean allowPlain) {
        this.tls = tls;
        this.allowPlain = allowPlain;
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        context.flush();
        context.pipeline()
                .addAfter(context.name(), "pinned", new PinnedCertificates(tls))
                .replace(this, "tls", next(context));
    }

    private ChannelHandler next(ChannelHandlerContext context) {
        if (!allowPlain) {
            return tls.newHandler(context.alloc());
        }
        return new OptionalSslHandler(tls.netty()) {
            @Override
            protected SslHandler newSslHandler(ChannelHandlerContext inner, SslContext ignored) {
                return tls.newHandler(inner.alloc());
            }
        };
    }
}
