package io.tidemark.raft;

import io.tidemark.storage.StoreFormat;

/**
 * The feature levels that a build speaks with other nodes. A level has the number of the {@link StoreFormat} that brought
 * it. The cluster's level is the highest one that all its nodes speak; the meta group keeps it and only ever raises it. A new
 * command, row or frame is used only once the cluster's level has it, so that two builds can run side by side.
 */
public record FeatureLevels(int oldest, int newest) {
    /** This build's. A release still speaks the newest level of the release before it. */
    public static final FeatureLevels BUILD = new FeatureLevels(6, StoreFormat.CURRENT);

    /** The same with another newest level. */
    public FeatureLevels upTo(int level) {
        return new FeatureLevels(Math.min(oldest, level), level);
    }

    /** Whether nodes of the two builds may be linked. */
    public boolean overlaps(FeatureLevels other) {
        return oldest <= other.newest && other.oldest <= newest;
    }

    /**
     * The level to propose at. A cluster's level may be below the oldest one, where all its nodes were upgraded at once or
     * it isn't known yet: each node that is linked to this build understands the oldest one all the same.
     */
    public int inUse(int clusterLevel) {
        return Math.max(oldest, Math.min(newest, clusterLevel));
    }

    @Override
    public String toString() {
        return oldest == newest ? "feature level " + newest : "feature levels " + oldest + " to " + newest;
    }
}
