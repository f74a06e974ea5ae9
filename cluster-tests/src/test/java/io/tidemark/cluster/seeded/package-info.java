/**
 * Seeded fault injection against the production Raft stack: whole nodes in one JVM, with Ratis, the transport, RocksDB
 * and the reconcilers. A seed yields a {@link io.tidemark.cluster.seeded.Schedule} of work and faults; {@link
 * io.tidemark.cluster.seeded.Run} executes it and checks each {@link io.tidemark.cluster.seeded.Invariant}. Threads and
 * clocks are real, so a seed reproduces its schedule but not every interleaving. Only one run at a time per JVM: Ratis'
 * injection points and the log are global.
 */
@NullMarked
package io.tidemark.cluster.seeded;

import org.jspecify.annotations.NullMarked;
