package io.tidemark.gateway.listener;

import java.nio.file.Path;
import java.security.KeyManagementException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An SSL context that reloads changed certificate files for the next connection, because certificates expire while
 * nodes run. Any thread.
 */
final class ReloadingSslContext extends SSLContextSpi {
    private static final Logger LOG = LoggerFactory.getLogger(ReloadingSslContext.class);

    private final TlsSettings settings;
    private final Supplier<SSLContext> reader;
    private List<Long> modified;
    private SSLContext context;

    private ReloadingSslContext(TlsSettings settings, Supplier<SSLContext> reader) {
        this.settings = settings;
        this.reader = reader;
        modified = modified(settings);
        context = reader.get();
    }

    /** {@code reader} reads the files that the settings name. Throws its {@link TlsException}. */
    static SSLContext of(TlsSettings settings, Supplier<SSLContext> reader) {
        ReloadingSslContext renewed = new ReloadingSslContext(settings, reader);
        SSLContext first = renewed.current();
        return new SSLContext(renewed, first.getProvider(), first.getProtocol()) {};
    }

    private static List<Long> modified(TlsSettings settings) {
        List<Path> files = new ArrayList<>();
        settings.identities().forEach(identity -> files.addAll(List.of(identity.certificate(), identity.key())));
        if (settings.authorities() != null) {
            files.add(settings.authorities());
        }
        return files.stream().map(file -> file.toFile().lastModified()).toList();
    }

    private synchronized SSLContext current() {
        List<Long> now = modified(settings);
        if (!now.equals(modified)) {
            modified = now;
            try {
                context = reader.get();
                LOG.info("Renewed certificates are used for new links between nodes");
            } catch (TlsException unusable) {
                LOG.error("Links between nodes keep their former certificates: {}", unusable.getMessage());
            }
        }
        return context;
    }

    @Override
    protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random)
            throws KeyManagementException {
        throw new KeyManagementException("keys and authorities come from the configured files");
    }

    @Override
    protected SSLEngine engineCreateSSLEngine() {
        return current().createSSLEngine();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine(String host, int port) {
        return current().createSSLEngine(host, port);
    }

    @Override
    protected SSLSocketFactory engineGetSocketFactory() {
        return current().getSocketFactory();
    }

    @Override
    protected SSLServerSocketFactory engineGetServerSocketFactory() {
        return current().getServerSocketFactory();
    }

    @Override
    protected SSLSessionContext engineGetServerSessionContext() {
        return current().getServerSessionContext();
    }

    @Override
    protected SSLSessionContext engineGetClientSessionContext() {
        return current().getClientSessionContext();
    }
}
