/**
 * A scalability benchmark that finds costs that grow with a stream's size, by running the same work at one size and at
 * ten times that size. {@link io.tidemark.bench.sizes.Main} reads the command line; {@link
 * io.tidemark.bench.sizes.Cases} lists the workloads.
 */
@NullMarked
package io.tidemark.bench.sizes;

import org.jspecify.annotations.NullMarked;
