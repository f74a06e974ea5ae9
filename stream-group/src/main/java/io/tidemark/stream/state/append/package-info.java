/**
 * Validates and appends messages: publishes, atomic batches, counters, schedules, and the markers that expiry leaves.
 */
@NullMarked
package io.tidemark.stream.state.append;

import org.jspecify.annotations.NullMarked;
