/**
 * Node-to-node links: interest, messages and calls.
 *
 * <p>{@link io.tidemark.gateway.route.Routes} keeps one {@link io.tidemark.gateway.route.OutboundLink} to every other
 * node of the cluster and accepts their links. {@link io.tidemark.gateway.route.LinkTable} tracks the links, {@link
 * io.tidemark.gateway.route.LinkMaintainer} dials and pings, and {@link io.tidemark.gateway.route.LinkPolicy} decides
 * which nodes may connect. Everything that one node sends to another uses one {@link
 * io.tidemark.gateway.route.LinkStream}, so the messages from one event loop arrive in order; responses return on the
 * same stream. This is the only package that imports {@code io.grpc}.
 */
@NullMarked
package io.tidemark.gateway.route;

import org.jspecify.annotations.NullMarked;
