package io.tidemark.meta.command;

/**
 * The meta group's single row of cluster-wide state.
 *
 * @param revision counts the changes
 * @param clusterId empty before the cluster is bootstrapped
 * @param lastStreamNumber the highest number that was given to a stream
 */
public record ClusterRow(long revision, String clusterId, int featureLevel, int lastStreamNumber) {
    public static final ClusterRow EMPTY = new ClusterRow(0, "", 0, 0);
}
