/** The format of log entries, and how committed entries are applied to a group's state machine. */
@NullMarked
package io.tidemark.raft.ratis.apply;

import org.jspecify.annotations.NullMarked;
