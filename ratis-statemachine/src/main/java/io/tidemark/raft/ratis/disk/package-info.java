/** The disk under the Raft logs: syncs, reserved free space, and the detection of stalls and failures. */
@NullMarked
package io.tidemark.raft.ratis.disk;

import org.jspecify.annotations.NullMarked;
