/**
 * Validates and appends messages: publishes, atomic batches, counters and schedules. Also expires messages, because
 * expiry appends subject delete markers.
 */
@NullMarked
package io.tidemark.stream.state.append;

import org.jspecify.annotations.NullMarked;
