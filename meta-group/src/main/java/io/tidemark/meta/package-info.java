/**
 * The meta group: the Raft group that holds the cluster's desired state of nodes, streams and consumers. {@code
 * MetaGroup} is this node's member, {@link io.tidemark.meta.image.MetaImage} is the immutable copy of the state that
 * every node has, and {@code MetaClient} changes it.
 */
@NullMarked
package io.tidemark.meta;

import org.jspecify.annotations.NullMarked;
