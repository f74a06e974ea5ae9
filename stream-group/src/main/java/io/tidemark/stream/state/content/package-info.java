/** The in-memory state of one stream and its consumers, on which commands are applied. Owned by the apply thread. */
@NullMarked
package io.tidemark.stream.state.content;

import org.jspecify.annotations.NullMarked;
