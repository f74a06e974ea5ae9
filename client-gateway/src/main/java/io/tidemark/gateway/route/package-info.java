/**
 * Node-to-node links: interest, messages and calls.
 *
 * <p>{@link io.tidemark.gateway.route.Routes} keeps one {@link io.tidemark.gateway.route.OutboundLink} to every other node of
 * the cluster and accepts theirs: {@link io.tidemark.gateway.route.LinkTable} knows them, {@link
 * io.tidemark.gateway.route.LinkMaintainer} dials and pings, {@link io.tidemark.gateway.route.LinkPolicy} says who may come.
 * Everything that one node tells another travels on one {@link io.tidemark.gateway.route.LinkStream}, so that what an event loop
 * sends arrives in the order it was sent; answers come back on the same line. The
 * only package that imports {@code io.grpc}.
 */
@NullMarked
package io.tidemark.gateway.route;

import org.jspecify.annotations.NullMarked;
