/**
 * A load generator for NATS servers that verifies every response it counts, and compares servers in pairs. {@link
 * io.tidemark.bench.Main} reads the command line, {@link io.tidemark.bench.Comparison} runs scenarios on one server
 * after another, and {@link io.tidemark.bench.RatioTable} summarizes the results. One thread generates all load. The
 * generator uses no part of Tidemark.
 */
@NullMarked
package io.tidemark.bench;

import org.jspecify.annotations.NullMarked;
