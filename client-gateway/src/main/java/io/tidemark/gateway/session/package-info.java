/**
 * Connections. A {@link io.tidemark.gateway.session.Session} is owned by its event loop and made of parts: who the client
 * is ({@link io.tidemark.gateway.session.ClientState}, {@link io.tidemark.gateway.session.Login}), what it publishes and
 * subscribes to, what waits to be written, when nothing is read. {@link io.tidemark.gateway.session.loop.GatewayLoop} holds what the
 * sessions of one loop share, {@link io.tidemark.gateway.session.Sessions} knows them all.
 */
@NullMarked
package io.tidemark.gateway.session;

import org.jspecify.annotations.NullMarked;
