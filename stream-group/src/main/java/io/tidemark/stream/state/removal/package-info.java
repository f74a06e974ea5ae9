/** Removes messages in bounded steps: purges, limits, interest retention and the compaction of blocks. */
@NullMarked
package io.tidemark.stream.state.removal;

import org.jspecify.annotations.NullMarked;
