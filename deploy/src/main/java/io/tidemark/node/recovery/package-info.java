/** The commands for lost machines: {@code tidemark recover} and {@code tidemark backup}. */
@NullMarked
package io.tidemark.node.recovery;

import org.jspecify.annotations.NullMarked;
