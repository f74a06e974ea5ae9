package io.tidemark.raft.ratis.replica;

/**
 * The life cycle of a {@code RatisGroup}. A replica with a damaged log or content stays {@link #FAILED}; {@code ReplicaRecovery} reports
 * it, and the reconciler replaces it with a new one.
 */
public enum ReplicaState {
    /** The replica takes part in its group, in the role that Ratis gives it. */
    RUNNING,
    /** The committed configuration names this replica, but Ratis hasn't let it start. Its division is reopened at once. */
    HELD_BACK,
    /** Apply, the log or a read has failed. The division is closed, and reopened with a backoff. */
    FAILED,
    /** The replica was removed from this node, or the node shuts down. */
    STOPPED,
    /** Both of the above, in either order. Further failures aren't reported. */
    FAILED_AND_STOPPED;

    public enum Event {
        HELD_BACK_BY_RATIS,
        /** A later configuration doesn't name this replica, or isn't final. */
        RELEASED,
        FAILURE,
        REOPEN,
        STOP
    }

    public boolean hasFailed() {
        return this == FAILED || this == FAILED_AND_STOPPED;
    }

    public boolean isStopped() {
        return this == STOPPED || this == FAILED_AND_STOPPED;
    }

    /** All transitions. */
    public ReplicaState after(Event event) {

        return switch (event) {
            case HELD_BACK_BY_RATIS -> this == RUNNING ? HELD_BACK : this;
            case RELEASED -> this == HELD_BACK ? RUNNING : this;
            case FAILURE -> isStopped() ? FAILED_AND_STOPPED : FAILED;
            case REOPEN -> isStopped() ? STOPPED : RUNNING;
            case STOP -> hasFailed() ? FAILED_AND_STOPPED : STOPPED;
        };
    }
}
