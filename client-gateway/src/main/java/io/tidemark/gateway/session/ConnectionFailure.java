package io.tidemark.gateway.session;

import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.tidemark.gateway.session.info.CloseReason;
import java.io.IOException;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Classifies exceptions on a client connection. */
final class ConnectionFailure {
    private static final Logger LOG = LoggerFactory.getLogger(Session.class);

    private ConnectionFailure() {}

    /** Logs the exception if it matters to an operator, and returns the close reason. */
    static CloseReason report(Session session, Throwable cause) {
        if (cause.getCause() instanceof SSLException || cause instanceof SSLException) {
            LOG.error("{} - TLS handshake error: {}", session, reason(cause));
            return CloseReason.TLS_HANDSHAKE;
        }
        if (cause instanceof DecoderException) {
            // Any peer can send an invalid WebSocket frame, so log one line without a stack trace.
            LOG.error("{} - {}", session, cause.getMessage());
            return CloseReason.PARSE_ERROR;
        }
        if (!(cause instanceof IOException)) {
            LOG.error("session failed cid={}", session.id(), cause);
        }
        return CloseReason.READ_ERROR;
    }

    /** Omits the bytes received instead of a TLS handshake: they may be a CONNECT with a password. */
    private static String reason(Throwable cause) {
        Throwable reason = cause.getCause() instanceof SSLException inner ? inner : cause;
        return reason instanceof NotSslRecordException
                ? "first record does not look like a TLS handshake"
                : String.valueOf(reason.getMessage());
    }
}
