/**
 * Reconciles the groups on this node with the desired state. {@link io.tidemark.meta.reconcile.GroupPlan} is a pure
 * function that computes the difference between the image and the local state, using {@link
 * io.tidemark.meta.reconcile.ReplicaPlan} for one replica and {@link io.tidemark.meta.reconcile.StreamMembers} for a
 * group that this node leads. {@link io.tidemark.meta.reconcile.Reconciler} is the loop that executes the plan. Nothing
 * else starts or stops a group.
 *
 * <p>Data is deleted only for a tombstone of exactly that stream, or if it is corrupt and the other members have
 * committed its removal from the group.
 */
@NullMarked
package io.tidemark.meta.reconcile;

import org.jspecify.annotations.NullMarked;
