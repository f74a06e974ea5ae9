/**
 * The implementation of Raft groups on Apache Ratis.
 *
 * <p>{@link io.tidemark.raft.ratis.RatisHost} runs one Ratis server with all groups of the node; each local member is a
 * {@code RatisGroup}. {@code Divisions} opens and closes a member's Ratis division, and {@code ReplicaRecovery} reopens
 * it after a failure. {@code StoreFlusher} makes applied entries durable, {@code LogPurger} purges the logs, and {@code
 * SnapshotReceiver} catches up a member that is too far behind for the log.
 *
 * <p>Subpackages: {@code proposal} batches commands into entries and confirms reads; {@code apply} applies committed
 * entries; {@code log} manages and verifies the files of a log; {@code snapshot} serves snapshots and computes
 * differences; {@code replica} tracks a member's state and makes the calls to Ratis; {@code transport} carries Raft
 * messages between nodes; {@code audit} compares and scrubs replicas; {@code disk} monitors the disk; {@code time} has
 * the cluster clock and the election timeout.
 *
 * <p>Threads: a group's Ratis updater thread applies entries and calls the listener. The proposing thread drains the
 * proposal queue. Callbacks that Ratis makes while holding its locks are handed to the host's executor immediately.
 */
@NullMarked
package io.tidemark.raft.ratis;

import org.jspecify.annotations.NullMarked;
