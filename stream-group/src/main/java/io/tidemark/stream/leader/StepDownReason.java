package io.tidemark.stream.leader;

/** Why a stream's leader ends by plan. */
public enum StepDownReason {
    /** Its node stops: a stream of one replica has no leader then. */
    SHUTDOWN,
    /** Another node is to lead. */
    HAND_OVER
}
