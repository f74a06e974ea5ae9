/**
 * Deterministic simulation of a whole cluster in one thread: the real state machines, leader services, meta group and
 * reconcilers, with clients, over a simulated Raft, network, disk and clock. A run is a function of its seed.
 *
 * <p>{@code StreamSimulation} and {@code ClusterSimulation} build runs; {@code Invariants} and {@code
 * ClusterInvariants} check them; {@code Defect} plants bugs that the checks must find; {@code Script} drives the same
 * nodes through a fixed scenario. See {@code docs/simulation.md}.
 */
@NullMarked
package io.tidemark.cluster.simulation;

import org.jspecify.annotations.NullMarked;
