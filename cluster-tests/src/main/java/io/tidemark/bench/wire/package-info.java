/**
 * A minimal client side of the NATS protocol for the load generator. An {@link io.tidemark.bench.wire.EventLoop} owns
 * several {@link io.tidemark.bench.wire.Connection}s, and everything in this package runs on the thread that runs the
 * loop. Nothing is allocated per message sent or received.
 */
@NullMarked
package io.tidemark.bench.wire;

import org.jspecify.annotations.NullMarked;
