package io.tidemark.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How to run a member of a group.
 *
 * @param name for logs and metrics
 * @param initialMembers the members of a group that is being formed, in the same order for all: the first one is to lead it first;
 *     empty for a member that joins a running group
 * @param seed what the founders begin with; null for nothing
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

    /** A group that begins with nothing. */
    public GroupSpec(
            GroupId id,
            String name,
            List<Peer> initialMembers,
            ReplicatedStateMachine<C, R, E> machine,
            GroupListener<R, E> listener) {
        this(id, name, initialMembers, machine, listener, null);
    }
}
