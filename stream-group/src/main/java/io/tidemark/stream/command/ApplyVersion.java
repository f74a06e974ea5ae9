package io.tidemark.stream.command;

import io.tidemark.raft.FeatureLevels;

/**
 * The version of the apply logic that a log entry uses. One replica may apply an entry before an upgrade and another
 * after, and both must reach the same state. Each entry therefore carries the version for the cluster's feature level,
 * as known to the leader. A new leader may not yet know that the level was raised, so each version must leave a state
 * that the earlier versions can continue from. Constants are ordered oldest first.
 */
public enum ApplyVersion {
    /** Used for entries that carry no version. */
    UP_TO_FORMAT_5(1),
    FORMAT_6(6),
    FORMAT_7(7),
    FORMAT_8(8);

    private static final ApplyVersion[] ALL = values();

    /** The newest version that this build supports. */
    public static final ApplyVersion CURRENT = at(FeatureLevels.BUILD.newest());

    private final int level;

    ApplyVersion(int level) {
        this.level = level;
    }

    /** The newest version that all nodes of a cluster at this feature level support. */
    public static ApplyVersion at(int level) {
        int newest = ALL.length - 1;
        while (newest > 0 && ALL[newest].level > level) {
            newest--;
        }
        return ALL[newest];
    }

    public boolean isAtLeast(ApplyVersion other) {
        return compareTo(other) >= 0;
    }
}
