package io.tidemark.raft.ratis.replica;

/**
 * The life cycle of a {@code RatisGroup}. A replica with a damaged log or content stays {@link #FAILED}; {@code ReplicaRecovery} reports
 * it, and the reconciler replaces it with a new one.
 */
public enum ReplicaState {
    /** The replica takes part in its group, in the role that Ratis gives it. */
    RUNNING,
    /**
     * The committed configuration includes this replica, but Ratis hasn't let it start. Its division is reopened
     * immediately.
     */
    HELD_BACK,
    /** Apply, the log or a read has failed. The division is closed, and reopened with a backoff. */
    FAILED,
    /** The replica was removed from this node, or the node is shutting down. */
    STOPPED,
    /** Failed and stopped, in either order. Further failures aren't reported. */
    FAILED_AND_STOPPED;

    public enum Event {
        HELD_BACK_BY_RATIS,
        /** A later configuration doesn't include this replica, or is a joint configuration. */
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

    /** The state that follows the event. */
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
