/**
 * The services that a stream's leader runs on top of the log. {@link io.tidemark.stream.leader.StreamLeader} ties them
 * together for one stream. This package holds retention timers, republishing and dead-letter forwarding; the
 * subpackages hold consumers, mirrors and sources, and the reconciling of desired state.
 *
 * <p>All of it is soft state, which a new leader rebuilds from the replicated state. It is owned by the group's serial
 * executor and has no threads, clocks or sockets of its own: methods receive a monotonic {@code nowNanos}, and act
 * through {@link io.tidemark.stream.leader.context.LeaderLog}, {@link io.tidemark.stream.port.Outbox} and {@link
 * io.tidemark.stream.leader.context.AdvisorySink}.
 */
@NullMarked
package io.tidemark.stream.leader;

import org.jspecify.annotations.NullMarked;
