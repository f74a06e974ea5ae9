package io.tidemark.meta.image;

/**
 * The maximum load that a node can host, as declared by the node itself.
 *
 * @param groups Raft groups of streams
 * @param streams stream replicas, across all groups
 */
public record Capacity(int groups, int streams) {
    private static final int GROUPS_OF_FEW_PROCESSORS = 256;
    private static final int GROUPS_PER_PROCESSOR = 32;

    /** A group keeps two files open: three quarters of the descriptors are left to clients and the store. */
    private static final int DESCRIPTORS_PER_GROUP = 8;

    /** A group's log has a write buffer of 2 MB in direct memory, and up to two segments on the heap. */
    private static final int HEAP_BYTES_PER_GROUP = 8 << 20;

    private static final int HEAP_BYTES_PER_STREAM = 32 << 10;

    /** For a node that hasn't declared its capacity. */
    public static final Capacity UNKNOWN = new Capacity(GROUPS_OF_FEW_PROCESSORS, Integer.MAX_VALUE);

    /** The capacity of a process with these resources. */
    public static Capacity of(int processors, long heapBytes, long descriptors) {
        long groups = Math.min(
                Math.max(GROUPS_OF_FEW_PROCESSORS, GROUPS_PER_PROCESSOR * processors),
                Math.min(heapBytes / HEAP_BYTES_PER_GROUP, descriptors / DESCRIPTORS_PER_GROUP));
        return new Capacity((int) groups, (int) Math.min(Integer.MAX_VALUE, heapBytes / HEAP_BYTES_PER_STREAM));
    }
}
