/**
 * Decisions that the meta leader makes before it proposes: stream placement, group sharing, capacity and storage
 * checks, and node name takeover.
 */
@NullMarked
package io.tidemark.meta.leader;

import org.jspecify.annotations.NullMarked;
