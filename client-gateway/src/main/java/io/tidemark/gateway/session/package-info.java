/**
 * Client and leaf node connections. {@code ConnectionAcceptor} accepts them and runs the event loops. A {@link
 * io.tidemark.gateway.session.Session} is owned by its event loop and composed of parts for the client's identity
 * ({@link io.tidemark.gateway.session.ClientState}, {@link io.tidemark.gateway.session.Login}), its publishes and its
 * subscriptions. {@link io.tidemark.gateway.session.Sessions} is the registry of all sessions.
 *
 * <p>The subpackage {@code loop} has output buffering, read pausing and the state that the sessions of one event loop
 * share ({@link io.tidemark.gateway.session.loop.GatewayLoop}); {@code limit} has the limits and {@code info} the
 * monitoring data.
 */
@NullMarked
package io.tidemark.gateway.session;

import org.jspecify.annotations.NullMarked;
