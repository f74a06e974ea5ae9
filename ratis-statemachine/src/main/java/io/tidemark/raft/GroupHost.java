package io.tidemark.raft;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Runs this node's members of Raft groups. Thread-safe; slow operations return a future. */
public interface GroupHost extends AutoCloseable {
    PeerId self();

    /** This node's Raft address, host:port. */
    String address();

    /**
     * Starts a member, recovering it from disk or creating it. Idempotent per group id. Fails with {@link
     * DamagedGroupException} if the directory or its log can't be trusted; other groups are unaffected.
     */
    <C extends Command, R, E> CompletableFuture<Group<C, R>> start(GroupSpec<C, R, E> spec);

    Optional<Group<?, ?>> find(GroupId id);

    /** The groups that have any data on this node, running or not. */
    Set<GroupId> onDisk();

    /** The groups that can't run on this node, each with the reason. */
    Map<GroupId, String> damaged();

    /** Whether this node is known to be running on a stale copy of its directory and hasn't caught up yet. */
    default boolean isOlderCopy() {
        return false;
    }

    /** Stops the member and keeps its data. */
    CompletableFuture<Void> stop(GroupId id);

    /** Stops the member and destroys all its data. The future completes when the deletion is durable. */
    CompletableFuture<Void> destroy(GroupId id);

    /**
     * Stops a member that has been removed from its group, and deletes its data. The future completes when the deletion
     * is durable. The term and vote are kept for a later member to start from, so that it can't help elect a leader for
     * a past term. A member that is still in the group's configuration must not leave: it would return under the same
     * id without the entries that it has acknowledged.
     */
    default CompletableFuture<Void> leave(GroupId id) {
        return destroy(id);
    }

    /**
     * The members of the latest configuration that this member knows to be committed, which no election can revert.
     * Empty if this member isn't the leader, and during joint consensus.
     */
    default Optional<List<Peer>> committedMembers(GroupId id) {
        return find(id).filter(group -> group.leadership().isLeader())
                .map(group -> group.status().members().stream()
                        .map(GroupStatus.Member::peer)
                        .toList());
    }

    /**
     * On the leader: changes the membership if it currently equals {@code expected}. At most one voter may be added or
     * removed.
     */
    CompletableFuture<Void> changeMembers(GroupId id, List<Peer> expected, List<Peer> wanted);

    /** On the leader: transfers leadership to the target. */
    CompletableFuture<Void> transferLeadership(GroupId id, PeerId target);

    @Override
    void close();
}
