/** The clock that stamps log entries, and the election timeout that adapts to disk and network latency. */
@NullMarked
package io.tidemark.raft.ratis.time;

import org.jspecify.annotations.NullMarked;
