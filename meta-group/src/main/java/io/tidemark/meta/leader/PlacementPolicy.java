package io.tidemark.meta.leader;

import io.tidemark.meta.image.Capacity;

/**
 * A node's configured settings for stream placement.
 *
 * @param groupsPerNode how many groups a node gets before new streams share groups
 * @param uniqueTag the prefix of a tag that no two replicas of a stream may share; empty for none
 */
public record PlacementPolicy(int groupsPerNode, String uniqueTag) {
    private static final int GROUPS_MIN = 16;
    private static final int GROUPS_PER_PROCESSOR = 2;

    /** Allows as many groups as are needed to use all of a node's processors and its disk. */
    public static PlacementPolicy of(int processors, String uniqueTag) {
        return new PlacementPolicy(Math.max(GROUPS_MIN, GROUPS_PER_PROCESSOR * processors), uniqueTag);
    }

    /**
     * How many groups a node gets before new streams share groups. The rest of its capacity is for streams that leave
     * shared groups.
     */
    int sharesFrom(Capacity node) {
        return Math.min(groupsPerNode, node.groups() / 2);
    }
}
