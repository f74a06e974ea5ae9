package io.tidemark.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parameters for starting a member of a group.
 *
 * @param name for logs and metrics
 * @param initialMembers the members of a group that is being bootstrapped, in the same order on all nodes, with the
 *     preferred initial leader first; empty for a member that joins a running group
 * @param seed the content that the initial members start with; null for none
 */
public record GroupSpec<C extends Command, R, E>(
        GroupId id,
        String name,
        List<Peer> initialMembers,
        ReplicatedStateMachine<C, R, E> machine,
        GroupListener<R, E> listener,
        @Nullable Seed seed) {
    public GroupSpec {
        initialMembers = List.copyOf(initialMembers);
    }

    /** A group that starts empty. */
    public GroupSpec(
            GroupId id,
            String name,
            List<Peer> initialMembers,
            ReplicatedStateMachine<C, R, E> machine,
            GroupListener<R, E> listener) {
        this(id, name, initialMembers, machine, listener, null);
    }
}
