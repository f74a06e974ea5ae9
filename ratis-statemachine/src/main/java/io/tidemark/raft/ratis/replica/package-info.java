/**
 * The state of one running replica (life cycle, catch-up, health, followers' lag), and the calls that it makes to
 * Ratis.
 */
@NullMarked
package io.tidemark.raft.ratis.replica;

import org.jspecify.annotations.NullMarked;
