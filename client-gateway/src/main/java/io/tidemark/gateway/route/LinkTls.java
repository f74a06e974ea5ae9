package io.tidemark.gateway.route;

import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Sets up optional TLS for links. Both nodes present a certificate signed by the configured authority. Host names
 * aren't verified, because nodes are dialled at addresses that they gossip.
 */
final class LinkTls {
    private LinkTls() {}

    /** @param tls null for plaintext */
    static void accepting(NettyServerBuilder builder, @Nullable SSLContext tls) {
        if (tls != null) {
            builder.sslContext(context(tls, false));
        }
    }

    /** @param tls null for plaintext */
    static void dialling(NettyChannelBuilder builder, @Nullable SSLContext tls) {
        if (tls == null) {
            builder.usePlaintext();
        } else {
            builder.sslContext(context(tls, true));
        }
    }

    private static SslContext context(SSLContext tls, boolean isDialling) {
        ApplicationProtocolConfig http2 = new ApplicationProtocolConfig(
                Protocol.ALPN,
                SelectorFailureBehavior.NO_ADVERTISE,
                SelectedListenerFailureBehavior.ACCEPT,
                ApplicationProtocolNames.HTTP_2);
        return new JdkSslContext(
                tls,
                isDialling,
                null,
                IdentityCipherSuiteFilter.INSTANCE,
                http2,
                isDialling ? ClientAuth.NONE : ClientAuth.REQUIRE,
                null,
                false);
    }
}
