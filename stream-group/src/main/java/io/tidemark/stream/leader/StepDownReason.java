package io.tidemark.stream.leader;

/** The reason for a planned step-down of a stream's leader. */
public enum StepDownReason {
    /** The node is stopping, which leaves a single-replica stream without a leader. */
    SHUTDOWN,
    /** Leadership is being transferred to another node. */
    HAND_OVER
}
