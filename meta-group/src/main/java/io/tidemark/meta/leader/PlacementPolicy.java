package io.tidemark.meta.leader;

import io.tidemark.meta.image.Capacity;

/**
 * What a node is configured to heed when it places streams.
 *
 * @param groupsPerNode how many groups a node is given before new streams share them
 * @param uniqueTag what a tag begins with that no two replicas of a stream have in common; empty for none
 */
public record PlacementPolicy(int groupsPerNode, String uniqueTag) {
    private static final int GROUPS_MIN = 16;
    private static final int GROUPS_PER_PROCESSOR = 2;

    /** As many groups as it takes to use all of a node's processors and its disk. */
    public static PlacementPolicy of(int processors, String uniqueTag) {
        return new PlacementPolicy(Math.max(GROUPS_MIN, GROUPS_PER_PROCESSOR * processors), uniqueTag);
    }

    /** How many groups a node is given before new streams share them: the rest is for streams that leave shared ones. */
    int sharesFrom(Capacity node) {
        return Math.min(groupsPerNode, node.groups() / 2);
    }
}
