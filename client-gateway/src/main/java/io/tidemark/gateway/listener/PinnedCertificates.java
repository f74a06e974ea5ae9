package io.tidemark.gateway.listener;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLHandshakeException;

/**
 * Closes the connection if the client's key isn't pinned or its certificate has expired. Placed after the TLS handler.
 */
final class PinnedCertificates extends ChannelInboundHandlerAdapter {
    private final Tls tls;

    PinnedCertificates(Tls tls) {
        this.tls = tls;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent done && done.isSuccess()) {
            List<X509Certificate> shown = Tls.certificates(context.channel());
            if (!tls.accepts(shown)) {
                refuse(context, "certificate not pinned");
                return;
            }
            // Java doesn't check validity dates when it resumes a session.
            if (!shown.isEmpty() && shown.get(0).getNotAfter().toInstant().isBefore(Instant.now())) {
                refuse(context, "certificate has expired");
                return;
            }
        }
        context.fireUserEventTriggered(event);
    }

    private static void refuse(ChannelHandlerContext context, String why) {
        context.fireExceptionCaught(new SSLHandshakeException(why));
        context.close();
    }
}
