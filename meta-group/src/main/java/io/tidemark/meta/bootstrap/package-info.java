/**
 * Bootstrapping a cluster exactly once, and joining it. {@link io.tidemark.meta.bootstrap.BootstrapDecision} decides
 * from this node's {@link io.tidemark.meta.bootstrap.NodeIdentity} and the announcements of its {@link
 * io.tidemark.meta.bootstrap.Neighbours}; {@link io.tidemark.meta.bootstrap.Membership} carries out the decision. Owned
 * by the meta thread.
 */
@NullMarked
package io.tidemark.meta.bootstrap;

import org.jspecify.annotations.NullMarked;
