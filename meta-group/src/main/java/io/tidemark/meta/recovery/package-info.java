/** Recovers the meta group and stream groups that have lost their majority, from the replicas that are left. */
@NullMarked
package io.tidemark.meta.recovery;

import org.jspecify.annotations.NullMarked;
