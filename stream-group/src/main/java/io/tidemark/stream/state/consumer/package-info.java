/** The stored state of consumers: the layout, encoding and readers of definitions, positions and pending messages. */
@NullMarked
package io.tidemark.stream.state.consumer;

import org.jspecify.annotations.NullMarked;
