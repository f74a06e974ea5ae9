package io.tidemark.gateway.listener;

import io.netty.channel.Channel;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** Client-side TLS for a leaf node connection to a hub. */
public final class HubTls {
    private final SslContext context;

    private HubTls(SslContext context) {
        this.context = context;
    }

    /**
     * Reads the certificates. Throws {@link TlsException}.
     *
     * @param authorities the CAs that may sign the hub's certificate; null for Java's default trust store
     * @param certificate this node's client certificate, used with {@code key}; null for none
     */
    public static HubTls of(@Nullable Path authorities, @Nullable Path certificate, @Nullable Path key) {
        try {
            SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
            if (authorities != null) {
                builder.trustManager(PemFile.read(authorities).certificates());
            }
            if (certificate != null) {
                List<X509Certificate> chain = PemFile.read(certificate).certificates();
                builder.keyManager(
                        PemFile.read(key == null ? certificate : key)
                                .keyOf(chain.get(0).getPublicKey()),
                        chain);
            }
            return new HubTls(builder.build());
        } catch (SSLException | IllegalArgumentException unusable) {
            throw new TlsException("TLS can't be set up: " + unusable.getMessage(), unusable);
        }
    }

    /** Starts TLS on the channel, and verifies the hub's certificate against the host name. */
    public void encrypt(Channel channel, String host, int port) {
        SslHandler handler = context.newHandler(channel.alloc(), host, port);
        SSLParameters parameters = handler.engine().getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        handler.engine().setSSLParameters(parameters);
        channel.pipeline().addFirst("tls", handler);
    }

    /** Starts TLS on a connected socket. The server's certificate must name the host. */
    public Socket encrypt(Socket plain, String host, int port) throws IOException {
        SSLSocket socket = (SSLSocket)
                ((JdkSslContext) context).context().getSocketFactory().createSocket(plain, host, port, true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }
}
