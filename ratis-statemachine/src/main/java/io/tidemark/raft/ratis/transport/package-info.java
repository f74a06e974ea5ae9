/**
 * The network transport for Raft messages: one connection from each node to each other node, shared by all groups, with
 * no thread per group or follower. The heartbeats of idle groups are combined ({@link
 * io.tidemark.raft.ratis.transport.CoalescedHeartbeats}).
 */
@NullMarked
package io.tidemark.raft.ratis.transport;

import org.jspecify.annotations.NullMarked;
