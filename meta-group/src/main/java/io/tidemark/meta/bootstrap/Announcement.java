package io.tidemark.meta.bootstrap;

import io.tidemark.raft.FeatureLevels;
import io.tidemark.raft.PeerId;
import java.util.List;
import java.util.Optional;

/**
 * The information that a node announces about itself to its neighbours.
 *
 * @param process random at each start, because two processes on copies of one store have the same {@code id}
 * @param clusterId empty while the node is {@code WAITING}
 * @param waitsFor name of the node to which this one has durably granted the right to bootstrap; empty if it granted
 *     none
 * @param raftAddress host:port of its Raft port, as others reach it; empty if it has no store
 * @param routeAddress host:port of its node-to-node listener, as others reach it
 * @param clientAddress host:port for clients; empty while the node accepts none
 * @param levels the feature levels that its build supports
 * @param isOlderCopy whether it runs on a stale copy of its directory and hasn't caught up
 * @param generation see {@link io.tidemark.raft.recovery.Fence}
 * @param isLeaving whether it is shutting down, for example in lame duck mode
 */
public record Announcement(
        PeerId id,
        String process,
        Standing standing,
        String clusterId,
        String waitsFor,
        String raftAddress,
        String routeAddress,
        String clientAddress,
        FeatureLevels levels,
        boolean isOlderCopy,
        long generation,
        boolean isLeaving) {
    /** For a node that stays, in a cluster whose meta group was never recovered. */
    public Announcement(
            PeerId id,
            String process,
            Standing standing,
            String clusterId,
            String waitsFor,
            String raftAddress,
            String routeAddress,
            String clientAddress,
            FeatureLevels levels,
            boolean isOlderCopy) {
        this(
                id,
                process,
                standing,
                clusterId,
                waitsFor,
                raftAddress,
                routeAddress,
                clientAddress,
                levels,
                isOlderCopy,
                0,
                false);
    }

    /**
     * Why a cluster at this feature level can't accept the node; empty if it can. A node without a store applies no
     * entries, so its level doesn't matter.
     */
    public Optional<String> refusalAt(int clusterLevel) {
        return hasStore() && levels.newest() < clusterLevel
                ? Optional.of("node " + id.node() + " speaks " + levels + ", and the cluster has level " + clusterLevel
                        + ": start it with the build that the other nodes run")
                : Optional.empty();
    }

    /** False if JetStream is off: the node only routes messages and takes no part in the bootstrap or in storage. */
    public boolean hasStore() {
        return !raftAddress.isEmpty();
    }

    /** A copy with the given process id and client address. */
    public Announcement from(String saidBy, String clientsAt) {
        return new Announcement(
                id,
                saidBy,
                standing,
                clusterId,
                waitsFor,
                raftAddress,
                routeAddress,
                clientsAt,
                levels,
                isOlderCopy,
                generation,
                isLeaving);
    }

    /** A copy with the host replaced in all addresses, except in a client address that names its own host. */
    public Announcement at(String host) {
        return new Announcement(
                id,
                process,
                standing,
                clusterId,
                waitsFor,
                at(host, raftAddress),
                at(host, routeAddress),
                hasOwnClientHost() ? clientAddress : at(host, clientAddress),
                levels,
                isOlderCopy,
                generation,
                isLeaving);
    }

    private boolean hasOwnClientHost() {
        return !List.of("", "0.0.0.0", "[::]", hostOf(routeAddress)).contains(hostOf(clientAddress));
    }

    private static String hostOf(String address) {
        return address.substring(0, Math.max(0, address.lastIndexOf(':')));
    }

    private static String at(String host, String address) {
        return address.isEmpty() ? "" : host + address.substring(address.lastIndexOf(':'));
    }

    /** A node's membership status. */
    public enum Standing {
        /** The node is empty and belongs to no cluster yet. */
        WAITING,
        /**
         * The node has bootstrapped a single-node cluster that never held a stream, and abandons it if another cluster
         * connects.
         */
        YIELDING,
        /** The node is a member of its cluster. */
        MEMBER
    }
}
