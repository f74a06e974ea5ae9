/**
 * Accounting of the heap used on behalf of clients. Each node has one {@link io.tidemark.gateway.memory.HeapBudget},
 * with a share for each use; any thread may use it.
 */
@NullMarked
package io.tidemark.gateway.memory;

import org.jspecify.annotations.NullMarked;
