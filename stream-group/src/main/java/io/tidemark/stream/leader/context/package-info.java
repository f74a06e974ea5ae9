/**
 * The context that all services of a stream's leader share: the log, the read view, the block cache and the advisory
 * sink.
 */
@NullMarked
package io.tidemark.stream.leader.context;

import org.jspecify.annotations.NullMarked;
