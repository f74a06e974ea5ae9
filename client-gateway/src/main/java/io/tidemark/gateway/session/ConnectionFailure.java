package io.tidemark.gateway.session;

import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.tidemark.gateway.session.info.CloseReason;
import java.io.IOException;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells what an exception on a client's connection means. */
final class ConnectionFailure {
    private static final Logger LOG = LoggerFactory.getLogger(Session.class);

    private ConnectionFailure() {}

    /** Logs what an operator should know of it, and returns why the session ends. */
    static CloseReason report(Session session, Throwable cause) {
        if (cause.getCause() instanceof SSLException || cause instanceof SSLException) {
            LOG.error("{} - TLS handshake error: {}", session, reason(cause));
            return CloseReason.TLS_HANDSHAKE;
        }
        if (cause instanceof DecoderException) {
            // Anybody can send what is no WebSocket frame: that is worth one line.
            LOG.error("{} - {}", session, cause.getMessage());
            return CloseReason.PARSE_ERROR;
        }
        if (!(cause instanceof IOException)) {
            LOG.error("session failed cid={}", session.id(), cause);
        }
        return CloseReason.READ_ERROR;
    }

    /** What came instead of a handshake isn't shown: it may be a CONNECT with its password. */
    private static String reason(Throwable cause) {
        Throwable reason = cause.getCause() instanceof SSLException inner ? inner : cause;
        return reason instanceof NotSslRecordException
                ? "first record does not look like a TLS handshake"
                : String.valueOf(reason.getMessage());
    }
}
