package io.tidemark.gateway.api;

import io.tidemark.gateway.api.request.FrameOperations;

/**
 * The API's state for one event loop. Used only on that loop.
 *
 * @param frames the loop's own instance, so that a purge is ordered after the messages that the loop published earlier
 */
public record ApiLoop(AckBatcher acks, FrameOperations frames) {
    /** To be called when the loop has drained its ready sockets. */
    public void flush() {
        acks.flush();
    }
}
