/**
 * The benchmark's workloads, one small class each, described by a {@link io.tidemark.bench.scenario.Scenario} and
 * listed in {@link io.tidemark.bench.scenario.Scenarios}. A scenario prepares its data, lets {@link
 * io.tidemark.bench.client.Run} measure the work itself, and checks everything it received.
 */
@NullMarked
package io.tidemark.bench.scenario;

import org.jspecify.annotations.NullMarked;
