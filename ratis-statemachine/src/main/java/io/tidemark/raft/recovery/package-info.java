/** The Raft interfaces for recovering a group that has lost its majority. */
@NullMarked
package io.tidemark.raft.recovery;

import org.jspecify.annotations.NullMarked;
