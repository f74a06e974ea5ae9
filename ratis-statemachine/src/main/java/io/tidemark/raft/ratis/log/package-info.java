/**
 * A group's files and its position in the log: segments, term and vote, membership, and the checks that run before
 * Ratis opens a log.
 */
@NullMarked
package io.tidemark.raft.ratis.log;

import org.jspecify.annotations.NullMarked;
