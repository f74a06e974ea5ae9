/**
 * A leader's input: commands are batched into entries under flow control, and linearizable reads wait for a quorum.
 */
@NullMarked
package io.tidemark.raft.ratis.proposal;

import org.jspecify.annotations.NullMarked;
