/** Reads and extends the log of a replica that takes no part in its group, for backups and forced recovery. */
@NullMarked
package io.tidemark.raft.ratis.recovery;

import org.jspecify.annotations.NullMarked;
