package io.tidemark.meta.bootstrap;

import io.tidemark.raft.FeatureLevels;
import io.tidemark.raft.PeerId;
import java.util.List;
import java.util.Optional;

/**
 * What a node says of itself to its neighbours.
 *
 * @param process drawn at each start: two processes on copies of one store have the same id
 * @param clusterId empty while the node is {@code WAITING}
 * @param waitsFor name of the node that this one has durably granted the founding to; empty where it granted none
 * @param raftAddress host:port of its Raft port, as others reach it; empty where it has no store
 * @param routeAddress host:port of its node-to-node listener, as others reach it
 * @param clientAddress host:port for clients; empty while the node lets none in
 * @param levels those that its build speaks
 * @param isOlderCopy whether it runs on an older copy of its directory, and hasn't caught up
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
        boolean isOlderCopy) {
    /** Why a cluster of this feature level can't take the node; empty where it can. A node without a store applies nothing. */
    public Optional<String> refusalAt(int clusterLevel) {
        return hasStore() && levels.newest() < clusterLevel
                ? Optional.of("node " + id.node() + " speaks " + levels + ", and the cluster has level " + clusterLevel
                        + ": start it with the build that the other nodes run")
                : Optional.empty();
    }

    /** False where JetStream is off: the node only carries messages, and has no say in what the others store. */
    public boolean hasStore() {
        return !raftAddress.isEmpty();
    }

    /** The same, said by this process, which lets clients in at this address. */
    public Announcement from(String saidBy, String clientsAt) {
        return new Announcement(
                id, saidBy, standing, clusterId, waitsFor, raftAddress, routeAddress, clientsAt, levels, isOlderCopy);
    }

    /** The same with another host in all addresses, but for a client address that has a host of its own. */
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
                isOlderCopy);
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

    /** How a node stands to its cluster. */
    public enum Standing {
        /** Empty: belongs to no cluster yet. */
        WAITING,
        /** Has founded a cluster of one that never held a stream, and gives way to one that reaches it. */
        YIELDING,
        /** Belongs to its cluster. */
        MEMBER
    }
}
