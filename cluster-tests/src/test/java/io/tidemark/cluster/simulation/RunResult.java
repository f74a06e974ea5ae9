package io.tidemark.cluster.simulation;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a simulation run.
 *
 * @param violation null if all invariants held
 * @param traceHash equal for identical runs
 * @param tail the end of the trace
 * @param summary the run's events, to show that it wasn't trivial
 */
record RunResult(@Nullable Violation violation, long traceHash, List<String> tail, String summary) {}
