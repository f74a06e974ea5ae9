/**
 * Hosts streams in Raft groups and routes requests to their leaders. The entry points are {@link
 * io.tidemark.stream.StreamClient} for gateways and {@code StreamGroups} for the hosting node.
 *
 * <p>{@code state} holds the replicated state machine, {@code leader} the logic that runs only on the leader, and
 * {@code command} and {@code model} the value types. {@code port} holds the interfaces to other modules, such as {@link
 * io.tidemark.stream.port.Outbox} and {@link io.tidemark.stream.port.LeaderLink}.
 */
@NullMarked
package io.tidemark.stream;

import org.jspecify.annotations.NullMarked;
