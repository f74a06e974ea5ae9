/** Reads a stream's messages from a view or a batch. Messages whose removal is still in progress are hidden. */
@NullMarked
package io.tidemark.stream.state.read;

import org.jspecify.annotations.NullMarked;
