/** A single-member group without Raft, used by the tests of higher-level modules. */
@NullMarked
package io.tidemark.raft.local;

import org.jspecify.annotations.NullMarked;
