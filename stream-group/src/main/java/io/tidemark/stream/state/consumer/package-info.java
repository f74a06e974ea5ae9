/** The rows of consumers: definitions, positions and pending messages. */
@NullMarked
package io.tidemark.stream.state.consumer;

import org.jspecify.annotations.NullMarked;
