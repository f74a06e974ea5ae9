package io.tidemark.raft;

import io.tidemark.storage.StoreFormat;

/**
 * The range of feature levels that a build supports between nodes. A level has the number of the {@link StoreFormat}
 * that introduced it. The cluster's level is the highest one that all its nodes support; the meta group stores it and
 * never lowers it. A new command, row or frame is used only once the cluster's level includes it, so that two builds
 * can run side by side.
 */
public record FeatureLevels(int oldest, int newest) {
    /** The levels of this build. Each release still supports the newest level of the previous release. */
    public static final FeatureLevels BUILD = new FeatureLevels(6, StoreFormat.CURRENT);

    /** A copy with a different newest level. */
    public FeatureLevels upTo(int level) {
        return new FeatureLevels(Math.min(oldest, level), level);
    }

    /** Whether nodes of the two builds may be linked. */
    public boolean overlaps(FeatureLevels other) {
        return oldest <= other.newest && other.oldest <= newest;
    }

    /**
     * The level at which to propose. The cluster's level may be below this build's oldest level if all nodes were
     * upgraded at once or the level isn't known yet. The oldest level is still safe then, because every node linked to
     * this build supports it.
     */
    public int inUse(int clusterLevel) {
        return Math.max(oldest, Math.min(newest, clusterLevel));
    }

    @Override
    public String toString() {
        return oldest == newest ? "feature level " + newest : "feature levels " + oldest + " to " + newest;
    }
}
