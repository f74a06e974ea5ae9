/**
 * The rows of a stream: message blocks, the subject index, totals, the deduplication window and other bookkeeping.
 */
@NullMarked
package io.tidemark.stream.state.table;

import org.jspecify.annotations.NullMarked;
