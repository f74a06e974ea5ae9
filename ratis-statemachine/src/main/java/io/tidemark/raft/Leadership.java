package io.tidemark.raft;

import org.jspecify.annotations.Nullable;

/**
 * A member's role and term, and the leader that it knows.
 *
 * @param leader null if no leader is known
 */
public record Leadership(Role role, long term, @Nullable PeerId leader) {
    /** The member's role in its group. */
    public enum Role {
        /** Is the leader and has applied all entries of earlier terms. */
        LEADER,
        /** Was elected but hasn't applied the first entry of its term yet. */
        ELECTED,
        FOLLOWER,
        /** The member isn't running: damaged, stopped or being replaced. */
        DOWN
    }

    public boolean isLeader() {
        return role == Role.LEADER;
    }
}
