/**
 * The shipped Raft under seeds: whole nodes in one JVM, with Ratis, the transport, RocksDB and the reconcilers. A seed gives
 * a {@link io.tidemark.cluster.seeded.Schedule} of work and faults; {@link io.tidemark.cluster.seeded.Run} carries it out
 * and checks each {@link io.tidemark.cluster.seeded.Invariant}. Threads and clocks are real, so a seed repeats its schedule
 * but not every interleaving. One run at a time in a JVM: Ratis' injection points and the log are global.
 */
@NullMarked
package io.tidemark.cluster.seeded;

import org.jspecify.annotations.NullMarked;
