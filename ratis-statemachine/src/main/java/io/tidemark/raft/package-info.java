/**
 * A small interface to Raft: proposals, apply, snapshots, leadership and linearizable reads.
 *
 * <p>A {@link io.tidemark.raft.GroupHost} runs this node's members of groups, and a {@link io.tidemark.raft.Group} is
 * one such member. A {@link io.tidemark.raft.ReplicatedStateMachine} is the state machine that the group replicates;
 * only the group's apply thread calls it. This package doesn't depend on the stream modules or on Ratis. The Ratis
 * implementation is in {@code io.tidemark.raft.ratis} and its subpackages, with some patched classes under {@code
 * org.apache.ratis}.
 */
@NullMarked
package io.tidemark.raft;

import org.jspecify.annotations.NullMarked;
