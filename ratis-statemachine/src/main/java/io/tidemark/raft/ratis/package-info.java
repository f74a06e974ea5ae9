/**
 * Groups on Apache Ratis: the only package that imports it.
 *
 * <p>{@link io.tidemark.raft.ratis.RatisHost} runs one Ratis server with all groups of the node. Each group is a {@code
 * RatisGroup}: its {@code ProposalQueue} packs commands into log entries, its {@code GroupStateMachine} applies what
 * Ratis has committed. {@code RatisCalls} holds every request to Ratis itself, {@code Divisions} opens and closes its part
 * of a member, {@code ReplicaRecovery} does so again after a failure, {@code StoreFlusher} makes contents durable and lets logs be purged,
 * {@code GroupTasks} keeps all this in order for each group. {@code LogVerifier} judges a log before Ratis reads it; {@code
 * SnapshotSender} and {@code SnapshotReceiver} carry a group's content to a member that the log no longer reaches. The package
 * {@code audit} compares and scrubs the members, which it sees as {@code AuditedGroup}.
 *
 * <p>Threads: Ratis' updater thread of a group applies, and calls the listener; queues are pumped by whoever proposes;
 * what Ratis calls inside its locks is handed to the host's executor at once.
 */
@NullMarked
package io.tidemark.raft.ratis;

import org.jspecify.annotations.NullMarked;
