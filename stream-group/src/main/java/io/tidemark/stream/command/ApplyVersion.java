package io.tidemark.stream.command;

import io.tidemark.raft.FeatureLevels;

/**
 * By which rules an entry is applied: one replica may apply it before an upgrade and another one after, and both have to come
 * to the same state. Each entry names those of the cluster's feature level, as its leader knew it. A new leader may not
 * know of a raised level yet, so newer rules must leave a state that the ones before can go on with. Oldest first.
 */
public enum ApplyVersion {
    /** Of entries that name none. */
    UP_TO_FORMAT_5(1),
    FORMAT_6(6),
    FORMAT_7(7);

    private static final ApplyVersion[] ALL = values();

    /** The newest that this build knows. */
    public static final ApplyVersion CURRENT = at(FeatureLevels.BUILD.newest());

    private final int level;

    ApplyVersion(int level) {
        this.level = level;
    }

    /** The newest rules that all nodes of a cluster with this feature level know. */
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
