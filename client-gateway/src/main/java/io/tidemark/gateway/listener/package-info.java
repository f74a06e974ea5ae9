/**
 * Listeners and their transports: TLS, WebSocket and a small HTTP server. A {@link
 * io.tidemark.gateway.listener.ListenerConfig} describes a listener and the Netty handlers that a connection passes
 * first. The session begins when the last handler fires {@code channelActive}. The handlers run on the connection's
 * event loop.
 */
@NullMarked
package io.tidemark.gateway.listener;

import org.jspecify.annotations.NullMarked;
