/**
 * Where clients come in: a {@link io.tidemark.gateway.listener.ListenerConfig} is a listener with the stages that a connection passes before
 * its session begins, which is when the last stage says that the channel is active. TLS lives here. All of it runs on the
 * connection's event loop.
 */
@NullMarked
package io.tidemark.gateway.listener;

import org.jspecify.annotations.NullMarked;
