package io.tidemark.gateway.listener;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/** TLS towards a server that this node links itself to. */
public final class HubTls {
    private final SslContext context;

    private HubTls(SslContext context) {
        this.context = context;
    }

    /**
     * Reads the certificates. Throws {@link TlsException}.
     *
     * @param authorities who may have signed the hub's certificate; null for those that Java trusts
     * @param certificate what this node shows, with {@code key}; null for nothing
     */
    public static HubTls of(@Nullable Path authorities, @Nullable Path certificate, @Nullable Path key) {
        try {
            SslContextBuilder builder = SslContextBuilder.forClient();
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

    /** From here on all that the channel sends is encrypted; the hub has to prove that it is the one of this name. */
    public void encrypt(Channel channel, String host, int port) {
        SslHandler handler = context.newHandler(channel.alloc(), host, port);
        SSLParameters parameters = handler.engine().getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        handler.engine().setSSLParameters(parameters);
        channel.pipeline().addFirst("tls", handler);
    }
}
