/**
 * How a cluster comes into being, once, and how a node joins it: {@link io.tidemark.meta.bootstrap.BootstrapDecision} decides from
 * this node's {@link io.tidemark.meta.bootstrap.NodeIdentity} and what its {@link io.tidemark.meta.bootstrap.Neighbours} say;
 * {@link io.tidemark.meta.bootstrap.Membership} acts on it. Owned by the meta thread.
 */
@NullMarked
package io.tidemark.meta.bootstrap;

import org.jspecify.annotations.NullMarked;
